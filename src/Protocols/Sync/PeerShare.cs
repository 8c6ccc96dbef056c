namespace Hhs.Protocols;

/// <summary>Bookkeeping for the partly downloaded entries whose headers came from one peer. It can outlive the peer's connection.</summary>
internal sealed class PeerShare(PeerId peer)
{
    public static readonly PeerShare None = new(default);

    public PeerId Peer { get; } = peer;

    /// <summary>The time at which the peer disconnected or failed, or null if it has done neither.</summary>
    public TimeSpan? OrphanedAt { get; set; }

    public int HeaderCount { get; set; }

    /// <summary>The memory used by the headers from this peer, in the units of <see cref="PendingEntries.Weight"/>.</summary>
    public int Weight { get; set; }

    /// <summary>The size in bytes of the received payloads.</summary>
    public int PayloadBytes { get; set; }

    /// <summary>Whether some of the entries were passed to the object, and wait for its result.</summary>
    public bool IsValidating => PayloadBytes > HeldBytes;

    /// <summary>The size in bytes of the received payloads that are waiting for predecessors.</summary>
    public int HeldBytes { get; set; }

    /// <summary>
    /// The entries whose payloads must be requested, with the oldest on top. Some may have been requested, completed or dropped since they were added.
    /// </summary>
    public Stack<PendingEntry> Unrequested { get; } = new();
}
