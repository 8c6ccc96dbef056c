namespace Hhs.Protocols.Mux;

/// <summary>Rank of a node's copies of attachments. A full device deletes a file only if a peer of higher rank has a copy. Keys break ties.</summary>
/// <remarks>
/// This prevents two devices from each relying on the other's copy. The numeric values are sent in the hello frame.
/// Source: docs/protocol/quiet-topics.md#ranks.
/// </remarks>
internal enum CopyRank : byte
{
    /// <summary>A web page, or a node that accepts no connections.</summary>
    Dialling = 0,

    /// <summary>A node that accepts connections.</summary>
    Listening = 1,

    /// <summary>A relay.</summary>
    Relay = 2,
}
