namespace Hhs.Protocols.Mux;

/// <summary>Rank of a node's copies of attachments. A full device deletes a file only for the sake of a peer that ranks above it; keys break ties.</summary>
/// <remarks>So no two devices each rely on the other's copy. The numbers travel in the hello. Source: docs/protocol/quiet-topics.md#ranks.</remarks>
internal enum CopyRank : byte
{
    /// <summary>A page, or a node that only dials.</summary>
    Dialling = 0,

    /// <summary>A node that others can dial.</summary>
    Listening = 1,

    /// <summary>A relay.</summary>
    Relay = 2,
}
