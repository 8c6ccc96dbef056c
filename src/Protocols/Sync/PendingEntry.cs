namespace Hhs.Protocols;

/// <summary>The download state of a pending entry.</summary>
internal enum PendingState
{
    /// <summary>Only the hash is known, because another entry names it as a predecessor.</summary>
    Wanted,
    /// <summary>The header has arrived, but the payload has not.</summary>
    AwaitingPayload,
    /// <summary>The entry is complete, but waits for a predecessor.</summary>
    Held,
    /// <summary>The entry was passed to the object for validation.</summary>
    Offered,
}

/// <summary>An incoming entry in <see cref="PendingEntries"/>, with its download state.</summary>
internal sealed class PendingEntry(ContentHash hash)
{
    private bool _retired;

    public ContentHash Hash { get; } = hash;

    public Header? Header { get; set; }

    /// <summary>The memory accounting of the peer that sent this entry's header. It is set when the header arrives.</summary>
    public PeerShare Source { get; set; } = PeerShare.None;

    /// <summary>
    /// A bit mask of the peers that have the entry (see <see cref="HolderBits"/>).
    /// A peer's bit is set if the peer sent the entry's header, or announced the entry or one of its successors.
    /// </summary>
    public ulong Holders { get; set; }

    /// <summary>The complete entry, or null until the payload has arrived.</summary>
    public Entry? CompleteEntry { get; set; }

    /// <summary>
    /// The amount that this entry adds to <see cref="PendingEntries.Weight"/>, the total that limits the headers in memory.
    /// It is set when the header arrives.
    /// </summary>
    public int Weight { get; set; }

    public int PayloadBytes { get; set; }

    /// <summary>The peer that sent the payload, or null until the payload has arrived.</summary>
    public PeerId? PayloadFrom { get; set; }

    public PendingState State { get; set; }

    /// <summary>
    /// The number of predecessors that this entry still waits for. A predecessor stops counting once it is in the replica or is queued for validation.
    /// </summary>
    public int MissingPredecessors { get; set; }

    /// <summary>The entries that name this entry as a predecessor. Some may no longer be pending.</summary>
    public List<PendingEntry> Dependents { get; } = new(1);

    /// <summary>Whether the payload has been requested from a peer, and that request is still running.</summary>
    public bool IsRequested { get; set; }

    /// <summary>Whether the header has arrived and the entry is still pending.</summary>
    public bool IsLive => !_retired && Header is not null;

    public void Retire() => _retired = true;
}
