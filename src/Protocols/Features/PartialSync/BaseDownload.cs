using System.Diagnostics;
using System.Numerics;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Parts;
using Hhs.Model.States;
using Hhs.Protocols.Sync;

namespace Hhs.Protocols.Parts;

/// <summary>Downloads the base of a partial copy from a trusted snapshot, and replaces the base with a newer snapshot when needed.</summary>
/// <remarks>
/// One snapshot is downloaded at a time, from all peers that have signed it, with at most one pending request per peer.
/// Every range is verified against the snapshot's Merkle root, so any of those peers may supply it.
/// If no peer has the snapshot any more, the download restarts with a newer snapshot.
/// </remarks>
/// <param name="context">The state shared by the components of the sync machine.</param>
/// <param name="rebaseAfter">The base is replaced when a snapshot has this many more entries, even if all of them could be applied to the old base.</param>
internal sealed class BaseDownload(PartContext context, int rebaseAfter)
{
    private readonly BoundedSet<ContentHash> _rejectedRoots = new(64);   // The roots of snapshots that were invalid or too large.
    private readonly Dictionary<int, SnapshotRequest> _requests = [];
    private readonly HashSet<ContentHash> _own = [];   // The local entries that the target snapshot includes, or is being checked for.
    private readonly List<ContentHash[]> _entriesToCheck = [];
    private readonly List<RangeDownload> _downloads = [];
    // The ranges that the current base already has in full, by index. Only their changes are requested.
    private readonly Dictionary<int, SnapshotRange> _previousRanges = [];
    private readonly JsonBuffer _buffer = new();
    private IReadOnlyList<WantedRange> _wanted = [];
    private StateClaim? _target;
    private ContentHash _root;   // The Merkle root of the target snapshot.
    private bool _isApplying;   // True while the replica is switching to the downloaded snapshot.
    private TimeSpan? _uncoveredSince;
    private bool _isAwaited;   // True while a caller waits for a snapshot that includes the local writes.
    private int _requestNumber;
    private TimeSpan _notBefore, _retryDelay;

    /// <summary>Whether a new base is being downloaded or applied. New entries cannot be applied in the meantime.</summary>
    public bool IsReplacingBase => _target is not null || _isApplying;

    /// <summary>Requests the next snapshot that includes the local writes without the usual delay, because a caller is waiting for it.</summary>
    public void Hurry() => _isAwaited = true;

    /// <summary>Records that the replica has switched to the downloaded snapshot. Returns false if no switch was pending.</summary>
    public bool OnBaseReplaced()
    {
        if (!_isApplying) return false;
        _retryDelay = default;
        _isApplying = context.IsBehind = false;   // Following the new base will show whether the copy is still behind.
        return true;
    }

    /// <summary>
    /// Schedules a retry, because the replica's store is full or a write happened during the switch. Returns false if this root was not the pending snapshot.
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

    /// <summary>Penalizes the peers that signed a snapshot that the replica found invalid. Returns false if this root was not the pending snapshot.</summary>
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
    public void OnClaim(PartPeer peer, StateClaim claim)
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
                // The snapshot lacks some required entries, so wait for a later one.
                if (BitOperations.PopCount(entries) < asked.Length) peer.States.Remove(_root);
                else _entriesToCheck.Remove(asked);
                break;
            // The changes are too large, or the peer cannot compute them from the old base. Request the whole range instead.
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

    // Any peer may supply ranges, because they come with proofs. The answer to whether a snapshot includes an entry has no proof,
    // and a false answer would lose local writes. So only trusted peers receive that question.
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

    // Queues a check for entries written during the download, because they would vanish if the snapshot lacked them. Returns true if checks are pending.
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
            // A failed verification causes no penalty, because the local copy of the range may be the wrong part. The whole range is requested next.
            _previousRanges.Remove(request.Range);
            _buffer.Clear();
            if (!StateChanges.TryApply(proofs, before.Items, _buffer)
                || !StateAnswer.TryRead(_target!.Head, wanted.Collection, isKeyed: true, _buffer.Written.ToArray(), out var all, out _)) return;
            download.TryTake(all, out _);
            return;
        }
        if (!StateAnswer.TryRead(_target!.Head, wanted.Collection, wanted.IsKeyed, proofs, out var proven, out var why) || !download.TryTake(proven, out why))
        {
            request.Peer.States.Remove(_root);   // Other peers may still supply the correct data.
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

    // A pending request: which entries the snapshot includes, the changes to a range, or the next chunk of a range.
    private sealed record SnapshotRequest(PartPeer Peer, TimeSpan SentAt, ContentHash[]? Covers, int Range, SnapshotRange? Previous);

    private static readonly TimeSpan RetryDelayMin = TimeSpan.FromSeconds(1), RetryDelayMax = TimeSpan.FromMinutes(5);
    // Use half of the limit, so that the old and the added items still fit into one proof.
    private const int ItemsMax = StateLimits.ProofItemsMax / 2;

    private const long PartBytesMax = 256 << 20;
}
