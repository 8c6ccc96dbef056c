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
/// <param name="moveAfter">The base is replaced when a snapshot has this many more entries, even if all of them could be applied to the old base.</param>
internal sealed class BaseDownload(PartContext context, int moveAfter)
{
    private readonly BoundedSet<ContentHash> _unfit = new(64);   // The roots of snapshots that were invalid or too large.
    private readonly Dictionary<int, Question> _questions = [];
    private readonly HashSet<ContentHash> _own = [];   // The local entries that the target snapshot includes, or is being checked for.
    private readonly List<ContentHash[]> _toCover = [];
    private readonly List<RangeDownload> _downloads = [];
    // The ranges that the current base already has in full, by index. Only their changes are requested.
    private readonly Dictionary<int, HeldRange> _before = [];
    private readonly JsonBuffer _buffer = new();
    private IReadOnlyList<WantedRange> _wanted = [];
    private StateClaim? _target;
    private ContentHash _root;   // The Merkle root of the target snapshot.
    private bool _isTaken;   // True while the replica is switching to the downloaded snapshot.
    private TimeSpan? _uncoveredSince;
    private bool _isAwaited;   // True while a caller waits for a snapshot that includes the local writes.
    private int _number;
    private TimeSpan _notBefore, _pause;

    /// <summary>Whether a new base is being downloaded or applied. New entries cannot be applied in the meantime.</summary>
    public bool IsMoving => _target is not null || _isTaken;

    /// <summary>Requests the next snapshot that includes the local writes without the usual delay, because a caller is waiting for it.</summary>
    public void Hurry() => _isAwaited = true;

    /// <summary>Records that the replica has switched to the downloaded snapshot. Returns false if no switch was pending.</summary>
    public bool Moved()
    {
        if (!_isTaken) return false;
        _pause = default;
        _isTaken = context.IsBehind = false;   // Following the new base will show whether the copy is still behind.
        return true;
    }

    /// <summary>
    /// Schedules a retry, because the replica's store is full or a write happened during the switch. Returns false if this root was not the pending snapshot.
    /// </summary>
    public bool Deferred(ContentHash root)
    {
        if (!_isTaken || root != _root) return false;
        _isTaken = false;
        _pause = _pause == default ? AgainAfterMin : Backoff.Next(_pause, AgainAfterMax);
        _notBefore = context.Now + _pause;
        context.WakeAt(PartContext.Fetch, _notBefore);
        return true;
    }

    /// <summary>Penalizes the peers that signed a snapshot that the replica found invalid. Returns false if this root was not the pending snapshot.</summary>
    public bool Refused(ContentHash root, Reject why)
    {
        if (!_isTaken || root != _root) return false;
        _isTaken = false;
        _unfit.Add(root);
        foreach (var peer in context.Peers.Values)
        {
            if (peer.States.Remove(root)) context.Fail(peer, why, Penalties.HashMismatch);
        }
        return true;
    }

    /// <summary>Handles a signed snapshot that a peer has announced.</summary>
    public void Claimed(PartPeer peer, StateClaim claim)
    {
        // Accept only the peer's own snapshots. A forwarded snapshot would be just as valid, but the forwarding peer could not serve its data.
        if (claim.Author.KeyId != peer.KeyId || claim.Head.Object != context.Replica.Id)
        {
            context.Fail(peer, new(RejectCode.UnexpectedMessage, "a snapshot signed by another key, or of another object"), Penalties.Unexpected);
            return;
        }
        peer.Claims(claim);
    }

    /// <summary>Handles a peer's response to the request with the given number.</summary>
    public void Answered(PartPeer peer, int number, PartMessage answer)
    {
        // Ignore a late response without a penalty.
        if (!_questions.TryGetValue(number, out var question) || question.Peer != peer) return;
        _questions.Remove(number);
        switch (answer)
        {
            case PartMessage.Answer(_, var proofs) when question.Range >= 0: Take(question, proofs); break;
            case PartMessage.Covered(_, var entries) when question.Covers is { } asked:
                peer.Failures = 0;
                // The snapshot lacks some required entries, so wait for a later one.
                if (BitOperations.PopCount(entries) < asked.Length) peer.States.Remove(_root);
                else _toCover.Remove(asked);
                break;
            // The changes are too large, or the peer cannot compute them from the old base. Request the whole range instead.
            case PartMessage.Decline when question.Before is not null: _before.Remove(question.Range); break;
            case PartMessage.Decline: peer.States.Remove(_root); break;
            default: context.Fail(peer, new(RejectCode.UnexpectedMessage, "a response that does not match its request"), Penalties.Unexpected); break;
        }
    }

    /// <summary>Cancels the requests to a peer that has left or failed. Other peers are asked instead, for another snapshot if necessary.</summary>
    public void Left(PartPeer peer)
    {
        foreach (var (number, question) in _questions.ToArray()) if (question.Peer == peer) _questions.Remove(number);
        if (_target is not null) peer.States.Remove(_root);
    }

    /// <summary>Cancels the requests that have timed out. The timeout is shorter if another peer can be asked.</summary>
    public void TimePassed()
    {
        foreach (var question in _questions.Values.ToArray())
        {
            bool hasOther = context.Peers.Values.Any(peer => peer != question.Peer && peer.States.Count > 0 && context.IsAskable(peer));
            if (context.Now < question.SentAt + (hasOther ? context.Settings.StallTimeout : context.Settings.RequestTimeout)) continue;
            Left(question.Peer);
            context.Fail(question.Peer, PartContext.Silence, Penalties.Silent);
        }
    }

    /// <summary>Starts, continues or finishes the download, sending any requests that are due.</summary>
    public void Pump()
    {
        _uncoveredSince = context.Replica.OwnUncovered.Count == 0 ? null : _uncoveredSince ?? context.Now;
        _isAwaited &= _uncoveredSince is not null;
        if (_isTaken) return;
        if (_target is null && !TryBegin()) return;
        if (!context.Peers.Values.Any(IsSource))
        {
            GiveUp();
            if (!TryBegin()) return;
        }
        if (_toCover.Count == 0 && _downloads.TrueForAll(download => download.IsWhole) && !HasWrittenMore())
        {
            Finish();
            return;
        }
        foreach (var peer in context.Peers.Values)
        {
            if (!IsSource(peer) || !context.IsAskable(peer) || _questions.Values.Any(question => question.Peer == peer)) continue;
            if (NextFor(peer) is not { } next) break;
            Ask(next);
        }
    }

    // Any peer may supply ranges, because they come with proofs. The answer to whether a snapshot includes an entry has no proof,
    // and a false answer would lose local writes. So only trusted peers receive that question.
    private bool IsSource(PartPeer peer)
    {
        if (!peer.States.Contains(_root) || context.IsShunned(peer)) return false;
        return _toCover.Count == 0 || context.Replica.Believes(peer.Claim!);
    }

    private bool TryBegin()
    {
        if (context.Now < _notBefore) return false;
        var replica = context.Replica;
        int has = replica.Base?.Entries ?? 0;
        var best = context.Peers.Values.Where(peer => HasNextBase(peer, has)).MaxBy(peer => peer.Claim!.Head.Entries);
        if (best is null) return false;
        (_target, _root) = (best.Claim!, best.ClaimRoot);
        _wanted = replica.Wanted;
        _downloads.AddRange(_wanted.Select(range => new RangeDownload(range)));
        for (int i = 0; i < _wanted.Count && replica.Base is not null; i++)
        {
            if (_wanted[i] is not { IsKeyed: true } wanted || !StateChanges.IsFor(wanted.Range)) continue;
            if (replica.Held.FirstOrDefault(wanted.IsMetBy) is { Items.Count: <= ItemsMax } held) _before.Add(i, held);
        }
        if (_root != replica.Base?.Root) MustHave(replica.OwnUncovered, replica.Base?.Tips ?? Position.Empty);
        return true;
    }

    // Queues a check for entries written during the download, because they would vanish if the snapshot lacked them. Returns true if checks are pending.
    private bool HasWrittenMore()
    {
        if (_root == context.Replica.Base?.Root) return false;
        MustHave([.. context.Replica.OwnUncovered.Where(entry => !_own.Contains(entry.Hash))], Position.Empty);
        return _toCover.Count > 0;
    }

    private bool HasNextBase(PartPeer peer, int has)
    {
        if (!context.IsAskable(peer) || peer.Claim is not { } claim) return false;
        if (!peer.States.Contains(peer.ClaimRoot) || _unfit.Contains(peer.ClaimRoot)) return false;
        return IsDue(claim.Head, has) && context.Replica.Believes(claim);
    }

    private bool IsDue(StateHead head, int has)
    {
        if (head.Entries <= has) return context.Replica.IsLacking && head.Entries == has;
        if (has == 0 || context.IsBehind || context.Replica.IsLacking) return true;
        if (head.Entries - has >= moveAfter) return true;
        if (_uncoveredSince is not { } since) return false;
        return _isAwaited || context.Now - since >= context.Settings.KeepAliveEvery;
    }

    private void MustHave(IReadOnlyList<Entry> own, Position tips)
    {
        // Predecessors need no check, because a snapshot that includes an entry also includes its predecessors.
        var below = own.SelectMany(entry => entry.Header.PrevEntryHashes).ToHashSet();
        _toCover.AddRange(own.Select(entry => entry.Hash).Concat(tips).Where(entry => !below.Contains(entry)).Chunk(PartMessage.EntriesMax));
        _own.UnionWith(own.Select(entry => entry.Hash));
    }

    private Question? NextFor(PartPeer peer)
    {
        // Download no ranges until the snapshot is known to include the local entries.
        if (_toCover.Count > 0)
        {
            var asked = _toCover.Find(entries => !_questions.Values.Any(question => question.Covers == entries));
            return asked is null ? null : new(peer, context.Now, asked, -1, null);
        }
        int range = _downloads.FindIndex(download => !download.IsWhole
            && !_questions.Values.Any(question => question.Range >= 0 && _downloads[question.Range] == download));
        return range < 0 ? null : new(peer, context.Now, null, range, _before.GetValueOrDefault(range));
    }

    private void Ask(Question question)
    {
        _number = _number == int.MaxValue ? 1 : _number + 1;
        _questions.Add(_number, question);
        context.Send(question.Peer, question switch
        {
            { Covers: { } entries } => new PartMessage.Covers(_number, _root, entries),
            { Before: not null } =>
                new PartMessage.AskChanges(_number, _root, _wanted[question.Range].Collection, _wanted[question.Range].Range, context.Replica.Base!.Tips),
            _ => new PartMessage.Ask(_number, _root, _wanted[question.Range].Collection, _downloads[question.Range].Next),
        });
        context.WakeAt(PartContext.Fetch, context.Now + context.Settings.StallTimeout);
    }

    private void Take(Question question, ReadOnlyMemory<byte> proofs)
    {
        var (wanted, download) = (_wanted[question.Range], _downloads[question.Range]);
        if (question.Before is { } before)
        {
            // A failed verification causes no penalty, because the local copy of the range may be the wrong part. The whole range is requested next.
            _before.Remove(question.Range);
            _buffer.Clear();
            if (!StateChanges.TryApply(proofs, before.Items, _buffer)
                || !StateAnswer.TryRead(_target!.Head, wanted.Collection, isKeyed: true, _buffer.Written.ToArray(), out var all, out _)) return;
            download.TryTake(all, out _);
            return;
        }
        if (!StateAnswer.TryRead(_target!.Head, wanted.Collection, wanted.IsKeyed, proofs, out var shown, out var why) || !download.TryTake(shown, out why))
        {
            question.Peer.States.Remove(_root);   // Other peers may still supply the correct data.
            context.Fail(question.Peer, why, Penalties.HashMismatch);
            return;
        }
        question.Peer.Failures = 0;
        if (_downloads.Sum(each => each.Bytes) <= PartBytesMax) return;
        var tooLarge = new Reject(RejectCode.OverLimit, $"the partial copy exceeds {PartBytesMax >> 20} MiB: choose a smaller one, or get a full copy");
        context.Do(new SyncEffect.Issue(tooLarge));
        _unfit.Add(_root);
        GiveUp();
    }

    private void Finish()
    {
        var claim = _target ?? throw new UnreachableException();
        HeldRange[] ranges = [.. _downloads.Select(download => download.Result)];
        ContentHash[] own = [.. _own];
        GiveUp();
        _isTaken = true;
        context.Do(new SyncEffect.BaseMoved(claim, ranges, own));
    }

    private void GiveUp()
    {
        _target = null;
        _questions.Clear();
        _own.Clear();
        _toCover.Clear();
        _downloads.Clear();
        _before.Clear();
    }

    // A pending request: which entries the snapshot includes, the changes to a range, or the next chunk of a range.
    private sealed record Question(PartPeer Peer, TimeSpan SentAt, ContentHash[]? Covers, int Range, HeldRange? Before);

    private static readonly TimeSpan AgainAfterMin = TimeSpan.FromSeconds(1), AgainAfterMax = TimeSpan.FromMinutes(5);
    // Use half of the limit, so that the old and the added items still fit into one proof.
    private const int ItemsMax = StateLimits.ProofItemsMax / 2;

    private const long PartBytesMax = 256 << 20;
}
