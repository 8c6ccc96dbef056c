namespace Hhs.Protocols.Sync;

/// <summary>Share of pending entries that one peer has caused, be it here or gone.</summary>
internal sealed class PeerShare(PeerId peer)
{
    public static readonly PeerShare Nobody = new(default);

    public PeerId Peer { get; } = peer;

    /// <summary>When its peer left or failed; null while it answers for what is here.</summary>
    public TimeSpan? OrphanedAt { get; set; }

    public int Headers { get; set; }

    /// <summary>See <see cref="PendingEntries.Weight"/>.</summary>
    public int Weight { get; set; }

    /// <summary>Payloads that are here and not with the object.</summary>
    public int HeldBytes { get; set; }

    /// <summary>Entries whose payload has to be asked for, the deepest last; some are out of date.</summary>
    public Stack<PendingEntry> Unrequested { get; } = new();
}
