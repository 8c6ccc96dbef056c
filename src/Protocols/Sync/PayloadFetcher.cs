using Hhs.Model.Hashing;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Download of payloads from all peers that have them, the deepest first.</summary>
/// <remarks>A fast peer is asked for more, and another one where a peer is late.</remarks>
internal sealed class PayloadFetcher(SyncContext context, PendingEntries pending)
{
    private readonly List<Fetch.Payloads> _fetches = [];

    /// <summary>Something may be asked for.</summary>
    public bool IsDue { get; set; }

    /// <summary>Too much is held: nothing is asked for until the object has caught up.</summary>
    public bool IsPaused { get; set; }

    public IReadOnlyList<Fetch.Payloads> Fetches => _fetches;

    public Fetch.Payloads? Find(SyncPeer peer, string requestId) => _fetches.Find(f => f.Peer == peer && f.RequestId == requestId);

    /// <summary>Awaits the payloads that come along with a walk.</summary>
    public void Await(Fetch.Headers walk)
    {
        var expected = new HashSet<ContentHash>(walk.Received);
        foreach (var (hash, had) in walk.Reachable) { if (had) expected.Add(hash); }
        _fetches.Add(new(walk.Peer, walk.RequestId, context.Now, auto: true) { Expected = expected });
    }

    public void Remove(Fetch.Payloads fetch)
    {
        _fetches.Remove(fetch);
        IsDue = true;
    }

    /// <summary>What the request was to bring, and nobody has brought.</summary>
    public List<PendingEntry> Lacking(Fetch.Payloads fetch)
    {
        var lacking = new List<PendingEntry>();
        foreach (var hash in fetch.Expected)
        {
            if (pending.Find(hash) is { State: PendingState.AwaitingPayload } entry && !_fetches.Exists(f => f != fetch && f.Expected.Contains(hash)))
                lacking.Add(entry);
        }
        return lacking;
    }

    /// <summary>The entries, in the order of a walk, are to be asked for: before all others that are due.</summary>
    public void AskLater(List<PendingEntry> entries)
    {
        foreach (var entry in entries)
        {
            entry.Requested = false;
            entry.Source.Unrequested.Push(entry);
        }
        IsDue = true;
    }

    /// <summary>Whether somebody else could be asked for what the request has not brought.</summary>
    public bool HasAlternative(Fetch.Payloads fetch)
    {
        ulong others = 0;
        foreach (var peer in context.Peers.Values) { if (peer != fetch.Peer && IsAskable(peer)) others |= pending.BitOf(peer.Id); }
        return fetch.Expected.Take(LookPast).Any(hash => pending.Find(hash) is { State: PendingState.AwaitingPayload } entry && (entry.Holders & others) != 0);
    }

    /// <summary>Sends the requests that are due, but to a peer that is busy with a walk; whether there were any.</summary>
    public bool Ask(Func<SyncPeer, bool> isBusy)
    {
        if (IsPaused || IsDiskBehind) return false;   // stays due
        IsDue = false;
        if (pending.Count == 0) return false;
        bool asked = false;
        var shares = pending.Shares.Where(s => s.Unrequested.Count > 0).ToList();
        if (shares.Count == 0) return false;
        foreach (var peer in context.Peers.Values.OrderBy(p => p.Kind).ThenByDescending(p => p.Speed.PerSecond))
        {
            if (context.IsShunned(peer) || peer.IsPart || isBusy(peer)) continue;
            if (peer.NotBefore > context.Now)
            {
                context.WakeAt(new(SyncTimerKind.Fetch), peer.NotBefore);
                continue;
            }
            bool original = peer.Kind == PeerKind.Original;
            int slots = (original ? OriginalRequests : peer.Speed.Requests) - _fetches.Count(f => f.Peer == peer && !f.Auto);
            int countMax = original ? OriginalHashes : peer.Speed.RequestEntries;
            if (context.Replica.IsAttachment) countMax = Math.Min(countMax, RequestPiecesMax);
            for (; slots > 0 && Ask(peer, shares, countMax); slots--) asked = true;
        }
        return asked;
    }

    // Pieces that wait for their predecessors do not count: those have to be asked for.
    private bool IsDiskBehind => context.Replica.IsAttachment && pending.PayloadBytes - pending.HeldBytes > UnstoredBytesMax;

    private bool IsAskable(SyncPeer peer) => !context.IsShunned(peer) && !peer.IsPart && peer.NotBefore <= context.Now;

    private bool Ask(SyncPeer peer, List<PeerShare> shares, int countMax)
    {
        // Its own headers' payloads first: they need not be looked for.
        foreach (var share in shares.Where(s => s.Peer == peer.Id).Concat(shares.Where(s => s.Peer != peer.Id)))
        {
            var hashes = Take(share, pending.BitOf(peer.Id), countMax);
            if (hashes.Count == 0) continue;
            var fetch = new Fetch.Payloads(peer, context.NewRequestId(), context.Now, auto: false) { Expected = [.. hashes.AsEnumerable().Reverse()] };
            _fetches.Add(fetch);
            peer.AskedAt = context.Now;
            context.Send(peer, new SyncMessage.PayloadRequest(fetch.RequestId, context.Replica.Id, hashes) { Packed = peer.TakesEntries });
            return true;
        }
        return false;
    }

    private List<ContentHash> Take(PeerShare share, ulong holder, int countMax)
    {
        var hashes = new List<ContentHash>();
        var notHeld = new Stack<PendingEntry>();
        while (hashes.Count < countMax && notHeld.Count < LookPast && share.Unrequested.TryPop(out var entry))
        {
            if (!IsOpen(entry)) continue;
            if (hashes.Count == 0 && entry.Missing > 0 && pending.HeldBytes > pending.HeldBytesMax / 2)
            {
                // What is far ahead of its predecessors only fills the room that they need.
                notHeld.Push(entry);
                hashes = Above(pending.LowestBelow(entry), holder, countMax);
                break;
            }
            if ((entry.Holders & holder) == 0) notHeld.Push(entry);
            else Take(entry, hashes);
        }
        while (notHeld.TryPop(out var back)) share.Unrequested.Push(back);
        return hashes;
    }

    // The entry and what stands on it, wherever it is waiting to be asked for.
    private static List<ContentHash> Above(PendingEntry? lowest, ulong holder, int countMax)
    {
        var hashes = new List<ContentHash>();
        var queue = new Queue<PendingEntry>();
        if (lowest is not null) queue.Enqueue(lowest);
        while (hashes.Count < countMax && queue.TryDequeue(out var entry))
        {
            if (!IsOpen(entry) || (entry.Holders & holder) == 0) continue;
            Take(entry, hashes);
            foreach (var dependent in entry.Dependents) queue.Enqueue(dependent);
        }
        return hashes;
    }

    private static bool IsOpen(PendingEntry entry) => !entry.Requested && entry.IsLive && entry.State == PendingState.AwaitingPayload;

    private static void Take(PendingEntry entry, List<ContentHash> hashes)
    {
        entry.Requested = true;
        hashes.Add(entry.Hash);
    }

    private const int LookPast = 256;
    private const int OriginalHashes = 64;
    private const int OriginalRequests = 2;
    private const int RequestPiecesMax = 16;
    private const int UnstoredBytesMax = 4 << 20;
}
