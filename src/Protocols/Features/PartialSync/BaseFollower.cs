using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Parts;

/// <summary>Keeps a partial copy up to date with the entries that full replicas gossip after its base snapshot.</summary>
/// <remarks>
/// It receives entries, requests missing ones, and passes the entries that descend from the base to the replica.
/// A partial copy cannot validate an entry that is concurrent with the base, or that descends from such an entry.
/// Such entries are dropped, because the next trusted snapshot includes them. So little is buffered, and no entry is requested twice.
/// </remarks>
internal sealed class BaseFollower(PartContext context)
{
    private readonly Dictionary<ContentHash, Offered> _offered = [];
    private readonly Queue<(PeerId From, Entry Entry, int Bytes)> _held = new();   // The entries that arrived while a new base was being downloaded.
    private BoundedSet<ContentHash> _beside = new(BesideMax);
    private int _heldBytes;
    private Walk? _walk;

    /// <summary>Whether a request for entries is pending.</summary>
    public bool IsAsking => _walk is not null;

    /// <summary>Handles a peer's announcement of its frontier, and any entries sent with it.</summary>
    public void Heard(PartPeer peer, Position frontier, IReadOnlyList<(Entry Entry, int Bytes)> entries, bool isMoving)
    {
        if (!peer.IsPart) peer.Announced = frontier;
        var news = entries.Where(one => !IsHere(one.Entry.Hash)).ToList();
        if (isMoving) foreach (var (entry, bytes) in news) Hold(peer.Id, entry, bytes);
        else if (context.Replica.Base is not null) Offer(peer.Id, news.Select(one => one.Entry), isAll: false);
        // Count the bytes of unused entries as wasted work, because a peer could send them again and again.
        long vain = entries.Sum(one => (long)one.Bytes) - news.Where(one => _offered.ContainsKey(one.Entry.Hash)).Sum(one => (long)one.Bytes);
        peer.Vain.Spend(VainWork.Reading(vain), context.Now);
    }

    /// <summary>Handles a peer's response to a request for entries.</summary>
    public void Answered(PartPeer peer, EntriesMessage message, bool isMoving)
    {
        // Ignore a late response to an abandoned request.
        if (_walk is not { } walk || walk.Peer != peer || walk.RequestId != message.RequestId) return;
        if (!message.TryRead(out var entries, out _, out var why))
        {
            _walk = null;
            context.Fail(peer, why, Penalties.Malformed);
            return;
        }
        walk.LastHeard = context.Now;
        walk.Received += entries.Count;
        bool isTooMuch = entries.Count == 0 && message.Number > 0 && walk.Received == 0;
        if (walk.Received > EntriesMax || (entries.Count == 0 && message.Number > 0 && !isTooMuch))
        {
            _walk = null;
            context.Fail(peer, new(RejectCode.UnexpectedMessage, "more entries than were asked for, or none though some are left"), Penalties.Unexpected);
            return;
        }
        context.IsBehind |= isTooMuch;
        if (isMoving) foreach (var (entry, bytes) in entries) Hold(peer.Id, entry, bytes);
        else Offer(peer.Id, entries.Select(one => one.Entry), isAll: true);
        if (message.Number > 0 && !isTooMuch) return;
        _walk = null;
        peer.Failures = 0;
        // A requested head that is still missing is older than the base or concurrent with it.
        foreach (var tip in walk.Start) if (!IsHere(tip)) _beside.Add(tip);
        foreach (var other in context.Peers.Values) Claimed(other);
    }

    /// <summary>Marks the copy as behind if the peer's latest snapshot is trusted and has a head that cannot be applied to the current base.</summary>
    public void Claimed(PartPeer peer)
    {
        if (peer.Claim is not { } claim || claim.Head.Entries <= (context.Replica.Base?.Entries ?? 0)) return;
        if (claim.Head.Tips.Any(_beside.Contains)) context.IsBehind |= context.Replica.Believes(claim);
    }

    /// <summary>Records that the replica has admitted these entries.</summary>
    public void Admitted(IReadOnlyList<ContentHash> entries)
    {
        foreach (var entry in entries) _offered.Remove(entry);
    }

    /// <summary>Drops an offered entry that the replica cannot validate with its partial data, and marks the copy as behind.</summary>
    public void Deferred(ContentHash entry)
    {
        if (Drop(entry) is not null) context.IsBehind = true;
    }

    /// <summary>Drops an offered entry that is invalid. Returns the peer that sent the entry, or null if the entry was not pending.</summary>
    public PeerId? Refused(ContentHash entry) => Drop(entry);

    /// <summary>Resets the follower after the replica has switched to a new base, and offers the buffered entries.</summary>
    public void Moved()
    {
        _offered.Clear();
        _beside = new(BesideMax);
        _walk = null;
        _heldBytes = 0;
        while (_held.TryDequeue(out var held)) Offer(held.From, [held.Entry], isAll: false);
    }

    /// <summary>Cancels any pending request to a peer that has left.</summary>
    public void Left(PartPeer peer)
    {
        if (_walk?.Peer == peer) _walk = null;
    }

    /// <summary>Cancels the pending request and penalizes the peer if the request has timed out.</summary>
    public void TimePassed()
    {
        if (_walk is not { } walk || context.Now < walk.LastHeard + context.Settings.RequestTimeout) return;
        _walk = null;
        context.Fail(walk.Peer, PartContext.Silence, Penalties.Silent);
    }

    /// <summary>Requests announced entries that are missing. Only one peer is asked at a time, because most peers have the same entries.</summary>
    /// <remarks>A peer with a trusted snapshot is preferred. Its request replaces a pending request to an untrusted peer, which may never respond.</remarks>
    public void Pump()
    {
        if (_offered.Count > OfferedMax / 2 || (_walk is { } walk && IsBelieved(walk.Peer))) return;
        if (!TryAsk(IsBelieved) && _walk is null) TryAsk(_ => true);
    }

    private bool TryAsk(Func<PartPeer, bool> whom)
    {
        foreach (var peer in context.Peers.Values)
        {
            if (!context.IsAskable(peer) || !whom(peer)) continue;
            ContentHash[] start = [.. peer.Announced.Where(tip => !IsHere(tip) && !_beside.Contains(tip)).Take(StartMax)];
            if (start.Length == 0) continue;
            _walk = new(peer, context.NewRequestId(), start, context.Now);
            var limits = context.Replica.Frontier.Take(WireLimits.HashesMax).ToArray();
            context.Send(peer, new SyncMessage.HeaderRequest(_walk.RequestId, context.Replica.Id, start, limits, EntriesMax, false) { Packed = true });
            context.WakeAt(PartContext.Fetch, context.Now + context.Settings.RequestTimeout);
            return true;
        }
        return false;
    }

    private bool IsBelieved(PartPeer peer) => peer.Claim is { } claim && context.Replica.Believes(claim);

    private bool IsHere(ContentHash entry) => context.Replica.Contains(entry) || _offered.ContainsKey(entry);

    // Passes the entries whose predecessors are present to the replica. If isAll is true, missing predecessors will not arrive later.
    private void Offer(PeerId from, IEnumerable<Entry> entries, bool isAll)
    {
        var run = new List<Entry>();
        foreach (var entry in entries)
        {
            if (IsHere(entry.Hash) || _beside.Contains(entry.Hash)) continue;
            var prev = entry.Header.PrevEntryHashes;
            if (prev.Count > 0 && prev.All(IsHere) && _offered.Count < OfferedMax)
            {
                foreach (var below in prev.Hashes) if (_offered.TryGetValue(below, out var offered)) (offered.Above ??= []).Add(entry.Hash);
                _offered.Add(entry.Hash, new(from));
                run.Add(entry);
            }
            else if (isAll || prev.Any(_beside.Contains))
            {
                _beside.Add(entry.Hash);
                context.IsBehind = true;
            }
        }
        if (run.Count > 0) context.Do(new SyncEffect.Offer(from, run));
    }

    // Drops an offered entry and its offered descendants, for which the replica reports no result. Returns the entry's sender.
    private PeerId? Drop(ContentHash entry)
    {
        if (!_offered.TryGetValue(entry, out var dropped)) return null;
        for (var walk = new Stack<ContentHash>([entry]); walk.TryPop(out var next);)
        {
            if (!_offered.Remove(next, out var gone)) continue;
            _beside.Add(next);
            foreach (var above in gone.Above ?? []) walk.Push(above);
        }
        return dropped.From;
    }

    private void Hold(PeerId from, Entry entry, int bytes)
    {
        _held.Enqueue((from, entry, bytes));
        _heldBytes += bytes + EntryBytes;
        while (_heldBytes > HeldBytesMax) _heldBytes -= _held.Dequeue().Bytes + EntryBytes;   // An evicted entry is requested again later.
    }

    // An entry that the replica has not validated yet, with its sender and its offered successors.
    private sealed record Offered(PeerId From)
    {
        public List<ContentHash>? Above { get; set; }
    }

    // A pending request to a peer for the entries that lead to some heads.
    private sealed record Walk(PartPeer Peer, string RequestId, ContentHash[] Start, TimeSpan SentAt)
    {
        public TimeSpan LastHeard { get; set; } = SentAt;

        public int Received { get; set; }
    }

    private const int BesideMax = 4_096;
    private const int EntriesMax = 2_048;   // With more missing entries, downloading a new base is cheaper.
    private const int EntryBytes = 150;
    private const int HeldBytesMax = 1 << 20;
    private const int OfferedMax = 8_192;
    private const int StartMax = 256;
}
