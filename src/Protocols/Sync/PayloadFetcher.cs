namespace Hhs.Protocols;

/// <summary>Requests the payloads of pending entries from all peers that have them, oldest first.</summary>
/// <remarks>A faster peer gets larger requests. If a peer is late, its payloads are requested from another peer.</remarks>
internal sealed class PayloadFetcher(SyncContext context, PendingEntries pending)
{
    private readonly List<Fetch.Payloads> _fetches = [];
    private bool _mayHaveUnrequested;   // It saves a scan of all peers' shares while entries arrive complete.

    /// <summary>Whether there may be new requests to send.</summary>
    public bool IsDue { get; set; }

    /// <summary>Whether requests are paused because the memory for payloads is full. They resume when the object has processed enough entries.</summary>
    public bool IsPaused { get; set; }

    public IReadOnlyList<Fetch.Payloads> Fetches => _fetches;

    public Fetch.Payloads? Find(SyncPeer peer, string requestId) => _fetches.Find(f => f.Peer == peer && f.RequestId == requestId);

    /// <summary>Registers the payloads that the peer sends automatically after the headers of a header request.</summary>
    public void ExpectAutomatic(Fetch.Headers walk)
    {
        var expected = new HashSet<ContentHash>(walk.ReceivedCount);
        foreach (var (hash, wasReceived) in walk.Reachable) { if (wasReceived) expected.Add(hash); }
        _fetches.Add(new(walk.Peer, walk.RequestId, context.Now, isAutomatic: true) { Expected = expected });
    }

    public void Remove(Fetch.Payloads fetch)
    {
        _fetches.Remove(fetch);
        IsDue = true;
    }

    /// <summary>Returns the request's entries whose payloads are still missing. An entry is left out if another running request asks for it too.</summary>
    public List<PendingEntry> MissingPayloads(Fetch.Payloads fetch)
    {
        var missing = new List<PendingEntry>();
        foreach (var hash in fetch.Expected)
        {
            if (pending.Find(hash) is { State: PendingState.AwaitingPayload } entry && !_fetches.Exists(f => f != fetch && f.Expected.Contains(hash)))
                missing.Add(entry);
        }
        return missing;
    }

    /// <summary>
    /// Queues entries whose payloads must be requested. Pass them newest first.
    /// They are requested oldest first, and before the entries that are already queued.
    /// </summary>
    public void Enqueue(List<PendingEntry> entries)
    {
        foreach (var entry in entries)
        {
            entry.IsRequested = false;
            entry.Source.Unrequested.Push(entry);
            _mayHaveUnrequested = true;
        }
        IsDue = true;
    }

    /// <summary>Returns whether another available peer has any of the payloads that the request still awaits. Only a sample is checked.</summary>
    public bool HasAlternative(Fetch.Payloads fetch)
    {
        ulong others = 0;
        foreach (var peer in context.Sources.Values) { if (peer != fetch.Peer && IsAvailable(peer)) others |= pending.BitOf(peer.Id); }
        return fetch.Expected.Take(ScanMax).Any(hash => pending.Find(hash) is { State: PendingState.AwaitingPayload } entry && (entry.Holders & others) != 0);
    }

    /// <summary>Sends the payload requests that are due, skipping busy peers. Returns true if any request was sent.</summary>
    public bool SendRequests(Func<SyncPeer, bool> isBusy)
    {
        if (IsPaused || IsDiskBehind) return false;   // No request can be sent now. IsDue stays true, so that a later call tries again.
        IsDue = false;
        if (pending.Count == 0 || !_mayHaveUnrequested) return false;
        bool hasSent = false;
        var shares = pending.Shares.Where(s => s.Unrequested.Count > 0).ToList();
        _mayHaveUnrequested = shares.Count > 0;
        if (shares.Count == 0) return false;
        foreach (var peer in context.Sources.Values.OrderBy(p => p.Kind).ThenByDescending(p => p.Speed.EntriesPerSecond))
        {
            if (context.IsBlocked(peer) || peer.HasPartialCopy || isBusy(peer)) continue;
            if (peer.NotBefore > context.Now)
            {
                context.ScheduleTimer(new(SyncTimerKind.Fetch), peer.NotBefore);
                continue;
            }
            bool original = peer.Kind == PeerKind.Original;
            int slots = (original ? OriginalRequests : peer.Speed.ConcurrentRequests) - _fetches.Count(f => f.Peer == peer && !f.IsAutomatic);
            int countMax = original ? OriginalHashes : peer.Speed.EntriesPerRequest;
            if (context.Replica.IsAttachment) countMax = Math.Min(countMax, RequestPiecesMax);
            for (; slots > 0 && SendRequests(peer, shares, countMax); slots--) hasSent = true;
        }
        return hasSent;
    }

    // True if too many bytes of an attachment are waiting to be written to disk, which pauses requests.
    // Pieces that wait for a predecessor do not count, because a pause would keep that predecessor from being requested.
    private bool IsDiskBehind => context.Replica.IsAttachment && pending.PayloadBytes - pending.HeldBytes > UnstoredBytesMax;

    private bool IsAvailable(SyncPeer peer) => !context.IsBlocked(peer) && !peer.HasPartialCopy && peer.NotBefore <= context.Now;

    private bool SendRequests(SyncPeer peer, List<PeerShare> shares, int countMax)
    {
        // Start with the entries whose headers came from this peer, because the peer is known to have them.
        foreach (var share in shares.Where(s => s.Peer == peer.Id).Concat(shares.Where(s => s.Peer != peer.Id)))
        {
            var hashes = Take(share, pending.BitOf(peer.Id), countMax);
            if (hashes.Count == 0) continue;
            var fetch = new Fetch.Payloads(peer, context.NewRequestId(), context.Now, isAutomatic: false) { Expected = [.. hashes.AsEnumerable().Reverse()] };
            _fetches.Add(fetch);
            peer.LastRequestAt = context.Now;
            context.Send(peer, new SyncMessage.PayloadRequest(fetch.RequestId, context.Replica.Id, hashes) { Packed = peer.TakesEntries });
            return true;
        }
        return false;
    }

    private List<ContentHash> Take(PeerShare share, ulong peerBit, int countMax)
    {
        var hashes = new List<ContentHash>();
        var skipped = new Stack<PendingEntry>();
        while (hashes.Count < countMax && skipped.Count < ScanMax && share.Unrequested.TryPop(out var entry))
        {
            if (!NeedsRequest(entry)) continue;
            if (hashes.Count == 0 && entry.MissingPredecessors > 0 && pending.HeldBytes > pending.HeldBytesMax / 2)
            {
                // Many buffered payloads already wait for their predecessors, and this entry's payload would have to wait too.
                // Request its predecessors instead, so that waiting payloads do not use up the memory.
                skipped.Push(entry);
                hashes = TakeWithSuccessors(pending.OldestBlocker(entry), peerBit, countMax);
                break;
            }
            if ((entry.Holders & peerBit) == 0) skipped.Push(entry);
            else Take(entry, hashes);
        }
        while (skipped.TryPop(out var back)) share.Unrequested.Push(back);
        return hashes;
    }

    // Selects the given entry and its successors for a payload request, regardless of which peer supplied their headers.
    private static List<ContentHash> TakeWithSuccessors(PendingEntry? lowest, ulong peerBit, int countMax)
    {
        var hashes = new List<ContentHash>();
        var queue = new Queue<PendingEntry>();
        if (lowest is not null) queue.Enqueue(lowest);
        while (hashes.Count < countMax && queue.TryDequeue(out var entry))
        {
            if (!NeedsRequest(entry) || (entry.Holders & peerBit) == 0) continue;
            Take(entry, hashes);
            foreach (var dependent in entry.Dependents) queue.Enqueue(dependent);
        }
        return hashes;
    }

    private static bool NeedsRequest(PendingEntry entry) => !entry.IsRequested && entry.IsLive && entry.State == PendingState.AwaitingPayload;

    private static void Take(PendingEntry entry, List<ContentHash> hashes)
    {
        entry.IsRequested = true;
        hashes.Add(entry.Hash);
    }

    private const int ScanMax = 256;
    private const int OriginalHashes = 64;
    private const int OriginalRequests = 2;
    private const int RequestPiecesMax = 16;
    private const int UnstoredBytesMax = 4 << 20;
}
