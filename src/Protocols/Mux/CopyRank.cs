namespace Hhs.Protocols;

/// <summary>
/// How far other nodes may rely on a node's copies of attachments.
/// A device that is out of space deletes a file only if a peer of higher rank has a copy. Between equal ranks, the order of the keys decides.
/// </summary>
/// <remarks>
/// This prevents two devices from each deleting a file because the other has it. The numeric values are sent in the hello frame.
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
