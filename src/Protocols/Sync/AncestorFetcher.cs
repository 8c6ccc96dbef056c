namespace Hhs.Protocols;

/// <summary>Downloads the headers below given entries, newest first, so that the object can learn which entries are their ancestors.</summary>
/// <remarks>
/// Each <see cref="SyncInput.FetchHeaders"/> ends with exactly one <see cref="SyncEffect.HeadersFetched"/>.
/// The headers bypass <see cref="PendingEntries"/>, so the download works while that buffer is full, and for a history of any length.
/// </remarks>
internal sealed class AncestorFetcher(SyncContext context)
{
    private readonly List<Request> _requests = [];

    private sealed record Request(KeyId Key, Fetch.Headers Walk, List<Header> Headers);

    public void Start(SyncInput.FetchHeaders input)
    {
        var peer = context.Peers.Values.Where(peer => peer.KeyId == input.Peer).MaxBy(peer => peer.JoinedAt);
        if (peer is null)
        {
            context.Emit(new SyncEffect.HeadersFetched(input.Peer, null));
            return;
        }
        var walk = new Fetch.Headers(peer, context.NewRequestId(), context.Now, [.. input.Start], HeadersMax);
        _requests.Add(new(input.Peer, walk, []));
        var limits = context.Replica.Frontier.Take(WireLimits.HashesMax).ToArray();
        context.Send(peer, new SyncMessage.HeaderRequest(walk.RequestId, context.Replica.Id, walk.Start, limits, HeadersMax, AutoPayload: false));
        CheckTimeouts();
    }

    /// <summary>Handles the first message of a response. Returns false if it answers another component's request.</summary>
    public bool TryTake(SyncPeer peer, SyncMessage.HeaderResponseMeta meta)
    {
        if (Find(peer, meta.RequestId) is not { } request) return false;
        if (request.Walk.AnnouncedCount >= 0 || meta.HeaderCount > HeadersMax) End(request, null);
        else if (meta.HeaderCount == 0) End(request, []);
        else request.Walk.AnnouncedCount = meta.HeaderCount;
        return true;
    }

    /// <summary>Handles a batch of headers. Returns false if it answers another component's request.</summary>
    public bool TryTake(SyncPeer peer, SyncMessage.HeaderBatch batch)
    {
        if (Find(peer, batch.RequestId) is not { } request) return false;
        request.Walk.LastMessageAt = context.Now;
        bool isValid = batch.Headers.Count > 0 && batch.Headers.All(named => TryAdd(request, named.Header));
        if (!isValid) End(request, null);
        else if (request.Headers.Count == request.Walk.AnnouncedCount) End(request, request.Headers);
        return true;
    }

    /// <summary>Extends the timeout while the peer sends entries, because it answers requests in order, and a slow line can take long.</summary>
    public void OnOtherResponse(SyncPeer peer)
    {
        foreach (var request in _requests)
        {
            if (request.Walk.Peer == peer) request.Walk.LastMessageAt = context.Now;
        }
    }

    public void CheckTimeouts()
    {
        foreach (var request in _requests.ToArray())
        {
            var deadline = request.Walk.LastMessageAt + context.Settings.RequestTimeout;
            if (context.Now >= deadline) End(request, null);
            else context.ScheduleTimer(new(SyncTimerKind.Fetch), deadline);
        }
    }

    public void OnPeerLeft(SyncPeer peer)
    {
        foreach (var request in _requests.FindAll(request => request.Walk.Peer == peer)) End(request, null);
    }

    private static bool TryAdd(Request request, Header header)
    {
        var reachable = request.Walk.Reachable;
        if (request.Headers.Count >= request.Walk.AnnouncedCount) return false;
        if (!reachable.TryGetValue(header.Hash, out bool wasReceived) || wasReceived) return false;
        reachable[header.Hash] = true;
        foreach (var prev in header.PrevEntryHashes.Hashes) reachable.TryAdd(prev, false);
        request.Headers.Add(header);
        return true;
    }

    private Request? Find(SyncPeer peer, string requestId) =>
        _requests.Find(request => request.Walk.Peer == peer && request.Walk.RequestId == requestId);

    private void End(Request request, IReadOnlyList<Header>? headers)
    {
        _requests.Remove(request);
        request.Walk.Peer.EndedRequests.Add(request.Walk.RequestId);
        context.Emit(new SyncEffect.HeadersFetched(request.Key, headers));
    }

    private const int HeadersMax = 4_096;
}
