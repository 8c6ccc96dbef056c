namespace Hhs.Protocols;

/// <summary>Keeps a partial copy up to date. The copy starts from a snapshot (its base), and this class applies the later entries.</summary>
/// <remarks>
/// <para>The class receives entries from peers, requests missing ones, and passes them to the replica.</para>
/// <para>A partial copy cannot validate an entry that is concurrent with the base.
/// Such an entry and its descendants are dropped, because the next trusted snapshot includes them.
/// As a result, few entries are buffered, and no entry is requested twice.</para>
/// </remarks>
internal sealed class BaseFollower(PartContext context)
{
    private readonly Dictionary<ContentHash, OfferedEntry> _offered = [];
    // The entries that arrived while a new snapshot was being downloaded.
    private readonly Queue<(PeerId From, Entry Entry, int Bytes)> _buffered = new();
    private BoundedSet<ContentHash> _skipped = new(SkippedMax);
    private int _bufferedBytes;
    private EntriesRequest? _request;

    /// <summary>Whether a request for entries is pending.</summary>
    public bool HasPendingRequest => _request is not null;

    /// <summary>Returns true if a trusted peer has announced entries that must still arrive, by a request or in the peer's next snapshot.</summary>
    /// <remarks>The heads of the peer's latest snapshot do not count, because the snapshot's size shows whether they are ahead of this copy.</remarks>
    public bool ExpectsMore(PartPeer peer)
    {
        if (peer.Claim is not { } claim || !context.Replica.Trusts(claim)) return false;
        if (peer.HasUnreadAnnouncement) return true;
        return peer.Announced.Any(tip => !context.Replica.Contains(tip) && !claim.Head.Tips.Contains(tip) && (context.IsBehind || !_skipped.Contains(tip)));
    }

    /// <summary>Handles a peer's announcement of its frontier, and any entries sent with it.</summary>
    public void OnFrontier(PartPeer peer, Position frontier, IReadOnlyList<(Entry Entry, int Bytes)> entries, bool isReplacingBase)
    {
        if (!peer.IsPart) peer.Announced = frontier;
        peer.HasUnreadAnnouncement = false;
        var newEntries = entries.Where(one => !IsKnown(one.Entry.Hash)).ToList();
        if (isReplacingBase) foreach (var (entry, bytes) in newEntries) Buffer(peer.Id, entry, bytes);
        else if (context.Replica.Base is not null) Offer(peer.Id, newEntries.Select(one => one.Entry), isAll: false);
        // Entries that were not passed to the replica were parsed in vain. Count their bytes against the peer's budget for wasted work.
        // Otherwise a peer could send such entries again and again at no cost.
        long wastedBytes = entries.Sum(one => (long)one.Bytes) - newEntries.Where(one => _offered.ContainsKey(one.Entry.Hash)).Sum(one => (long)one.Bytes);
        peer.WastedWork.Spend(WastedWorkBudget.ParseCost(wastedBytes), context.Now);
    }

    /// <summary>Handles a peer's response to a request for entries.</summary>
    public void OnResponse(PartPeer peer, EntriesMessage message, bool isReplacingBase)
    {
        // Ignore a late response to an abandoned request.
        if (_request is not { } request || request.Peer != peer || request.RequestId != message.RequestId) return;
        if (!message.TryRead(out var entries, out _, out var why))
        {
            _request = null;
            context.Fail(peer, why, Penalties.Malformed);
            return;
        }
        request.LastReceivedAt = context.Now;
        request.Received += entries.Count;
        bool isTooMuch = entries.Count == 0 && message.Number > 0 && request.Received == 0;
        if (request.Received > EntriesMax || (entries.Count == 0 && message.Number > 0 && !isTooMuch))
        {
            _request = null;
            context.Fail(peer, new(RejectCode.UnexpectedMessage, "more entries than were asked for, or none though some are left"), Penalties.Unexpected);
            return;
        }
        context.IsBehind |= isTooMuch;
        if (isReplacingBase) foreach (var (entry, bytes) in entries) Buffer(peer.Id, entry, bytes);
        else Offer(peer.Id, entries.Select(one => one.Entry), isAll: true);
        if (message.Number > 0 && !isTooMuch) return;
        _request = null;
        peer.Failures = 0;
        // The response is complete, but a requested head may still be missing.
        // That head must be older than the copy's snapshot, or concurrent with it. So it cannot be applied, and is not requested again.
        foreach (var tip in request.Start) if (!IsKnown(tip)) _skipped.Add(tip);
        foreach (var other in context.Peers.Values) OnClaim(other);
    }

    /// <summary>
    /// Checks whether the partial copy needs the peer's latest snapshot. It does if this copy could not apply one of that snapshot's heads.
    /// Only a trusted snapshot counts.
    /// </summary>
    public void OnClaim(PartPeer peer)
    {
        if (peer.Claim is not { } claim || claim.Head.Entries <= (context.Replica.Base?.Entries ?? 0)) return;
        if (claim.Head.Tips.Any(_skipped.Contains)) context.IsBehind |= context.Replica.Trusts(claim);
    }

    /// <summary>Records that the replica has validated and added these entries.</summary>
    public void OnAdmitted(IReadOnlyList<ContentHash> entries)
    {
        foreach (var entry in entries) _offered.Remove(entry);
    }

    /// <summary>Drops an entry that the replica could not validate with its partial data, and marks the partial copy as needing a newer snapshot.</summary>
    public void OnDeferred(ContentHash entry)
    {
        if (Drop(entry) is not null) context.IsBehind = true;
    }

    /// <summary>
    /// Drops an entry that the replica found invalid. Returns the peer that sent the entry, or null if the entry was not awaiting validation.
    /// </summary>
    public PeerId? OnRefused(ContentHash entry) => Drop(entry);

    /// <summary>
    /// Resets this class after the replica has switched to a new snapshot. Then passes the entries that arrived during the download to the replica.
    /// </summary>
    public void OnBaseReplaced()
    {
        _offered.Clear();
        _skipped = new(SkippedMax);
        _request = null;
        _bufferedBytes = 0;
        while (_buffered.TryDequeue(out var buffered)) Offer(buffered.From, [buffered.Entry], isAll: false);
    }

    /// <summary>Cancels any pending request to a peer that has left.</summary>
    public void CancelRequest(PartPeer peer)
    {
        if (_request?.Peer == peer) _request = null;
    }

    /// <summary>Cancels the pending request and penalizes the peer if the request has timed out.</summary>
    public void CheckTimeout()
    {
        if (_request is not { } request || context.Now < request.LastReceivedAt + context.Settings.RequestTimeout) return;
        _request = null;
        context.Fail(request.Peer, PartContext.RequestTimedOut, Penalties.Timeout);
    }

    /// <summary>
    /// Requests the entries that peers have announced and this copy lacks. Only one peer is asked at a time, because most peers have the same entries.
    /// </summary>
    /// <remarks>
    /// A peer that has sent a trusted snapshot is preferred.
    /// A request to such a peer replaces a pending request to an untrusted peer, which may never respond.
    /// </remarks>
    public void Pump()
    {
        if (_offered.Count > OfferedMax / 2 || (_request is { } request && IsTrusted(request.Peer))) return;
        if (!TryRequest(IsTrusted) && _request is null) TryRequest(_ => true);
    }

    private bool TryRequest(Func<PartPeer, bool> filter)
    {
        foreach (var peer in context.Peers.Values)
        {
            if (!context.CanRequestFrom(peer) || !filter(peer)) continue;
            ContentHash[] start = [.. peer.Announced.Where(tip => !IsKnown(tip) && !_skipped.Contains(tip)).Take(StartMax)];
            if (start.Length == 0) continue;
            _request = new(peer, context.NewRequestId(), start, context.Now);
            var limits = context.Replica.Frontier.Take(WireLimits.HashesMax).ToArray();
            context.Send(peer, new SyncMessage.HeaderRequest(_request.RequestId, context.Replica.Id, start, limits, EntriesMax, false) { Packed = true });
            context.ScheduleTimer(PartContext.Fetch, context.Now + context.Settings.RequestTimeout);
            return true;
        }
        return false;
    }

    private bool IsTrusted(PartPeer peer) => peer.Claim is { } claim && context.Replica.Trusts(claim);

    private bool IsKnown(ContentHash entry) => context.Replica.Contains(entry) || _offered.ContainsKey(entry);

    // Passes an entry to the replica if all its predecessors are known. Set isAll for the entries of a response.
    // A response lists entries oldest first, so a missing predecessor will not arrive later.
    private void Offer(PeerId from, IEnumerable<Entry> entries, bool isAll)
    {
        var run = new List<Entry>();
        foreach (var entry in entries)
        {
            if (IsKnown(entry.Hash) || _skipped.Contains(entry.Hash)) continue;
            var prev = entry.Header.PrevEntryHashes;
            if (prev.Count > 0 && prev.All(IsKnown) && _offered.Count < OfferedMax)
            {
                foreach (var predecessor in prev.Hashes) if (_offered.TryGetValue(predecessor, out var offered)) (offered.Successors ??= []).Add(entry.Hash);
                _offered.Add(entry.Hash, new(from));
                run.Add(entry);
            }
            else if (isAll || prev.Any(_skipped.Contains))
            {
                _skipped.Add(entry.Hash);
                context.IsBehind = true;
            }
        }
        if (run.Count > 0) context.Emit(new SyncEffect.Offer(from, run));
    }

    // Drops an entry that was passed to the replica for validation, and returns its sender.
    // Also drops the entry's descendants, because the replica reports no result for them.
    private PeerId? Drop(ContentHash entry)
    {
        if (!_offered.TryGetValue(entry, out var dropped)) return null;
        for (var stack = new Stack<ContentHash>([entry]); stack.TryPop(out var next);)
        {
            if (!_offered.Remove(next, out var removed)) continue;
            _skipped.Add(next);
            foreach (var successor in removed.Successors ?? []) stack.Push(successor);
        }
        return dropped.From;
    }

    private void Buffer(PeerId from, Entry entry, int bytes)
    {
        _buffered.Enqueue((from, entry, bytes));
        _bufferedBytes += bytes + EntryBytes;
        while (_bufferedBytes > BufferedBytesMax) _bufferedBytes -= _buffered.Dequeue().Bytes + EntryBytes;   // An evicted entry is requested again later.
    }

    // An entry that was passed to the replica and awaits validation, with its sender and the successors that also await validation.
    private sealed record OfferedEntry(PeerId From)
    {
        public List<ContentHash>? Successors { get; set; }
    }

    // A pending request to a peer for the heads in Start and their missing history.
    private sealed record EntriesRequest(PartPeer Peer, string RequestId, ContentHash[] Start, TimeSpan SentAt)
    {
        public TimeSpan LastReceivedAt { get; set; } = SentAt;

        public int Received { get; set; }
    }

    private const int SkippedMax = 4_096;
    private const int EntriesMax = 2_048;   // The most entries to request at once. If more are missing, downloading a new snapshot is cheaper.
    private const int EntryBytes = 150;
    private const int BufferedBytesMax = 1 << 20;
    private const int OfferedMax = 8_192;
    private const int StartMax = 256;
}
