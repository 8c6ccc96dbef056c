using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>Requests the missing history between a peer's announced heads and the local replica, either as headers or as complete entries.</summary>
/// <remarks>
/// <para>An Hhs.Actors peer is asked for all missing entries in the compact binary format, oldest first, so one peer is usually enough.
/// The download switches to headers if that peer is slow and the entries are large, or if the entries exceed one response.</para>
/// <para>A peer without packed entries is always asked for headers.
/// First, several peers at a time are asked for a few headers with their payloads.
/// If a response ends before it reaches the local history, the remaining headers come from the fastest peer, in long requests that run one
/// at a time. Long requests bring no payloads, because <see cref="PayloadFetcher"/> spreads those over all peers.
/// A TypeScript peer gets a long request immediately.</para>
/// <para>Source: docs/protocol/sync-messages.md#headers, docs/internals/sync.md#long-histories.</para>
/// </remarks>
internal sealed class HeaderFetcher(SyncContext context, PendingEntries pending, Plumtree tree)
{
    private readonly SyncSettings _settings = context.Settings;
    private readonly List<Fetch.Headers> _walks = [];

    /// <summary>Whether there may be new requests to send.</summary>
    public bool IsDue { get; set; }

    /// <summary>
    /// Whether peers are asked for headers instead of complete entries, so that the payloads can be downloaded from all peers in parallel.
    /// Reset when no entry is missing.
    /// </summary>
    public bool SharesPayloads { get; set; }

    public IReadOnlyList<Fetch.Headers> Walks => _walks;

    /// <summary>Returns whether any of the hashes belongs to an entry that is unknown and not yet requested.</summary>
    public bool HasUnknown(Position tips)
    {
        foreach (var tip in tips.Hashes) { if (pending.IsUnknown(tip) && !IsRequested(tip)) return true; }
        return false;
    }

    public Fetch.Headers? Find(SyncPeer peer, string requestId) => _walks.Find(w => w.Peer == peer && w.RequestId == requestId);

    /// <summary>
    /// Handles the first message of a response, which says how many headers and payloads follow. Returns an error message, or null if the message is valid.
    /// </summary>
    public string? OnMeta(Fetch.Headers walk, SyncMessage.HeaderResponseMeta meta)
    {
        if (walk.AnnouncedCount >= 0) return "a second header-response-meta";
        if (meta.HeaderCount > walk.MaxHeaders || meta.PayloadCount > (meta.Complete ? meta.HeaderCount : 0))
            return "header-response-meta announces more items than were requested";
        walk.LastMessageAt = context.Now;
        walk.AnnouncedCount = meta.HeaderCount;
        walk.Complete = meta.Complete;
        walk.PayloadsAnnounced = meta.PayloadCount;
        return null;
    }

    /// <summary>Adds a batch of headers to the pending entries. Returns the error and its penalty points, or null if the batch is valid.</summary>
    public (Reject Why, int Charge)? OnBatch(Fetch.Headers walk, SyncMessage.HeaderBatch batch)
    {
        if (batch.Sequence != walk.NextSequence++ || batch.Headers.Count == 0 || walk.ReceivedCount + batch.Headers.Count > walk.AnnouncedCount)
        {
            return (Unexpected("header-batch is out of sequence, is empty, or exceeds the announced count"), Penalties.Unexpected);
        }
        walk.LastMessageAt = context.Now;
        var share = pending.ShareOf(walk.Peer.Id);
        foreach (var (hash, header) in batch.Headers)
        {
            if (hash != header.Hash) return (new(RejectCode.HashMismatch, $"a header does not match its hash {hash.Short}"), Penalties.HashMismatch);
            if (!walk.Reachable.TryGetValue(hash, out bool wasReceived) || wasReceived)
                return (Unexpected("a header is repeated, or is not part of the requested history"), Penalties.Unexpected);
            walk.Reachable[hash] = true;
            foreach (var prev in header.PrevEntryHashes.Hashes) walk.Reachable.TryAdd(prev, false);
            if (pending.Add(header, share) is not { } entry)
            {
                pending.MarkHeld(hash, walk.Peer.Id);
                continue;
            }
            entry.IsRequested = true;
            walk.Added.Add(entry);
        }
        walk.ReceivedCount += batch.Headers.Count;
        if (share.Weight <= _settings.PendingEntriesPerPeerMax) return null;
        string detail = $"more than {_settings.PendingEntriesPerPeerMax} headers that do not connect to the local history";
        return (new(RejectCode.OverLimit, detail), Penalties.HashMismatch);
    }

    /// <summary>Ends a request whose response is complete. Returns false if the peer did not deliver the entries that it had announced.</summary>
    public bool Finish(Fetch.Headers walk)
    {
        _walks.Remove(walk);
        IsDue = true;
        // Other peers may have announced these entries before their headers arrived.
        // Those peers could not be recorded as holders of the entries then, so record them now.
        if (walk.Added.Count > 0 || walk.IsPacked)
        {
            foreach (var peer in context.Sources.Values)
            {
                if (peer.Announced is not { } announced || peer.IsAnnouncedStored) continue;
                foreach (var tip in announced.Hashes) pending.MarkHeld(tip, peer.Id);
            }
        }
        // If the peer marked the response as complete, it must include every requested start hash that is still unknown here.
        // Otherwise it must include at least one header.
        return walk.Complete ? !walk.Start.Any(tip => !walk.Reachable[tip] && pending.IsUnknown(tip)) : walk.ReceivedCount > 0;
    }

    public void Remove(Fetch.Headers walk)
    {
        _walks.Remove(walk);
        IsDue = true;
    }

    /// <summary>Sends the header requests that are due, skipping busy peers. Returns true if any request was sent.</summary>
    public bool SendRequests(Func<SyncPeer, bool> isBusy)
    {
        int capacity = _settings.PendingEntriesMax - pending.Weight;
        // No request can be sent now. IsDue stays true, so that a later call tries again.
        if (capacity <= 0 || _walks.Exists(w => w.IsLong)) return false;
        IsDue = false;
        SyncPeer[] peers = [.. context.Sources.Values.Where(IsWorthAsking)];
        if (peers.Length > 1)
        {
            peers = [.. peers.OrderByDescending(p => p.HasDelivered).ThenBy(p => p.Kind)
                .ThenByDescending(p => p.HasDelivered ? p.Speed.EntriesPerSecond : 0).ThenBy(p => p.LastRequestAt)];
        }
        bool hasSent = RequestInOrder(peers, isBusy, capacity);
        context.NextToAsk = Array.Find(peers, peer => peer.NotBefore <= context.Now && !_walks.Exists(w => w.Peer == peer) && HasNewEntries(peer));
        return hasSent;
    }

    private bool RequestInOrder(SyncPeer[] peers, Func<SyncPeer, bool> isBusy, int capacity)
    {
        bool hasSent = false, isWanted = false;
        foreach (var peer in peers)
        {
            if (_walks.Exists(w => w.Peer == peer) || isBusy(peer)) continue;
            // Limit the number of concurrent requests. If this peer has delivered entries before, count only the requests to other such
            // peers. That way, unresponsive peers cannot delay it. DeviceTurns limits the requests to devices.
            if (!peer.IsDevice && _walks.Count(w => w.Peer.HasDelivered || !peer.HasDelivered) >= WalksMax) break;
            var start = StartFor(peer, out bool isContinuation);
            if (start.Length == 0) continue;
            isWanted = true;
            if (peer.NotBefore > context.Now)
            {
                context.ScheduleTimer(new(SyncTimerKind.Fetch), peer.NotBefore);
                continue;
            }
            if (UsesPackedEntries(peer))
            {
                // This peer has a large response, so it can be asked only when no other request is running.
                // Start no new requests until then. Otherwise requests to unresponsive peers could overlap forever, and this peer would
                // never be asked.
                if (peer.NeedsExclusiveRequest && _walks.Count > 0) return hasSent;
                RequestEntries(peer, start, capacity);
                hasSent = true;
                continue;
            }
            bool isLong = isContinuation || peer.Kind == PeerKind.Original;
            // A request for a long stretch of history must run alone, so wait until the running requests have ended.
            if (isLong && _walks.Count > 0) return hasSent;
            SendRequests(peer, start, isLong, capacity);
            hasSent = true;
            if (isLong) break;
        }
        if (!isWanted && _walks.Count == 0 && pending.Count == 0) SharesPayloads = false;
        return hasSent;
    }

    /// <summary>Returns whether the peer is asked for complete entries instead of headers.</summary>
    public bool UsesPackedEntries(SyncPeer peer) => peer.TakesEntries && !SharesPayloads;

    // Requests complete entries from a peer. If no other request is running, it asks for as many as possible.
    // Otherwise it asks for only a few, because most would duplicate the other response. That is not so for devices, which each have their own writes.
    private void RequestEntries(SyncPeer peer, ContentHash[] start, int capacity)
    {
        bool isAlone = _walks.Count == 0 || peer.IsDevice;
        int max = Math.Min(capacity, isAlone ? _settings.HeadersPerResponseMax : FirstHeaders);
        // Limit the pieces of an attachment per response.
        // A response has no flow control, so a large file would pile up in memory if the disk is slow.
        // The pieces of a larger file are requested by hash instead.
        if (context.Replica.IsAttachment) max = Math.Min(max, PiecesPerResponseMax);
        peer.NeedsExclusiveRequest = false;
        Send(new(peer, context.NewRequestId(), context.Now, start, max) { IsPacked = true, IsAlone = isAlone });
    }

    /// <summary>Handles a reply that the peer has more entries than the request allowed.</summary>
    /// <remarks>If other requests were running, the peer is asked again after they have ended. Otherwise the download switches to headers.</remarks>
    public void OnTooManyEntries(Fetch.Headers walk)
    {
        if (walk.IsAlone) SharesPayloads = true;
        else walk.Peer.NeedsExclusiveRequest = true;
        Remove(walk);
    }

    // Returns whether the peer has announced heads that still need to be requested.
    // It remembers when all heads are stored, because this runs for every peer after each response, and a peer may have thousands of heads.
    private bool HasNewEntries(SyncPeer peer)
    {
        if (peer.IsAnnouncedStored) return false;
        foreach (var tip in peer.Announced!.Hashes) { if (IsWantedFrom(peer, tip)) return true; }
        peer.IsAnnouncedStored = peer.Announced!.All(context.Replica.Contains);
        return false;
    }

    private bool IsWorthAsking(SyncPeer peer)
    {
        if (peer.Announced is null || peer.HasPartialCopy || context.IsBlocked(peer)) return false;
        if (pending.MissingHeaders.Count == 0 && !HasNewEntries(peer)) return false;
        return pending.BitOf(peer.Id) != 0;   // This assigns one of the few bits, so it comes last.
    }

    private bool IsWantedFrom(SyncPeer peer, ContentHash hash) => pending.IsWantedFrom(peer.Id, hash) && !IsRequested(hash);

    private bool IsRequested(ContentHash hash) => _walks.Exists(w => w.Reachable.ContainsKey(hash));

    private void SendRequests(SyncPeer peer, ContentHash[] start, bool isLong, int capacity)
    {
        // Ask a TypeScript peer for as many headers as fit in one request, because it throttles each response.
        // An Hhs.Actors peer is asked for fewer, and also applies its own limit.
        int max = capacity;
        if (peer.Kind != PeerKind.Original)
        {
            int wanted = isLong ? LongWalkSize(peer) : FirstHeaders;
            max = Math.Min(capacity, Math.Min(wanted, _settings.HeadersPerResponseMax));
        }
        Send(new(peer, context.NewRequestId(), context.Now, start, max) { IsLong = isLong });
    }

    // Returns the number of headers to ask for in one long request. The peer's speed was measured in complete entries.
    // A binary header is at most a third of the size of these entries, so a peer that sends binary headers is asked for four times as many.
    private static int LongWalkSize(SyncPeer peer) =>
        peer.TakesEntries ? (int)Math.Min(peer.Speed.HeadersPerWalk * 4L, int.MaxValue) : peer.Speed.HeadersPerWalk;

    private void Send(Fetch.Headers walk)
    {
        var peer = walk.Peer;
        _walks.Add(walk);
        peer.LastRequestAt = context.Now;
        tree.OnNewEntriesFrom(peer);
        // The limits tell the peer where to stop walking back through its history.
        // After a local write, the peer may know none of the local heads, and would walk back to the first entry.
        // So also send those of the peer's heads that this node has.
        var limits = peer.KnownHeads.Union(context.Replica.Frontier).Concat(peer.Kind == PeerKind.Native
            ? SampleLimits(peer)
            : []).Take(WireLimits.HashesMax).ToArray();
        bool autoPayload = !walk.IsLong || peer.Kind == PeerKind.Original;
        context.Send(peer, new SyncMessage.HeaderRequest(walk.RequestId, context.Replica.Id, walk.Start, limits, walk.MaxHeaders, autoPayload)
        {
            Packed = walk.IsPacked,
        });
    }

    // Returns a sample of older local entries, as extra points where the peer can stop walking back through its history.
    // They help when there are many concurrent writers, because the peer may then know none of the local heads.
    // Only an Hhs.Actors peer gets the sample. A TypeScript peer would walk around these entries by other paths.
    private IEnumerable<ContentHash> SampleLimits(SyncPeer peer)
    {
        if (context.Replica.Frontier.All(peer.KnownHeads.Contains)) yield break;
        for (int back = 1; back < Math.Min(context.Replica.Count, SampleDepth); back *= 2)
            yield return context.Replica.HashAt(context.Replica.Count - 1 - back);
    }

    // Returns the hashes from which the peer should walk back through its history.
    // Missing predecessors of pending entries come first, if the peer has them. The peer's unknown heads follow.
    private ContentHash[] StartFor(SyncPeer peer, out bool isContinuation)
    {
        var start = new List<ContentHash>();
        foreach (var hash in pending.MissingHeaders)
        {
            if (start.Count == StartHashesMax) break;
            if (pending.IsHeldBy(hash, peer.Id) && !IsRequested(hash)) start.Add(hash);
        }
        isContinuation = start.Count > 0;
        foreach (var tip in peer.Announced!.Hashes)
        {
            if (start.Count < StartHashesMax && IsWantedFrom(peer, tip) && !start.Contains(tip)) start.Add(tip);
        }
        return [.. start];
    }

    private static Reject Unexpected(string detail) => new(RejectCode.UnexpectedMessage, detail);

    private const int PiecesPerResponseMax = 128;
    private const int FirstHeaders = 256;
    private const int SampleDepth = 1_024;
    private const int StartHashesMax = 1_024;
    private const int WalksMax = 4;
}
