using Hhs.Model.Hashing;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Requests the payloads of pending entries from all peers that have them, oldest first.</summary>
/// <remarks>A faster peer gets larger requests. If a peer is late, its payloads are requested from another peer.</remarks>
internal sealed class PayloadFetcher(SyncContext context, PendingEntries pending)
{
    private readonly List<Fetch.Payloads> _fetches = [];

    /// <summary>Whether there may be new requests to send.</summary>
    public bool IsDue { get; set; }

    /// <summary>Whether requests are paused because the memory for payloads is full. They resume when the object has processed enough entries.</summary>
    public bool IsPaused { get; set; }

    public IReadOnlyList<Fetch.Payloads> Fetches => _fetches;

    public Fetch.Payloads? Find(SyncPeer peer, string requestId) => _fetches.Find(f => f.Peer == peer && f.RequestId == requestId);

    /// <summary>Registers the payloads that the peer sends automatically after the headers of a header request.</summary>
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

    /// <summary>Returns the entries of the request that still lack their payloads, and that no other running request covers.</summary>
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

    /// <summary>Queues the entries, given newest first, for a later request. They are requested before the entries that are already queued.</summary>
    public void AskLater(List<PendingEntry> entries)
    {
        foreach (var entry in entries)
        {
            entry.Requested = false;
            entry.Source.Unrequested.Push(entry);
        }
        IsDue = true;
    }

    /// <summary>Returns whether another available peer has any of the payloads that the request still awaits. Only a sample is checked.</summary>
    public bool HasAlternative(Fetch.Payloads fetch)
    {
        ulong others = 0;
        foreach (var peer in context.Peers.Values) { if (peer != fetch.Peer && IsAskable(peer)) others |= pending.BitOf(peer.Id); }
        return fetch.Expected.Take(LookPast).Any(hash => pending.Find(hash) is { State: PendingState.AwaitingPayload } entry && (entry.Holders & others) != 0);
    }

    /// <summary>Sends the payload requests that are due, skipping busy peers. Returns true if any request was sent.</summary>
    public bool Ask(Func<SyncPeer, bool> isBusy)
    {
        if (IsPaused || IsDiskBehind) return false;   // The requests stay due.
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

    // True if too much of an attachment is waiting to be stored. Pieces that lack predecessors do not count, because those must still be requested.
    private bool IsDiskBehind => context.Replica.IsAttachment && pending.PayloadBytes - pending.HeldBytes > UnstoredBytesMax;

    private bool IsAskable(SyncPeer peer) => !context.IsShunned(peer) && !peer.IsPart && peer.NotBefore <= context.Now;

    private bool Ask(SyncPeer peer, List<PeerShare> shares, int countMax)
    {
        // Start with the entries whose headers came from this peer, because the peer is known to have them.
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
                // Payloads far ahead of their predecessors would use up the memory that those need. Request the predecessors instead.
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

    // Selects the given entry and its successors for a request, regardless of the queue that they are in.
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
