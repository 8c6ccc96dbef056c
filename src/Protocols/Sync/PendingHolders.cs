namespace Hhs.Protocols;

/// <summary>Tracks which peers have each pending entry. A peer that has an entry also has all of its predecessors.</summary>
/// <param name="entries">The pending entries by hash.</param>
/// <param name="isSource">Returns whether a peer may be asked for entries. Other peers are not tracked.</param>
internal sealed class PendingHolders(IReadOnlyDictionary<ContentHash, PendingEntry> entries, Func<PeerId, bool> isSource)
{
    private readonly HolderBits _bits = new();

    /// <summary>Returns the peer's bit in <see cref="PendingEntry.Holders"/>, or 0 if it has none.</summary>
    public ulong BitOf(PeerId peer)
    {
        if (!isSource(peer)) return 0;
        // An object can have more peers than there are bits. So they are dealt anew while no entry uses them.
        if (entries.Count == 0) _bits.Clear();
        return _bits.GetOrAssign(peer);
    }

    /// <summary>Returns whether the peer is known to have the pending entry.</summary>
    public bool Has(PeerId peer, ContentHash hash) => entries.TryGetValue(hash, out var entry) && (entry.Holders & BitOf(peer)) != 0;

    /// <summary>Records that the peer has the entry, and therefore all of its predecessors.</summary>
    public void Mark(ContentHash hash, PeerId peer)
    {
        if (entries.TryGetValue(hash, out var entry)) Mark(entry, BitOf(peer));
    }

    /// <summary>Records that the peers in the bit mask have the entry and all of its predecessors.</summary>
    public void Mark(PendingEntry tip, ulong bits)
    {
        // Create the stack only when it is needed. Usually all predecessors already have the bits, so nothing is pushed.
        Stack<PendingEntry>? walk = null;
        for (var entry = tip; entry is not null; entry = walk?.TryPop(out var next) == true ? next : null)
        {
            // Skip an entry that already has the bits. Its predecessors got them at the same time, so they need no visit.
            if ((entry.Holders & bits) == bits) continue;
            entry.Holders |= bits;
            if (entry.Header is null) continue;
            foreach (var prev in entry.Header.PrevEntryHashes.Hashes)
            {
                if (entries.TryGetValue(prev, out var predecessor) && (predecessor.Holders & bits) != bits) (walk ??= new()).Push(predecessor);
            }
        }
    }

    /// <summary>Removes the peer from all entries, and releases its bit. Returns false if the peer had no bit.</summary>
    public bool Free(PeerId peer)
    {
        ulong bit = _bits.Free(peer);
        if (bit == 0) return false;
        foreach (var entry in entries.Values) entry.Holders &= ~bit;
        return true;
    }
}
