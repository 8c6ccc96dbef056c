using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Requests headers, or complete entries, from the heads that peers announce back to the local history.</summary>
/// <remarks>
/// <para>
/// An Hhs.Actors peer is asked for all missing entries in packed form, oldest first, so one peer is usually enough.
/// If that peer is slow and the entries are large, or the entries exceed one response, the download switches to headers.
/// </para>
/// <para>
/// Headers are also requested from older releases. Several peers at a time are first asked for a few headers with their payloads.
/// If a response ends before it reaches the local history, the rest is requested in long requests, one at a time, from the fastest peer.
/// Long requests bring no payloads, because <see cref="PayloadFetcher"/> spreads those over all peers. A TypeScript peer gets a long request immediately.
/// </para>
/// <para>Source: docs/protocol/sync-messages.md#headers, docs/sync.md#long-histories.</para>
/// </remarks>
internal sealed class HeaderFetcher(SyncContext context, PendingEntries pending, Plumtree tree)
{
    private readonly SyncSettings _settings = context.Settings;
    private readonly List<Fetch.Headers> _walks = [];

    /// <summary>Whether there may be new requests to send.</summary>
    public bool IsDue { get; set; }

    /// <summary>
    /// Whether peers are asked for headers instead of complete entries, so that all peers share the payloads. Reset when nothing is missing.
    /// </summary>
    public bool IsShared { get; set; }

    public IReadOnlyList<Fetch.Headers> Walks => _walks;

    /// <summary>Returns whether any of the hashes belongs to an entry that is unknown and not yet requested.</summary>
    public bool IsNews(Position tips)
    {
        foreach (var tip in tips.Hashes) { if (pending.IsUnknown(tip) && !IsAskedFor(tip)) return true; }
        return false;
    }

    public Fetch.Headers? Find(SyncPeer peer, string requestId) => _walks.Find(w => w.Peer == peer && w.RequestId == requestId);

    /// <summary>Handles the meta message that starts a response. Returns an error message, or null if the message is valid.</summary>
    public string? Meta(Fetch.Headers walk, SyncMessage.HeaderResponseMeta meta)
    {
        if (walk.Announced >= 0) return "a second header-response-meta";
        if (meta.HeaderCount > walk.MaxHeaders || meta.PayloadCount > (meta.Complete ? meta.HeaderCount : 0))
            return "header-response-meta announces more items than were requested";
        walk.LastHeard = context.Now;
        walk.Announced = meta.HeaderCount;
        walk.Complete = meta.Complete;
        walk.PayloadsAnnounced = meta.PayloadCount;
        return null;
    }

    /// <summary>Adds a batch of headers to the pending entries. Returns the error and its penalty points, or null if the batch is valid.</summary>
    public (Reject Why, int Charge)? Batch(Fetch.Headers walk, SyncMessage.HeaderBatch batch)
    {
        if (batch.Sequence != walk.NextSequence++ || batch.Headers.Count == 0 || walk.Received + batch.Headers.Count > walk.Announced)
        {
            return (Unexpected("header-batch is out of sequence, is empty, or exceeds the announced count"), Penalties.Unexpected);
        }
        walk.LastHeard = context.Now;
        var share = pending.ShareOf(walk.Peer.Id);
        foreach (var (hash, header) in batch.Headers)
        {
            if (hash != header.Hash) return (new(RejectCode.HashMismatch, $"a header does not match its hash {hash.Short}"), Penalties.HashMismatch);
            if (!walk.Reachable.TryGetValue(hash, out bool had) || had)
                return (Unexpected("a header is repeated, or is not part of the requested history"), Penalties.Unexpected);
            walk.Reachable[hash] = true;
            foreach (var prev in header.PrevEntryHashes.Hashes) walk.Reachable.TryAdd(prev, false);
            if (pending.Add(header, share) is not { } entry)
            {
                pending.MarkHeld(hash, walk.Peer.Id);
                continue;
            }
            entry.Requested = true;
            walk.Added.Add(entry);
        }
        walk.Received += batch.Headers.Count;
        if (share.Weight <= _settings.PendingEntriesPerPeerMax) return null;
        string detail = $"more than {_settings.PendingEntriesPerPeerMax} headers that do not connect to the local history";
        return (new(RejectCode.OverLimit, detail), Penalties.HashMismatch);
    }

    /// <summary>Ends a request whose response is complete. Returns false if the peer did not deliver the entries that it had announced.</summary>
    public bool Finish(Fetch.Headers walk)
    {
        _walks.Remove(walk);
        IsDue = true;
        // Other peers may have announced these entries before their headers were known. Record that those peers have them.
        if (walk.Added.Count > 0 || walk.IsPacked)
        {
            foreach (var peer in context.Peers.Values)
            {
                if (peer.Announced is not { } announced || peer.IsAllHere) continue;
                foreach (var tip in announced.Hashes) pending.MarkHeld(tip, peer.Id);
            }
        }
        // A complete response must contain all start hashes that are still unknown. A truncated response must contain at least one header.
        return walk.Complete ? !walk.Start.Any(tip => !walk.Reachable[tip] && pending.IsUnknown(tip)) : walk.Received > 0;
    }

    public void Remove(Fetch.Headers walk)
    {
        _walks.Remove(walk);
        IsDue = true;
    }

    /// <summary>Sends the header requests that are due, skipping busy peers. Returns true if any request was sent.</summary>
    public bool Ask(Func<SyncPeer, bool> isBusy)
    {
        int room = _settings.PendingEntriesMax - pending.Weight;
        if (room <= 0 || _walks.Exists(w => w.IsLong)) return false;   // The requests stay due until they can be sent.
        IsDue = false;
        SyncPeer[] peers = [.. context.Peers.Values.Where(peer => IsAskable(peer) && (pending.Wanted.Count > 0 || HasNews(peer)))];
        if (peers.Length > 1)
        {
            peers = [.. peers.OrderByDescending(p => p.IsProven).ThenBy(p => p.Kind)
                .ThenByDescending(p => p.IsProven ? p.Speed.PerSecond : 0).ThenBy(p => p.AskedAt)];
        }
        bool asked = AskInOrder(peers, isBusy, room);
        context.NextToAsk = Array.Find(peers, peer => peer.NotBefore <= context.Now && !_walks.Exists(w => w.Peer == peer) && HasNews(peer));
        return asked;
    }

    private bool AskInOrder(SyncPeer[] peers, Func<SyncPeer, bool> isBusy, int room)
    {
        bool asked = false, isWanted = false;
        foreach (var peer in peers)
        {
            if (_walks.Exists(w => w.Peer == peer) || isBusy(peer)) continue;
            // Requests to peers that have never delivered do not delay a peer that has.
            if (_walks.Count(w => w.Peer.IsProven || !peer.IsProven) >= WalksMax) break;
            var start = StartFor(peer, out bool goesOn);
            if (start.Length == 0) continue;
            isWanted = true;
            var notBefore = peer.NotBefore > peer.NoWalkBefore ? peer.NotBefore : peer.NoWalkBefore;
            if (notBefore > context.Now)
            {
                context.WakeAt(new(SyncTimerKind.Fetch), notBefore);
                continue;
            }
            if (IsAskedForEntries(peer))
            {
                // Ask no other peer in the meantime. Otherwise many unresponsive peers could keep a request running forever, and starve this peer.
                if (peer.IsAskedAlone && _walks.Count > 0) return asked;
                AskForEntries(peer, start, room);
                asked = true;
                continue;
            }
            bool isLong = goesOn || peer.Kind == PeerKind.Original;
            if (isLong && _walks.Count > 0) return asked;   // A long request waits until the running requests have ended.
            Ask(peer, start, isLong, room);
            asked = true;
            if (isLong) break;
        }
        if (!isWanted && _walks.Count == 0 && pending.Count == 0) IsShared = false;
        return asked;
    }

    /// <summary>Returns whether the peer is asked for complete entries instead of headers.</summary>
    public bool IsAskedForEntries(SyncPeer peer) => peer.TakesEntries && !IsShared;

    // The first request may bring all entries. A concurrent request brings only a few, or reports that there are more, because most would be duplicates.
    private void AskForEntries(SyncPeer peer, ContentHash[] start, int room)
    {
        bool isAlone = _walks.Count == 0;
        int max = Math.Min(room, isAlone ? _settings.HeadersPerResponseMax : FirstHeaders);
        // A response has no flow control, so a large file would pile up in memory if the disk is slow. Its pieces are requested by hash instead.
        if (context.Replica.IsAttachment) max = Math.Min(max, PiecesInOneAnswerMax);
        peer.IsAskedAlone = false;
        Send(new(peer, context.NewRequestId(), context.Now, start, max) { IsPacked = true, IsAlone = isAlone });
    }

    /// <summary>Handles a reply that the peer has more entries than the request allowed.</summary>
    /// <remarks>If other requests were running, the peer is asked again after they have ended. Otherwise the download switches to headers.</remarks>
    public void IsTooMuch(Fetch.Headers walk)
    {
        if (walk.IsAlone) IsShared = true;
        else walk.Peer.IsAskedAlone = true;
        Remove(walk);
    }

    // Caches a negative result, because this runs for every peer after each response, and each peer may have announced thousands of heads.
    private bool HasNews(SyncPeer peer)
    {
        if (peer.IsAllHere) return false;
        if (IsNews(peer.Announced!)) return true;
        peer.IsAllHere = peer.Announced!.All(context.Replica.Contains);
        return false;
    }

    private bool IsAskable(SyncPeer peer) => peer.Announced is not null && !peer.IsPart && !context.IsShunned(peer) && pending.BitOf(peer.Id) != 0;

    private bool IsAskedFor(ContentHash hash) => _walks.Exists(w => w.Reachable.ContainsKey(hash));

    private void Ask(SyncPeer peer, ContentHash[] start, bool isLong, int room)
    {
        // A TypeScript peer throttles each response, so one request asks for everything. An Hhs.Actors peer applies its own limit.
        int max = room;
        if (peer.Kind != PeerKind.Original)
        {
            int wanted = isLong ? LongWalk(peer) : FirstHeaders;
            max = Math.Min(room, Math.Min(wanted, _settings.HeadersPerResponseMax));
        }
        Send(new(peer, context.NewRequestId(), context.Now, start, max) { IsLong = isLong });
    }

    // Packed headers are requested in larger numbers, because each is at most a third of the size of an entry in a shared download.
    private static int LongWalk(SyncPeer peer) => peer.TakesEntries ? (int)Math.Min(peer.Speed.WalkHeaders * 4L, int.MaxValue) : peer.Speed.WalkHeaders;

    private void Send(Fetch.Headers walk)
    {
        var peer = walk.Peer;
        _walks.Add(walk);
        peer.AskedAt = context.Now;
        tree.Asking(peer);
        // Include the peer's own heads in the limits. If this node has written since, the peer knows none of the local heads, and would walk to the root.
        var limits = peer.Has.Union(context.Replica.Frontier).Concat(peer.Kind == PeerKind.Native ? Sample(peer) : []).Take(WireLimits.HashesMax).ToArray();
        bool autoPayload = !walk.IsLong || peer.Kind == PeerKind.Original;
        context.Send(peer, new SyncMessage.HeaderRequest(walk.RequestId, context.Replica.Id, walk.Start, limits, walk.MaxHeaders, autoPayload)
        {
            Packed = walk.IsPacked,
        });
    }

    // Returns some older local entries as further limits, because with many concurrent writers the peer may know none of the local heads.
    // An Hhs.Actors peer omits the whole history of each limit. A TypeScript peer would walk around the limits, so it gets no samples.
    private IEnumerable<ContentHash> Sample(SyncPeer peer)
    {
        if (context.Replica.Frontier.All(peer.Has.Contains)) yield break;
        for (int back = 1; back < Math.Min(context.Replica.Count, SampleBack); back *= 2) yield return context.Replica.HashAt(context.Replica.Count - 1 - back);
    }

    // Returns the start hashes for a request: first the missing predecessors that the peer has, then the peer's unknown heads.
    private ContentHash[] StartFor(SyncPeer peer, out bool goesOn)
    {
        var start = new List<ContentHash>();
        foreach (var hash in pending.Wanted)
        {
            if (start.Count == StartHashes) break;
            if (pending.IsHeldBy(hash, peer.Id) && !IsAskedFor(hash)) start.Add(hash);
        }
        goesOn = start.Count > 0;
        foreach (var tip in peer.Announced!.Hashes)
        {
            if (start.Count < StartHashes && pending.IsUnknown(tip) && !IsAskedFor(tip) && !start.Contains(tip)) start.Add(tip);
        }
        return [.. start];
    }

    private static Reject Unexpected(string detail) => new(RejectCode.UnexpectedMessage, detail);

    private const int PiecesInOneAnswerMax = 128;
    private const int FirstHeaders = 256;
    private const int SampleBack = 1_024;
    private const int StartHashes = 1_024;
    private const int WalksMax = 4;
}
