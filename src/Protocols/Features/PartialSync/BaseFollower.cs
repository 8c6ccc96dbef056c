using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Parts;

/// <summary>Follower of whole replicas' gossip, from the base on.</summary>
/// <remarks>
/// It takes what they send, asks for what is missing, and offers what stands on the base.
/// What does not was written beside it, or on top of such, and cannot be judged by a part. It is let go: the next claim that is
/// believed has it. So little is kept, and nothing is asked for twice.
/// </remarks>
internal sealed class BaseFollower(PartContext context)
{
    private readonly Dictionary<ContentHash, Offered> _offered = [];
    private readonly Queue<(PeerId From, Entry Entry, int Bytes)> _held = new();   // came while the base was being taken
    private BoundedSet<ContentHash> _beside = new(BesideMax);
    private int _heldBytes;
    private Walk? _walk;

    /// <summary>Whether a request is under way.</summary>
    public bool IsAsking => _walk is not null;

    /// <summary>A peer has told its frontier, and sent what may lead to it.</summary>
    public void Heard(PartPeer peer, Position frontier, IReadOnlyList<(Entry Entry, int Bytes)> entries, bool isMoving)
    {
        if (!peer.IsPart) peer.Announced = frontier;
        var news = entries.Where(one => !IsHere(one.Entry.Hash)).ToList();
        if (isMoving) foreach (var (entry, bytes) in news) Hold(peer.Id, entry, bytes);
        else if (context.Replica.Base is not null) Offer(peer.Id, news.Select(one => one.Entry), isAll: false);
        // What is not taken may come again at once.
        long vain = entries.Sum(one => (long)one.Bytes) - news.Where(one => _offered.ContainsKey(one.Entry.Hash)).Sum(one => (long)one.Bytes);
        peer.Vain.Spend(VainWork.Reading(vain), context.Now);
    }

    /// <summary>A peer answers what it was asked for.</summary>
    public void Answered(PartPeer peer, EntriesMessage message, bool isMoving)
    {
        // What was given up may still come: it is let go.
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
        // What has not come of it now is below the base, or beside it.
        foreach (var tip in walk.Start) if (!IsHere(tip)) _beside.Add(tip);
        foreach (var other in context.Peers.Values) Claimed(other);
    }

    /// <summary>A peer has claimed a state: if that has what is beside the base, it is to be the next one.</summary>
    public void Claimed(PartPeer peer)
    {
        if (peer.Claim is not { } claim || claim.Head.Entries <= (context.Replica.Base?.Entries ?? 0)) return;
        if (claim.Head.Tips.Any(_beside.Contains)) context.IsBehind |= context.Replica.Believes(claim);
    }

    /// <summary>The replica has these now.</summary>
    public void Admitted(IReadOnlyList<ContentHash> entries)
    {
        foreach (var entry in entries) _offered.Remove(entry);
    }

    /// <summary>The replica cannot judge an offered entry from what it has.</summary>
    public void Deferred(ContentHash entry)
    {
        if (Drop(entry) is not null) context.IsBehind = true;
    }

    /// <summary>An offered entry breaks a rule. Answers who brought it.</summary>
    public PeerId? Refused(ContentHash entry) => Drop(entry);

    /// <summary>The replica stands on another base.</summary>
    public void Moved()
    {
        _offered.Clear();
        _beside = new(BesideMax);
        _walk = null;
        _heldBytes = 0;
        while (_held.TryDequeue(out var held)) Offer(held.From, [held.Entry], isAll: false);
    }

    /// <summary>A peer is gone.</summary>
    public void Left(PartPeer peer)
    {
        if (_walk?.Peer == peer) _walk = null;
    }

    /// <summary>Gives up what nobody answers.</summary>
    public void TimePassed()
    {
        if (_walk is not { } walk || context.Now < walk.LastHeard + context.Settings.RequestTimeout) return;
        _walk = null;
        context.Fail(walk.Peer, PartContext.Silence, Penalties.Silent);
    }

    /// <summary>Asks for what has been announced and is not here: one peer at a time, since most have the same.</summary>
    /// <remarks>Whoever claims what is believed comes first, and does not wait for others, who may never answer.</remarks>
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

    // All: nothing that they stand on is still to come.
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

    // With all that was offered on top of it, of which the replica says nothing.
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
        while (_heldBytes > HeldBytesMax) _heldBytes -= _held.Dequeue().Bytes + EntryBytes;   // it is asked for again
    }

    // An entry that the replica has yet to judge, and what was offered on top of it.
    private sealed record Offered(PeerId From)
    {
        public List<ContentHash>? Above { get; set; }
    }

    // What a peer was asked for.
    private sealed record Walk(PartPeer Peer, string RequestId, ContentHash[] Start, TimeSpan SentAt)
    {
        public TimeSpan LastHeard { get; set; } = SentAt;

        public int Received { get; set; }
    }

    private const int BesideMax = 4_096;
    private const int EntriesMax = 2_048;   // beyond that another base costs less
    private const int EntryBytes = 150;
    private const int HeldBytesMax = 1 << 20;
    private const int OfferedMax = 8_192;
    private const int StartMax = 256;
}
