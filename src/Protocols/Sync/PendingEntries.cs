using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Protocols.Sync;

/// <summary>Entries on their way in, known by their headers: each waits for its payload, its predecessors and the object's verdict.</summary>
/// <remarks>
/// Their number is bounded by <see cref="HeaderFetcher"/>, which asks for no more, and by <see cref="Fetcher"/>, which makes room.
/// What can be judged only after another object has grown is in <see cref="Waiting"/>, and takes no room here.
/// A predecessor of which no header has come is an entry too: one that is wanted. What is ready goes out by
/// <see cref="PendingOffers"/>, who has what is with <see cref="PendingHolders"/>; nothing is ever scanned while entries come in.
/// </remarks>
internal sealed class PendingEntries(ISyncReplica replica, SyncSettings settings, WaitingRoom waitingRoom)
{
    private readonly Dictionary<ContentHash, PendingEntry> _entries = [];
    private readonly HashSet<ContentHash> _wanted = [];
    private readonly BoundedSet<ContentHash> _refused = new(settings.RefusedEntriesMax);
    private readonly Dictionary<PeerId, PeerShare> _shares = [];
    private readonly List<PeerShare> _orphans = [];   // the oldest first
    private readonly PendingOffers _offers = new(waitingRoom);
    private PendingHolders? _holders;

    /// <summary>Number of headers held.</summary>
    public int Count { get; private set; }

    /// <summary>What all headers take, as many ordinary ones: some name thousands of predecessors.</summary>
    public int Weight { get; private set; }

    /// <summary>Size of the payloads held.</summary>
    public int PayloadBytes { get; private set; }

    /// <summary>Size of those payloads held that are not with the object.</summary>
    public int HeldBytes => _offers.HeldBytes;

    /// <summary>How large these may become: a peer that withholds what they stand on must not fill the memory, with many objects either.</summary>
    public int HeldBytesMax => settings.PendingPayloadBytesMax / (waitingRoom.IsCrowded ? 128 : 4);

    /// <summary>Whether there is room for a payload.</summary>
    /// <remarks>While the object judges nothing there is for any: one that is larger than the room would stop the download for good.</remarks>
    public bool HasRoomFor(int bytes) => PayloadBytes == HeldBytes || PayloadBytes + bytes <= settings.PendingPayloadBytesMax;

    /// <summary>Everything that peers have made us hold, those that are here first, then those that left last.</summary>
    public IEnumerable<PeerShare> Shares => _shares.Values.Concat(_orphans.AsEnumerable().Reverse());

    /// <summary>Predecessors without a header.</summary>
    public IReadOnlyCollection<ContentHash> Wanted => _wanted;

    /// <summary>What was put off.</summary>
    public DeferredEntries Waiting { get; } = new(settings, waitingRoom);

    public bool HasOffers => _offers.Any;

    /// <summary>The machine ends.</summary>
    public void Release()
    {
        Waiting.Clear();
        _offers.Release();
    }

    /// <summary>Entries that became ready since the last call, predecessors first.</summary>
    public List<PendingEntry> TakeOffers() => _offers.Take();

    public bool IsRefused(ContentHash hash) => _refused.Contains(hash);

    /// <summary>The entry if its header is held.</summary>
    public PendingEntry? Find(ContentHash hash) => _entries.TryGetValue(hash, out var entry) && entry.Header is not null ? entry : null;

    /// <summary>Whether the hash has to be asked for: not admitted, not held, not known to be bad.</summary>
    public bool IsUnknown(ContentHash hash) => !replica.Contains(hash) && !IsRefused(hash) && !Waiting.Contains(hash) && Find(hash) is null;

    /// <summary>Whether the entry leads to our history, by what is here already.</summary>
    public bool IsLinked(Header header)
    {
        foreach (var prev in header.PrevEntryHashes.Hashes) { if (IsUnknown(prev)) return false; }
        return true;
    }

    /// <summary>Whether the peer has this entry, as it has one that stands on it.</summary>
    public bool IsHeldBy(ContentHash hash, PeerId peer) => Holders.Has(peer, hash);

    /// <summary>The peer's bit in <see cref="PendingEntry.Holders"/>.</summary>
    public ulong BitOf(PeerId peer) => Holders.BitOf(peer);

    /// <summary>The peer has the entry, and so everything that it stands on.</summary>
    public void MarkHeld(ContentHash hash, PeerId peer) => Holders.Mark(hash, peer);

    /// <summary>Of the payloads that an entry waits for the first to ask for; null if that is under way, or cannot be asked for yet.</summary>
    public PendingEntry? LowestBelow(PendingEntry entry)
    {
        while (Below(entry) is { } below) entry = below;
        return entry is { State: PendingState.AwaitingPayload, Requested: false } ? entry : null;
    }

    private PendingEntry? Below(PendingEntry entry)
    {
        if (entry.Header is null) return null;
        foreach (var prev in entry.Header.PrevEntryHashes.Hashes)
        {
            if (_entries.TryGetValue(prev, out var below) && below.State != PendingState.Offered) return below;
        }
        return null;
    }

    /// <summary>What the peer has made us hold.</summary>
    public PeerShare ShareOf(PeerId peer)
    {
        if (!_shares.TryGetValue(peer, out var share)) _shares.Add(peer, share = new(peer));
        return share;
    }

    /// <summary>Takes in a header that hashes to its name; the entry if it was news, or null.</summary>
    public PendingEntry? Add(Header header, PeerShare source)
    {
        var hash = header.Hash;
        if (!IsUnknown(hash)) return null;
        ContentHash? lowest = null;
        foreach (var prev in header.PrevEntryHashes.Hashes)
        {
            if (IsRefused(prev))
            {
                Drop(hash, null);
                return null;
            }
            lowest ??= Waiting.LowestOf(prev);
        }
        if (lowest is not null)
        {
            Drop(hash, lowest);
            return null;
        }

        var entry = GetOrAdd(hash);
        _wanted.Remove(hash);
        entry.Header = header;
        entry.Source = source;
        entry.State = PendingState.AwaitingPayload;
        int wanted = 0;
        foreach (var prev in header.PrevEntryHashes.Hashes)
        {
            if (replica.Contains(prev)) continue;
            var predecessor = GetOrAdd(prev);
            if (predecessor.Header is null && _wanted.Add(prev)) wanted++;
            predecessor.Dependents.Add(entry);
            if (predecessor.State != PendingState.Offered) entry.Missing++;
        }
        entry.Weight = (SizeOf(header) + (WantedBytes * Math.Max(wanted - 1, 0))) / HeaderBytes;
        Count++;
        Weight += entry.Weight;
        source.Headers++;
        source.Weight += entry.Weight;
        // By way of its dependents it may have been marked already, and what it stands on not.
        ulong holders = entry.Holders | BitOf(source.Peer);
        entry.Holders = 0;
        Holders.Mark(entry, holders);
        return entry;
    }

    /// <summary>Takes in an entry whose payload was awaited.</summary>
    public void AddPayload(PendingEntry entry, Entry whole, int bytes, PeerId from)
    {
        entry.Whole = whole;
        entry.PayloadBytes = bytes;
        entry.PayloadFrom = from;
        entry.State = PendingState.Held;
        PayloadBytes += bytes;
        _offers.Hold(entry, bytes);
        if (entry.Missing == 0) _offers.Offer(entry);
    }

    /// <summary>The replica contains the entry now. Answers who brought it, if it was pending.</summary>
    public PeerId? Admit(ContentHash hash)
    {
        var waited = Waiting.Remove(hash);
        if (!_entries.Remove(hash, out var entry)) return waited;
        bool wasOffered = entry.State == PendingState.Offered;
        Forget(entry);
        if (!wasOffered) _offers.Wake(entry);
        return entry.PayloadFrom;
    }

    /// <summary>The object refused the entry: it and all that depends on it go. Answers who brought it, and its size.</summary>
    /// <param name="hash">The entry.</param>
    /// <param name="isForGood">Whether they are remembered, so as not to be asked for again.</param>
    public (PeerId From, int Bytes)? Refuse(ContentHash hash, bool isForGood = true)
    {
        var entry = Find(hash);
        var waited = Waiting.Remove(hash);
        Drop(hash, null, isForGood);
        return (entry?.PayloadFrom ?? waited) is { } from ? (from, entry?.PayloadBytes ?? 0) : null;
    }

    /// <summary>The object put the entry off. What stands on it comes again when it has been admitted.</summary>
    public void Defer(ContentHash hash, TimeSpan now)
    {
        if (Find(hash) is not { State: PendingState.Offered } entry) return;   // it waits already, or stands on one that does
        Waiting.Add(entry.Whole!, entry.PayloadFrom!.Value, entry.PayloadBytes, now);
        Drop(hash, hash);
    }

    /// <summary>The peer failed, or left. What another peer has, too, stays; the rest goes, or waits for the peer to come back.</summary>
    public void Orphan(PeerId peer, TimeSpan now, bool hasLeft)
    {
        if (_shares.Remove(peer, out var share) && share.Headers > 0)
        {
            share.OrphanedAt = now;
            _orphans.Add(share);
        }
        if (!Holders.Free(peer)) return;
        if (share is { Headers: > 0 } && !hasLeft) DropUnheld(share);
        while (_orphans.Count > 0 && _orphans.Sum(o => o.Headers) > settings.PendingEntriesPerPeerMax && DropUnheld(_orphans[0])) { }
    }

    /// <summary>Lets go of what peers that left before that time had begun, and nobody has who is here.</summary>
    public void ForgetOrphans(TimeSpan leftBefore)
    {
        foreach (var share in _orphans.ToArray()) { if (share.OrphanedAt < leftBefore) DropUnheld(share); }
    }

    /// <summary>Lets go of what a peer has begun, whoever else has it.</summary>
    public void Drop(PeerShare share) => Drop(share, e => true);

    private bool DropUnheld(PeerShare share) => Drop(share, e => e.Holders == 0);

    // What the object has seen stays in any case. Answers whether anything went.
    private bool Drop(PeerShare share, Func<PendingEntry, bool> which)
    {
        var dropped = _entries.Values
            .Where(e => e.IsLive && e.Source == share)
            .Where(e => e.State is PendingState.AwaitingPayload or PendingState.Held && which(e))
            .ToArray();
        foreach (var entry in dropped)
        {
            ForgetContent(entry);
            entry.Retire();
            _entries.Remove(entry.Hash);
        }
        foreach (var entry in dropped)
        {
            // Others may depend on it: then it is wanted again.
            entry.Dependents.RemoveAll(d => !d.IsLive);
            if (entry.Dependents.Count == 0) continue;
            var wanted = GetOrAdd(entry.Hash);
            wanted.Dependents.AddRange(entry.Dependents);
            foreach (var dependent in entry.Dependents) wanted.Holders |= dependent.Holders;
            _wanted.Add(entry.Hash);
        }
        _wanted.RemoveWhere(hash => !RemainsWanted(hash));
        if (share.Headers == 0) _orphans.Remove(share);
        return dropped.Length > 0;
    }

    private PendingHolders Holders => _holders ??= new(_entries);

    private bool RemainsWanted(ContentHash hash)
    {
        var entry = _entries[hash];
        entry.Dependents.RemoveAll(d => !d.IsLive);
        if (entry.Dependents.Count > 0) return true;
        _entries.Remove(hash);
        return false;
    }

    private PendingEntry GetOrAdd(ContentHash hash)
    {
        if (!_entries.TryGetValue(hash, out var entry)) _entries.Add(hash, entry = new(hash));
        return entry;
    }

    // The entry and all that depends on it share one lot: refused, or waiting for the lowest.
    private void Drop(ContentHash hash, ContentHash? lowest, bool isRemembered = true)
    {
        if (isRemembered) Remember(hash, lowest);
        if (!_entries.TryGetValue(hash, out var entry)) return;
        var walk = new Stack<PendingEntry>([entry]);
        var named = new HashSet<ContentHash>();
        while (walk.TryPop(out var next))
        {
            if (!next.IsLive && next.Header is not null) continue;
            if (isRemembered) Remember(next.Hash, lowest);
            _entries.Remove(next.Hash);
            foreach (var dependent in next.Dependents) { if (dependent.IsLive) walk.Push(dependent); }
            if (next.Header is not null) named.UnionWith(next.Header.PrevEntryHashes);
            Forget(next);
        }
        foreach (var name in named) { if (_wanted.Contains(name) && !RemainsWanted(name)) _wanted.Remove(name); }
    }

    private void Remember(ContentHash hash, ContentHash? lowest)
    {
        if (lowest is { } one) Waiting.Remember(hash, one);
        else _refused.Add(hash);
    }

    private void Forget(PendingEntry entry)
    {
        if (entry.Header is null) _wanted.Remove(entry.Hash);
        else ForgetContent(entry);
        entry.Retire();
    }

    private void ForgetContent(PendingEntry entry)
    {
        Count--;
        PayloadBytes -= entry.PayloadBytes;
        Weight -= entry.Weight;
        entry.Source.Headers--;
        entry.Source.Weight -= entry.Weight;
        if (entry.State != PendingState.Offered) _offers.Hold(entry, -entry.PayloadBytes);
        if (entry.Source is { Headers: 0, OrphanedAt: not null } empty) _orphans.Remove(empty);
    }

    /// <summary>What a header takes beside the text.</summary>
    public static int SizeOf(Header header) => HeaderBytes + (NameBytes * header.PrevEntryHashes.Count);

    private const int HeaderBytes = 150;
    private const int NameBytes = 32;
    private const int WantedBytes = 96;   // more, for a name of which nothing is known
}
