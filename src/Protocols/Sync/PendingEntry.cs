using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Protocols.Sync;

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

    /// <summary>The share of the peer that sent the header. It is set together with the header.</summary>
    public PeerShare Source { get; set; } = PeerShare.None;

    /// <summary>A bit mask of the peers that have the entry (see <see cref="HolderBits"/>). They sent its header, or announced it or a successor.</summary>
    public ulong Holders { get; set; }

    /// <summary>The complete entry, or null until the payload has arrived.</summary>
    public Entry? CompleteEntry { get; set; }

    /// <summary>This entry's part of <see cref="PendingEntries.Weight"/>. It is set together with the header.</summary>
    public int Weight { get; set; }

    public int PayloadBytes { get; set; }

    /// <summary>The peer that sent the payload, or null until the payload has arrived.</summary>
    public PeerId? PayloadFrom { get; set; }

    public PendingState State { get; set; }

    /// <summary>The number of predecessors that are neither admitted nor offered to the object.</summary>
    public int MissingPredecessors { get; set; }

    /// <summary>The entries that name this entry as a predecessor. Some may no longer be pending.</summary>
    public List<PendingEntry> Dependents { get; } = new(1);

    /// <summary>Whether a running request covers the payload.</summary>
    public bool IsRequested { get; set; }

    /// <summary>Whether the header has arrived and the entry is still pending.</summary>
    public bool IsLive => !_retired && Header is not null;

    public void Retire() => _retired = true;
}
