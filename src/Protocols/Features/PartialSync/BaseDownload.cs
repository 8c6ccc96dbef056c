using System.Diagnostics;
using System.Numerics;

namespace Hhs.Protocols;

/// <summary>
/// Downloads the base of a partial copy: the trusted snapshot that the copy starts from. Replaces the base with a newer snapshot when needed.
/// </summary>
/// <remarks>
/// One snapshot is downloaded at a time. Any peer that has signed the snapshot may supply its items, because they are verified against the
/// snapshot's Merkle root. Each peer has at most one pending request.
/// If no peer has the snapshot any more, the download restarts with a newer snapshot.
/// </remarks>
/// <param name="context">The state shared by the components of the sync machine.</param>
/// <param name="rebaseAfter">A snapshot replaces the base once it is this many entries ahead, even if those entries could be applied one by one.</param>
internal sealed class BaseDownload(PartContext context, int rebaseAfter)
{
    private readonly BoundedSet<ContentHash> _rejectedRoots = new(64);   // The roots of snapshots that were invalid or too large.
    private readonly Dictionary<int, SnapshotRequest> _requests = [];
    // The locally written entries that the new snapshot must include. Some of them may not be confirmed by a peer yet.
    private readonly HashSet<ContentHash> _own = [];
    private readonly List<ContentHash[]> _entriesToCheck = [];
    private readonly List<RangeDownload> _downloads = [];
    // The ranges that the partial copy already has in full from its current snapshot, keyed by their index in _wanted.
    // Only the changes to these ranges are requested.
    private readonly Dictionary<int, SnapshotRange> _previousRanges = [];
    private readonly JsonBuffer _buffer = new();
    private IReadOnlyList<WantedRange> _wanted = [];
    private SignedSnapshot? _target;
    private ContentHash _root;   // The Merkle root of the snapshot being downloaded.
    private bool _isApplying;   // True while the replica is switching to the downloaded snapshot.
    private TimeSpan? _uncoveredSince;
    private bool _isAwaited;   // True while a caller waits for a snapshot that includes the local writes.
    private int _requestNumber;
    private TimeSpan _notBefore, _retryDelay;

    /// <summary>
    /// Whether a new base (the snapshot that the partial copy starts from) is being downloaded or applied. New entries cannot be applied in the meantime.
    /// </summary>
    public bool IsReplacingBase => _target is not null || _isApplying;

    /// <summary>
    /// Local writes are confirmed by downloading a snapshot that includes them, normally after a delay. This method skips the delay.
    /// Call it when a caller waits for the confirmation.
    /// </summary>
    public void Hurry() => _isAwaited = true;

    /// <summary>Records that the replica has switched to the downloaded snapshot. Returns false if no switch was pending.</summary>
    public bool OnBaseReplaced()
    {
        if (!_isApplying) return false;
        _retryDelay = default;
        // Assume that the copy is up to date. IsBehind is set again if a later entry cannot be applied to the new snapshot.
        _isApplying = context.IsBehind = false;
        return true;
    }

    /// <summary>
    /// Schedules a retry after the replica could not switch to the downloaded snapshot.
    /// That happens if the store is full, or after a concurrent local write.
    /// Returns false if <paramref name="root"/> is not the Merkle root of that snapshot.
    /// </summary>
    public bool OnDeferred(ContentHash root)
    {
        if (!_isApplying || root != _root) return false;
        _isApplying = false;
        _retryDelay = _retryDelay == default ? RetryDelayMin : Backoff.Next(_retryDelay, RetryDelayMax);
        _notBefore = context.Now + _retryDelay;
        context.ScheduleTimer(PartContext.Fetch, _notBefore);
        return true;
    }

    /// <summary>
    /// Penalizes the peers that signed a downloaded snapshot, after the replica found that snapshot invalid.
    /// Returns false if <paramref name="root"/> is not the Merkle root of the snapshot being applied.
    /// </summary>
    public bool OnRefused(ContentHash root, Reject why)
    {
        if (!_isApplying || root != _root) return false;
        _isApplying = false;
        _rejectedRoots.Add(root);
        foreach (var peer in context.Peers.Values)
        {
            if (peer.States.Remove(root)) context.Fail(peer, why, Penalties.HashMismatch);
        }
        return true;
    }

    /// <summary>Handles a signed snapshot that a peer has announced.</summary>
    public void OnClaim(PartPeer peer, SignedSnapshot claim)
    {
        // Accept only the peer's own snapshots. A forwarded snapshot would be just as valid, but the forwarding peer could not serve its data.
        if (claim.Author.KeyId != peer.KeyId || claim.Head.Object != context.Replica.Id)
        {
            context.Fail(peer, new(RejectCode.UnexpectedMessage, "a snapshot signed by another key, or of another object"), Penalties.Unexpected);
            return;
        }
        peer.SetClaim(claim);
    }

    /// <summary>Handles a peer's response to the request with the given number.</summary>
    public void OnResponse(PartPeer peer, int number, PartMessage answer)
    {
        // Ignore a late response without a penalty.
        if (!_requests.TryGetValue(number, out var request) || request.Peer != peer) return;
        _requests.Remove(number);
        switch (answer)
        {
            case PartMessage.Answer(_, var proofs) when request.Range >= 0: ApplyResponse(request, proofs); break;
            case PartMessage.Covered(_, var entries) when request.Covers is { } asked:
                peer.Failures = 0;
                // The snapshot lacks some entries that this copy already has, so wait for a later snapshot.
                if (BitOperations.PopCount(entries) < asked.Length) peer.States.Remove(_root);
                else _entriesToCheck.Remove(asked);
                break;
            // The peer declined to send only the changes to the range: they are too large, or it cannot compute them from this copy's old
            // snapshot. Request the whole range instead.
            case PartMessage.Decline when request.Previous is not null: _previousRanges.Remove(request.Range); break;
            case PartMessage.Decline: peer.States.Remove(_root); break;
            default: context.Fail(peer, new(RejectCode.UnexpectedMessage, "a response that does not match its request"), Penalties.Unexpected); break;
        }
    }

    /// <summary>Cancels the requests to a peer that has left or failed. Other peers are asked instead, for another snapshot if necessary.</summary>
    public void CancelRequests(PartPeer peer)
    {
        foreach (var (number, request) in _requests.ToArray()) if (request.Peer == peer) _requests.Remove(number);
        if (_target is not null) peer.States.Remove(_root);
    }

    /// <summary>Cancels the requests that have timed out. The timeout is shorter if another peer can be asked.</summary>
    public void CheckTimeouts()
    {
        // The retry shares its timer with the requests, so the timer may have fired for an earlier deadline.
        if (context.Now < _notBefore) context.ScheduleTimer(PartContext.Fetch, _notBefore);
        foreach (var request in _requests.Values.ToArray())
        {
            bool hasOther = context.Peers.Values.Any(peer => peer != request.Peer && peer.States.Count > 0 && context.CanRequestFrom(peer));
            if (context.Now < request.SentAt + (hasOther ? context.Settings.StallTimeout : context.Settings.RequestTimeout)) continue;
            CancelRequests(request.Peer);
            context.Fail(request.Peer, PartContext.RequestTimedOut, Penalties.Timeout);
        }
    }

    /// <summary>Starts, continues or finishes the download, sending any requests that are due.</summary>
    public void Pump()
    {
        _uncoveredSince = context.Replica.UnconfirmedWrites.Count == 0 ? null : _uncoveredSince ?? context.Now;
        _isAwaited &= _uncoveredSince is not null;
        if (_isApplying) return;
        if (_target is null && !TryBegin()) return;
        if (!context.Peers.Values.Any(IsSource))
        {
            Reset();
            if (!TryBegin()) return;
        }
        if (_entriesToCheck.Count == 0 && _downloads.TrueForAll(download => download.IsComplete) && !QueueNewWrites())
        {
            Finish();
            return;
        }
        foreach (var peer in context.Peers.Values)
        {
            if (!IsSource(peer) || !context.CanRequestFrom(peer) || _requests.Values.Any(request => request.Peer == peer)) continue;
            if (NextRequestFor(peer) is not { } next) break;
            SendRequest(next);
        }
    }

    // Returns whether the peer may be asked in the current phase of the download.
    // Any peer with the snapshot may supply ranges of items, because they come with proofs.
    // But only a trusted peer is asked whether the snapshot includes the local entries.
    // That answer has no proof, and a false answer would lose local writes.
    private bool IsSource(PartPeer peer)
    {
        if (!peer.States.Contains(_root) || context.IsBanned(peer)) return false;
        return _entriesToCheck.Count == 0 || context.Replica.Trusts(peer.Claim!);
    }

    private bool TryBegin()
    {
        if (context.Now < _notBefore) return false;
        var replica = context.Replica;
        int baseEntries = replica.Base?.Entries ?? 0;
        var best = context.Peers.Values.Where(peer => HasNextBase(peer, baseEntries)).MaxBy(peer => peer.Claim!.Head.Entries);
        if (best is null) return false;
        (_target, _root) = (best.Claim!, best.ClaimRoot);
        _wanted = replica.Wanted;
        _downloads.AddRange(_wanted.Select(range => new RangeDownload(range)));
        for (int i = 0; i < _wanted.Count && replica.Base is not null; i++)
        {
            if (_wanted[i] is not { IsKeyed: true } wanted || !StateChanges.SupportsRange(wanted.Range)) continue;
            if (replica.Held.FirstOrDefault(wanted.IsMetBy) is { Items.Count: <= ItemsMax } held) _previousRanges.Add(i, held);
        }
        if (_root != replica.Base?.Root) RequireEntries(replica.UnconfirmedWrites, replica.Base?.Tips ?? Position.Empty);
        return true;
    }

    // Entries may be written locally during the download, and switching to a snapshot without them would lose them.
    // So this method queues a check that the snapshot includes them. Returns true if any check is pending.
    private bool QueueNewWrites()
    {
        if (_root == context.Replica.Base?.Root) return false;
        RequireEntries([.. context.Replica.UnconfirmedWrites.Where(entry => !_own.Contains(entry.Hash))], Position.Empty);
        return _entriesToCheck.Count > 0;
    }

    private bool HasNextBase(PartPeer peer, int baseEntries)
    {
        if (!context.CanRequestFrom(peer) || peer.Claim is not { } claim) return false;
        if (!peer.States.Contains(peer.ClaimRoot) || _rejectedRoots.Contains(peer.ClaimRoot)) return false;
        return IsDue(claim.Head, baseEntries) && context.Replica.Trusts(claim);
    }

    private bool IsDue(StateHead head, int baseEntries)
    {
        if (head.Entries <= baseEntries) return context.Replica.HasMissingRanges && head.Entries == baseEntries;
        if (baseEntries == 0 || context.IsBehind || context.Replica.HasMissingRanges) return true;
        if (head.Entries - baseEntries >= rebaseAfter) return true;
        if (_uncoveredSince is not { } since) return false;
        return _isAwaited || context.Now - since >= context.Settings.KeepAliveEvery;
    }

    private void RequireEntries(IReadOnlyList<Entry> own, Position tips)
    {
        // Predecessors need no check, because a snapshot that includes an entry also includes its predecessors.
        var predecessors = own.SelectMany(entry => entry.Header.PrevEntryHashes).ToHashSet();
        _entriesToCheck.AddRange(own.Select(entry => entry.Hash).Concat(tips).Where(entry => !predecessors.Contains(entry)).Chunk(PartMessage.EntriesMax));
        _own.UnionWith(own.Select(entry => entry.Hash));
    }

    private SnapshotRequest? NextRequestFor(PartPeer peer)
    {
        // Download no ranges until the snapshot is known to include the local entries.
        if (_entriesToCheck.Count > 0)
        {
            var asked = _entriesToCheck.Find(entries => !_requests.Values.Any(request => request.Covers == entries));
            return asked is null ? null : new(peer, context.Now, asked, -1, null);
        }
        int range = _downloads.FindIndex(download => !download.IsComplete
            && !_requests.Values.Any(request => request.Range >= 0 && _downloads[request.Range] == download));
        return range < 0 ? null : new(peer, context.Now, null, range, _previousRanges.GetValueOrDefault(range));
    }

    private void SendRequest(SnapshotRequest request)
    {
        _requestNumber = _requestNumber == int.MaxValue ? 1 : _requestNumber + 1;
        _requests.Add(_requestNumber, request);
        context.Send(request.Peer, request switch
        {
            { Covers: { } entries } => new PartMessage.Covers(_requestNumber, _root, entries),
            { Previous: not null } =>
                new PartMessage.AskChanges(_requestNumber, _root, _wanted[request.Range].Collection, _wanted[request.Range].Range, context.Replica.Base!.Tips),
            _ => new PartMessage.Ask(_requestNumber, _root, _wanted[request.Range].Collection, _downloads[request.Range].Next),
        });
        context.ScheduleTimer(PartContext.Fetch, context.Now + context.Settings.StallTimeout);
    }

    private void ApplyResponse(SnapshotRequest request, ReadOnlyMemory<byte> proofs)
    {
        var (wanted, download) = (_wanted[request.Range], _downloads[request.Range]);
        if (request.Previous is { } before)
        {
            // Merge the changes into the local copy of the range, and verify the result.
            // If that fails, the local copy may be at fault, so the peer is not penalized.
            // The next request then asks for the whole range, because this line forgets the local copy.
            _previousRanges.Remove(request.Range);
            _buffer.Clear();
            if (!StateChanges.TryApply(proofs, before.Items, _buffer)
                || !StateAnswer.TryRead(_target!.Head, wanted.Collection, isKeyed: true, _buffer.Written.ToArray(), out var all, out _)) return;
            download.TryTake(all, out _);
            return;
        }
        if (!StateAnswer.TryRead(_target!.Head, wanted.Collection, wanted.IsKeyed, proofs, out var proven, out var why) || !download.TryTake(proven, out why))
        {
            request.Peer.States.Remove(_root);   // Stop asking this peer for the snapshot. Other peers may still supply correct data.
            context.Fail(request.Peer, why, Penalties.HashMismatch);
            return;
        }
        request.Peer.Failures = 0;
        if (_downloads.Sum(each => each.Bytes) <= PartBytesMax) return;
        var tooLarge = new Reject(RejectCode.OverLimit, $"the partial copy exceeds {PartBytesMax >> 20} MiB: choose a smaller one, or get a full copy");
        context.Emit(new SyncEffect.Issue(tooLarge));
        _rejectedRoots.Add(_root);
        Reset();
    }

    private void Finish()
    {
        var claim = _target ?? throw new UnreachableException();
        SnapshotRange[] ranges = [.. _downloads.Select(download => download.Result)];
        ContentHash[] own = [.. _own];
        Reset();
        _isApplying = true;
        context.Emit(new SyncEffect.BaseMoved(claim, ranges, own));
    }

    private void Reset()
    {
        _target = null;
        _requests.Clear();
        _own.Clear();
        _entriesToCheck.Clear();
        _downloads.Clear();
        _previousRanges.Clear();
    }

    // A pending request to a peer. If Covers is set, it asks whether the snapshot includes those entries.
    // If Previous is set, it asks for the changes to a range. Otherwise it asks for the next chunk of a range.
    private sealed record SnapshotRequest(PartPeer Peer, TimeSpan SentAt, ContentHash[]? Covers, int Range, SnapshotRange? Previous);

    private static readonly TimeSpan RetryDelayMin = TimeSpan.FromSeconds(1), RetryDelayMax = TimeSpan.FromMinutes(5);
    // A range with more items than this is downloaded in full, instead of as changes.
    // The old and the added items must fit into one proof together, so the old items may fill only half of a proof.
    private const int ItemsMax = StateLimits.ProofItemsMax / 2;

    private const long PartBytesMax = 256 << 20;
}
