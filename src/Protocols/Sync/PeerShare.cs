namespace Hhs.Protocols.Sync;

/// <summary>Accounts for the pending entries whose headers came from one peer. It can outlive the peer's connection.</summary>
internal sealed class PeerShare(PeerId peer)
{
    public static readonly PeerShare None = new(default);

    public PeerId Peer { get; } = peer;

    /// <summary>The time at which the peer left or failed, or null while the peer is still responsible for these entries.</summary>
    public TimeSpan? OrphanedAt { get; set; }

    public int HeaderCount { get; set; }

    /// <summary>This peer's part of <see cref="PendingEntries.Weight"/>.</summary>
    public int Weight { get; set; }

    /// <summary>The size in bytes of the received payloads that are waiting for predecessors.</summary>
    public int HeldBytes { get; set; }

    /// <summary>The entries whose payloads must be requested, with the oldest on top. Some items may be stale.</summary>
    public Stack<PendingEntry> Unrequested { get; } = new();
}
