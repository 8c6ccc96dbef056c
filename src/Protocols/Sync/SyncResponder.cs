using System.Diagnostics;
using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>Answers the requests of peers for one object. Each peer gets one response at a time, as fast as its connection drains.</summary>
/// <remarks>Source: docs/protocol/sync-messages.md#headers, and for TypeScript peers docs/protocol/original.md#walks-and-payloads.</remarks>
internal sealed class SyncResponder(SyncContext context)
{
    private readonly ISyncReplica _replica = context.Replica;
    private readonly SyncSettings _settings = context.Settings;
    private readonly HashSet<SyncPeer> _stopped = [];   // The peers whose responses wait because the object's limit of unsent bytes is reached.

    public void OnRequest(SyncPeer peer, SyncMessage request)
    {
        if (peer.Requests.Count >= _settings.RequestsQueuedMax || (peer.Requests.Count > 0 && peer.Requests.Append(request).Sum(HashesIn) > HashesQueuedMax))
        {
            string detail = $"more than {_settings.RequestsQueuedMax} requests at a time, or more than {HashesQueuedMax} hashes in them";
            context.Penalize(peer, new(RejectCode.OverLimit, detail), Penalties.OverLimit);
            return;
        }
        peer.Requests.Enqueue(request);
        Pump(peer);
    }

    public void CancelRequest(SyncPeer peer, string requestId)
    {
        if (peer.CurrentResponse?.RequestId == requestId) peer.CurrentResponse = null;
        for (int i = peer.Requests.Count; i > 0; i--)
        {
            var request = peer.Requests.Dequeue();
            if (IdOf(request) != requestId) peer.Requests.Enqueue(request);
        }
        Pump(peer);
    }

    public void OnInitRequest(SyncPeer peer, SyncMessage.InitRequest request)
    {
        if (request.ObjectId != _replica.Id || IsFull(peer) || !_replica.TryReadPayload(_replica.Id, out var json)) return;
        var buffer = context.ResetBuffer();
        buffer.Add("{\"type\":\"init-response\",\"objectId\":\""u8);
        _replica.Id.FormatTo(buffer.Room(ContentHash.TextLength));
        buffer.Advance(ContentHash.TextLength);
        buffer.Add("\",\"createPayload\":"u8);
        buffer.Add(json.Span);
        buffer.Add((byte)'}');
        context.SendBuffer(peer);
    }

    /// <summary>Continues the responses that have stopped at the limit of unsent bytes for all peers, as far as the limit allows now.</summary>
    public void PumpStopped()
    {
        for (int left = _stopped.Count; left > 0 && !IsSharedLimitReached; left--)
        {
            var peer = _stopped.First();
            _stopped.Remove(peer);
            Pump(peer);
        }
    }

    public void OnPeerLeft(SyncPeer peer)
    {
        _stopped.Remove(peer);
        PumpStopped();
    }

    public void Pump(SyncPeer peer)
    {
        SendResponses(peer);
        if (IsSharedLimitReached && IsFull(peer)) _stopped.Add(peer);
    }

    private bool IsSharedLimitReached => context.InFlight >= _settings.InFlightBytesMax;

    private void SendResponses(SyncPeer peer)
    {
        while (!IsFull(peer) && !context.IsBlocked(peer) && (peer.CurrentResponse is not null || peer.Requests.Count > 0))
        {
            switch (peer.CurrentResponse)
            {
                case null:
                    if (peer.WastedWork.IsOverdrawn(context.Now))
                    {
                        context.ScheduleTimer(new(SyncTimerKind.Pace, peer.Id), peer.WastedWork.AvailableAt);
                        return;
                    }
                    Begin(peer, peer.Requests.Dequeue());
                    break;
                case Response.Headers headers: SendBatch(peer, headers); break;
                case Response.Packed packed:
                    if (IsWindowFull(peer, packed)) return;
                    SendEntries(peer, packed);
                    break;
                case Response.Payloads payloads: SendPayload(peer, payloads); break;
                default: throw new UnreachableException(peer.CurrentResponse.GetType().Name);
            }
        }
    }

    // Returns whether sending to the peer must pause, because its own limit or the shared limit of unsent bytes is reached.
    // Each peer may queue a small reserve beyond the shared limit. Otherwise peers that never read could use up that limit and block all others.
    public bool IsFull(SyncPeer peer) =>
        peer.InFlight >= _settings.InFlightBytesPerPeerMax || (IsSharedLimitReached && peer.InFlight >= PeerReserveBytes);

    private void Begin(SyncPeer peer, SyncMessage request)
    {
        switch (request)
        {
            case SyncMessage.HeaderRequest headers: BeginHeaders(peer, headers); break;
            case SyncMessage.PayloadRequest payloads: BeginPayloads(peer, payloads); break;
            default: throw new UnreachableException(request.GetType().Name);
        }
    }

    private void BeginHeaders(SyncPeer peer, SyncMessage.HeaderRequest request)
    {
        int max = Math.Min(request.MaxHeaders, _settings.HeadersPerResponseMax);
        foreach (var hash in request.Start) { if (peer.Kind == PeerKind.Original && !_replica.Contains(hash)) peer.Missed.Add(hash); }
        // The request says where to stop (`Limits`), but after concurrent writes this node may not know those hashes.
        // It would then traverse the whole history. So also stop at the peer's known heads, and at the entries already sent to it.
        // If the peer has dropped such entries, it requests them by hash.
        var knownToPeer = (request.Packed ? peer.KnownHeads.Concat(peer.SentHeads) : peer.KnownHeads).Except(request.Start);
        int steps = 0;
        var entries = peer.Kind == PeerKind.Original
            ? HistoryTraversal.BreadthFirst(_replica, request.Start, [.. request.Limits, .. knownToPeer], max)
            : HistoryTraversal.Difference(_replica, request.Start, request.Limits, knownToPeer, max, out steps);
        // Charge the traversal to the peer's work budget now. Otherwise the peer could avoid the charge by cancelling the request.
        peer.WastedWork.Spend(WastedWorkBudget.TraversalCost(Math.Max(steps, entries.Length)), context.Now);
        // A result with exactly the maximum number of entries counts as incomplete, as in the TypeScript implementation.
        bool complete = entries.Length < max;
        if (request.Packed)
        {
            // If there are too many entries, send only their count.
            // A truncated response would hold just the newest entries, and the peer cannot validate those without the older ones.
            if (complete) BeginEntries(peer, request.RequestId, entries, request.Start);
            else SendEntries(peer, request.RequestId, entries.Length, []);
            return;
        }
        bool autoPayload = request.AutoPayload && complete && entries.Length > 0;
        context.Send(peer, new SyncMessage.HeaderResponseMeta(request.RequestId, entries.Length, complete, autoPayload ? entries.Length : 0));
        if (entries.Length > 0) peer.CurrentResponse = new Response.Headers(request.RequestId, entries, autoPayload);
    }

    // Starts a response with complete entries. They are sorted by index, which puts predecessors first, so that the peer can validate each
    // entry as it arrives.
    private void BeginEntries(SyncPeer peer, string requestId, int[] entries, IReadOnlyList<ContentHash> start)
    {
        Array.Sort(entries);
        if (entries.Length > 0) peer.CurrentResponse = new Response.Packed(requestId, entries, start, peer.DrainedBytes) { StartedAt = context.Now };
        else SendEntries(peer, requestId, 0, []);
    }

    // Returns whether the response must pause. Queued data cannot be taken back if the peer cancels, so the queue to a slow peer must stay
    // short. The limit starts small, and grows to an eighth of the bytes written since the response began.
    private static bool IsWindowFull(SyncPeer peer, Response.Packed response) =>
        peer.InFlight > Math.Max(InitialWindowBytes, (peer.DrainedBytes - response.DrainedBefore) / 8);

    private void SendEntries(SyncPeer peer, Response.Packed response)
    {
        // Start with short messages and double their size, so that the peer can begin to validate entries and to measure the transfer speed early.
        int bytesMax = Math.Min(FirstTextBytes << Math.Min(response.Sequence++, 8), TextBytesFor(peer, response));
        if (!EntryTexts.TryRead(context, response.Entries.AsSpan(response.Sent), EntriesMax, bytesMax, out var entries) && entries.Count == 0)
        {
            // The next entry cannot be read from the store, so end the response. The peer will request the remaining entries from other peers.
            peer.CurrentResponse = null;
            return;
        }
        response.Sent += entries.Count;
        SendEntries(peer, response.RequestId, response.Entries.Length - response.Sent, entries);
        if (response.Sent < response.Entries.Length) return;
        peer.CurrentResponse = null;
        if (response.Start.Count > 0) peer.SentHeads = Position.Of([.. response.Start]);
    }

    // A device commits each message, so a long download on a fast line gets larger ones. They stay below a quarter second's bytes.
    private int TextBytesFor(SyncPeer peer, Response.Packed response)
    {
        if (!peer.IsDevice || _replica.IsAttachment) return TextBytes;
        double seconds = (context.Now - response.StartedAt).TotalSeconds;
        return (int)Math.Clamp((peer.DrainedBytes - response.DrainedBefore) / Math.Max(2, 4 * seconds), TextBytes, LargeTextBytes);
    }

    private void SendEntries(SyncPeer peer, string requestId, int remaining, List<EntryText> entries)
    {
        EntriesWriter.WriteResponse(requestId, remaining, entries, context.ResetBuffer(), includesHeads: peer.IsDevice && !_replica.IsAttachment);
        context.SendBuffer(peer);
    }

    private void BeginPayloads(SyncPeer peer, SyncMessage.PayloadRequest request)
    {
        var entries = new List<int>(request.Hashes.Count);
        foreach (var hash in request.Hashes.Distinct()) { if (_replica.TryIndex(hash, out int index)) entries.Add(index); }
        if (request.Packed)
        {
            BeginEntries(peer, request.RequestId, [.. entries], []);
            return;
        }
        // Tell a TypeScript peer to expect every payload that it requested, even if this node lacks some.
        // It then waits for the missing ones until its timeout. Any other count would make it reject the response and retry in a tight loop.
        int announced = peer.Kind == PeerKind.Original ? request.Hashes.Count : entries.Count;
        BeginPayloads(peer, request.RequestId, [.. entries], announced);
    }

    private void BeginPayloads(SyncPeer peer, string requestId, int[] entries, int announced)
    {
        context.Send(peer, new SyncMessage.PayloadResponseMeta(requestId, announced));
        peer.CurrentResponse = entries.Length > 0 ? new Response.Payloads(requestId, entries) : null;
    }

    private void SendBatch(SyncPeer peer, Response.Headers response)
    {
        int countMax = peer.Kind == PeerKind.Original ? OriginalBatchHeaders : NativeBatchHeaders;
        var batch = new List<NamedHeader>(Math.Min(countMax, response.Entries.Length - response.Sent));
        int bytes = 0;
        while (response.Sent < response.Entries.Length && batch.Count < countMax && bytes < BatchBytes)
        {
            var header = _replica.HeaderAt(response.Entries[response.Sent++]);
            bytes += HeaderBytes + (header.PrevEntryHashes.Count * PredecessorBytes);
            batch.Add(new(header.Hash, header));
        }
        if (peer.TakesEntries && EntriesWriter.IsPackableRequestId(response.RequestId))
        {
            EntriesWriter.WriteHeaders(response.RequestId, response.Sequence++, batch, context.ResetBuffer());
            context.SendBuffer(peer);
        }
        else context.Send(peer, new SyncMessage.HeaderBatch(response.RequestId, response.Sequence++, batch));
        if (response.Sent < response.Entries.Length) return;

        if (!response.AutoPayload)
        {
            peer.CurrentResponse = null;
            return;
        }
        // Payloads are sent oldest first, so that the peer can validate each entry as it arrives.
        Array.Sort(response.Entries);
        peer.CurrentResponse = new Response.Payloads(response.RequestId, response.Entries) { Sequence = MetaPending };
    }

    private void SendPayload(SyncPeer peer, Response.Payloads response)
    {
        if (response.Sequence == MetaPending)
        {
            response.Sequence = 0;
            context.Send(peer, new SyncMessage.PayloadResponseMeta(response.RequestId, response.Entries.Length));
        }
        var hash = _replica.HeaderAt(response.Entries[response.Sent++]).Hash;
        if (!_replica.TryReadPayload(hash, out var json))
        {
            // The store has lost or quarantined the payload. The peer will request it from other peers.
            context.Emit(new SyncEffect.Issue(new(RejectCode.Malformed, $"the payload of {hash.Short} cannot be read")));
            peer.CurrentResponse = null;
            return;
        }
        SyncMessage.PayloadMsg.Write(response.RequestId, response.Sequence++, hash, json.Span, context.ResetBuffer());
        context.SendBuffer(peer);
        if (response.Sent == response.Entries.Length) peer.CurrentResponse = null;
    }

    private static string IdOf(SyncMessage request) => request switch
    {
        SyncMessage.HeaderRequest headers => headers.RequestId,
        SyncMessage.PayloadRequest payloads => payloads.RequestId,
        _ => throw new UnreachableException(request.GetType().Name),
    };

    private static int HashesIn(SyncMessage request) => request switch
    {
        SyncMessage.HeaderRequest headers => headers.Start.Count + headers.Limits.Count,
        SyncMessage.PayloadRequest payloads => payloads.Hashes.Count,
        _ => throw new UnreachableException(request.GetType().Name),
    };

    private const int BatchBytes = 256 << 10;
    private const int EntriesMax = 1_024;
    private const int InitialWindowBytes = 4 << 10;
    private const int FirstTextBytes = 8 << 10;
    private const int HashesQueuedMax = 32_768;
    private const int HeaderBytes = 190;
    private const int LargeTextBytes = 256 << 10;
    private const int MetaPending = -1;
    private const int NativeBatchHeaders = 256;
    // The number of headers per batch for a TypeScript peer.
    // It is large enough to answer a request in one batch, because between two batches such a peer may request the same headers again.
    private const int OriginalBatchHeaders = 1_024;
    private const int PeerReserveBytes = 64 << 10;
    private const int PredecessorBytes = 50;
    private const int TextBytes = 64 << 10;
}
