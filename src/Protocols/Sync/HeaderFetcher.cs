using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Download of headers by walks, from what peers announce back to what is here.</summary>
/// <remarks>
/// One of ours brings the entries themselves, all of them, the deepest first: most often one peer is enough. If it turns out to be
/// slow, and others have what is left, or if that is more than an answer holds, it goes on as with our older nodes: these are asked
/// for a few headers first, with their payloads, several peers at a time. If one ends before it meets our history, the rest is asked
/// for in long walks, one at a time, each of the fastest peer, and without payloads, which all who have them are asked for. What may
/// be an original is asked for one long walk at once. Source: docs/protocol/sync-messages.md#headers, docs/sync.md#long-histories.
/// </remarks>
internal sealed class HeaderFetcher(SyncContext context, PendingEntries pending, Plumtree tree)
{
    private readonly SyncSettings _settings = context.Settings;
    private readonly List<Fetch.Headers> _walks = [];

    /// <summary>Something may be asked for.</summary>
    public bool IsDue { get; set; }

    /// <summary>Nobody is asked for entries, but for headers, until nothing is missing any more: payloads are to come from all who have them.</summary>
    public bool IsShared { get; set; }

    public IReadOnlyList<Fetch.Headers> Walks => _walks;

    /// <summary>Whether any of the tips is neither here nor asked for.</summary>
    public bool IsNews(Position tips)
    {
        foreach (var tip in tips.Hashes) { if (pending.IsUnknown(tip) && !IsAskedFor(tip)) return true; }
        return false;
    }

    public Fetch.Headers? Find(SyncPeer peer, string requestId) => _walks.Find(w => w.Peer == peer && w.RequestId == requestId);

    /// <summary>Takes in the opening of an answer; what is wrong with it, or null.</summary>
    public string? Meta(Fetch.Headers walk, SyncMessage.HeaderResponseMeta meta)
    {
        if (walk.Announced >= 0) return "a second header-response-meta";
        if (meta.HeaderCount > walk.MaxHeaders || meta.PayloadCount > (meta.Complete ? meta.HeaderCount : 0))
            return "header-response-meta announces more than was asked for";
        walk.LastHeard = context.Now;
        walk.Announced = meta.HeaderCount;
        walk.Complete = meta.Complete;
        walk.PayloadsAnnounced = meta.PayloadCount;
        return null;
    }

    /// <summary>Takes in headers; what is wrong with them and how bad, or null.</summary>
    public (Reject Why, int Charge)? Batch(Fetch.Headers walk, SyncMessage.HeaderBatch batch)
    {
        if (batch.Sequence != walk.NextSequence++ || batch.Headers.Count == 0 || walk.Received + batch.Headers.Count > walk.Announced)
        {
            return (Unexpected("header-batch out of sequence, empty, or with more than was announced"), Penalties.Unexpected);
        }
        walk.LastHeard = context.Now;
        var share = pending.ShareOf(walk.Peer.Id);
        foreach (var (hash, header) in batch.Headers)
        {
            if (hash != header.Hash) return (new(RejectCode.HashMismatch, $"a header that is not {hash.Short}"), Penalties.HashMismatch);
            if (!walk.Reachable.TryGetValue(hash, out bool had) || had)
                return (Unexpected("a header that the walk does not reach, or a second time"), Penalties.Unexpected);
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
        return (new(RejectCode.OverLimit, $"more than {_settings.PendingEntriesPerPeerMax} headers that do not lead to our history"), Penalties.HashMismatch);
    }

    /// <summary>A walk has brought all that it will; whether it has shown what was announced.</summary>
    public bool Finish(Fetch.Headers walk)
    {
        _walks.Remove(walk);
        IsDue = true;
        // Others may have announced what has only now become known.
        if (walk.Added.Count > 0 || walk.IsPacked)
        {
            foreach (var peer in context.Peers.Values)
            {
                if (peer.Announced is not { } announced || peer.IsAllHere) continue;
                foreach (var tip in announced.Hashes) pending.MarkHeld(tip, peer.Id);
            }
        }
        // A complete walk has shown all that was asked for; one cut short has at least brought news.
        return walk.Complete ? !walk.Start.Any(tip => !walk.Reachable[tip] && pending.IsUnknown(tip)) : walk.Received > 0;
    }

    public void Remove(Fetch.Headers walk)
    {
        _walks.Remove(walk);
        IsDue = true;
    }

    /// <summary>Asks for the walks that are due; whether one was asked for.</summary>
    public bool Ask(Func<SyncPeer, bool> isBusy)
    {
        int room = _settings.PendingEntriesMax - pending.Weight;
        if (room <= 0 || _walks.Exists(w => w.IsLong)) return false;   // stays due until that changes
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
            if (_walks.Count(w => w.Peer.IsProven || !peer.IsProven) >= WalksMax) break;   // strangers do not keep a proven peer waiting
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
                // Nobody else is asked meanwhile: a crowd that never answers would always have a walk under way.
                if (peer.IsAskedAlone && _walks.Count > 0) return asked;
                AskForEntries(peer, start, room);
                asked = true;
                continue;
            }
            bool isLong = goesOn || peer.Kind == PeerKind.Original;
            if (isLong && _walks.Count > 0) return asked;   // when those under way are over
            Ask(peer, start, isLong, room);
            asked = true;
            if (isLong) break;
        }
        if (!isWanted && _walks.Count == 0 && pending.Count == 0) IsShared = false;
        return asked;
    }

    /// <summary>Whether the peer is asked for entries, and not for headers.</summary>
    public bool IsAskedForEntries(SyncPeer peer) => peer.TakesEntries && !IsShared;

    // The first may bring everything. Those beside it bring a few, or say that there are more: most of that may be the same.
    private void AskForEntries(SyncPeer peer, ContentHash[] start, int room)
    {
        bool isAlone = _walks.Count == 0;
        int max = Math.Min(room, isAlone ? _settings.HeadersPerResponseMax : FirstHeaders);
        // One answer has no brake: a large file would pile up in memory before a slow disk. So its pieces are asked for by name.
        if (context.Replica.IsAttachment) max = Math.Min(max, PiecesInOneAnswerMax);
        peer.IsAskedAlone = false;
        Send(new(peer, context.NewRequestId(), context.Now, start, max) { IsPacked = true, IsAlone = isAlone });
    }

    /// <summary>The peer has more than it may bring. Beside others: it is asked again when they are done. Otherwise in parts, as headers.</summary>
    public void IsTooMuch(Fetch.Headers walk)
    {
        if (walk.IsAlone) IsShared = true;
        else walk.Peer.IsAskedAlone = true;
        Remove(walk);
    }

    // Asked of all peers whenever anything has come, and each may have announced a thousand tips.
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
        // An original paces each response, so one walk is to bring all; ours clamps as it likes.
        int max = room;
        if (peer.Kind != PeerKind.Original)
        {
            int wanted = isLong ? LongWalk(peer) : FirstHeaders;
            max = Math.Min(room, Math.Min(wanted, _settings.HeadersPerResponseMax));
        }
        Send(new(peer, context.NewRequestId(), context.Now, start, max) { IsLong = isLong });
    }

    // Packed, a header takes a third of the entries that are worth sharing, or less.
    private static int LongWalk(SyncPeer peer) => peer.TakesEntries ? (int)Math.Min(peer.Speed.WalkHeaders * 4L, int.MaxValue) : peer.Speed.WalkHeaders;

    private void Send(Fetch.Headers walk)
    {
        var peer = walk.Peer;
        _walks.Add(walk);
        peer.AskedAt = context.Now;
        tree.Asking(peer);
        // Its own tips too: where we have written since, it knows none of ours, and would walk to the root.
        var limits = peer.Has.Union(context.Replica.Frontier).Concat(peer.Kind == PeerKind.Native ? Sample(peer) : []).Take(WireLimits.HashesMax).ToArray();
        bool autoPayload = !walk.IsLong || peer.Kind == PeerKind.Original;
        context.Send(peer, new SyncMessage.HeaderRequest(walk.RequestId, context.Replica.Id, walk.Start, limits, walk.MaxHeaders, autoPayload)
        {
            Packed = walk.IsPacked,
        });
    }

    // Where many write at once the peer may know none of our tips yet: older entries of ours tell it what we have. One of ours
    // leaves out the history of its limits; an original would walk round them, so it is not told more than it needs.
    private IEnumerable<ContentHash> Sample(SyncPeer peer)
    {
        if (context.Replica.Frontier.All(peer.Has.Contains)) yield break;
        for (int back = 1; back < Math.Min(context.Replica.Count, SampleBack); back *= 2) yield return context.Replica.HashAt(context.Replica.Count - 1 - back);
    }

    // First what known headers lead to, then its unknown tips.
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
