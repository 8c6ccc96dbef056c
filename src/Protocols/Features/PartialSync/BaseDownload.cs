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

/// <summary>Download of a part's base from a state that is believed, and of a later one when it is needed.</summary>
/// <remarks>
/// One state at a time, of all peers that have claimed it, one question at a time each. What they show leads to the state's root or is refused,
/// so it does not matter who of them answers. A state is left for a newer one when nobody keeps it any more.
/// </remarks>
/// <param name="context">What the machine shares.</param>
/// <param name="moveAfter">A base is left when so many entries stand on it, even if all of them could be followed.</param>
internal sealed class BaseDownload(PartContext context, int moveAfter)
{
    private readonly BoundedSet<ContentHash> _unfit = new(64);   // states that nothing can be made of
    private readonly Dictionary<int, Question> _questions = [];
    private readonly HashSet<ContentHash> _own = [];   // entries of ours that the target has, or is being asked about
    private readonly List<ContentHash[]> _toCover = [];
    private readonly List<RangeDownload> _downloads = [];
    private readonly Dictionary<int, HeldRange> _before = [];   // of ranges that the base has whole: what has changed is enough
    private readonly JsonBuffer _buffer = new();
    private IReadOnlyList<WantedRange> _wanted = [];
    private StateClaim? _target;
    private ContentHash _root;   // the target's
    private bool _isTaken;   // the replica has been told to stand on it
    private TimeSpan? _uncoveredSince;
    private bool _isAwaited;   // that what is ours is covered
    private int _number;
    private TimeSpan _notBefore, _pause;

    /// <summary>Whether a base is being taken: until it is there nothing can be followed.</summary>
    public bool IsMoving => _target is not null || _isTaken;

    /// <summary>Somebody waits for a state that has what was written here: the next one that has it is taken, and not only after a while.</summary>
    public void Hurry() => _isAwaited = true;

    /// <summary>The replica stands on what it was told to; false if that was nothing.</summary>
    public bool Moved()
    {
        if (!_isTaken) return false;
        _pause = default;
        _isTaken = context.IsBehind = false;   // what is beyond this base, too, shows when it is followed
        return true;
    }

    /// <summary>The replica cannot stand on the state for now: its store is full, or something was written meanwhile. False if it was another one.</summary>
    public bool Deferred(ContentHash root)
    {
        if (!_isTaken || root != _root) return false;
        _isTaken = false;
        _pause = _pause == default ? AgainAfterMin : Backoff.Next(_pause, AgainAfterMax);
        _notBefore = context.Now + _pause;
        context.WakeAt(PartContext.Fetch, _notBefore);
        return true;
    }

    /// <summary>The state that the replica was told to stand on is none of the object; false if it was another. Whoever claimed it is to blame.</summary>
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

    /// <summary>A peer claims a state.</summary>
    public void Claimed(PartPeer peer, StateClaim claim)
    {
        // Others' claims are worth as much, but who passes them on cannot show them.
        if (claim.Author.KeyId != peer.KeyId || claim.Head.Object != context.Replica.Id)
        {
            context.Fail(peer, new(RejectCode.UnexpectedMessage, "a claim of somebody else, or about something else"), Penalties.Unexpected);
            return;
        }
        peer.Claims(claim);
    }

    /// <summary>A peer answers a question.</summary>
    public void Answered(PartPeer peer, int number, PartMessage answer)
    {
        // One that comes too late is no fault.
        if (!_questions.TryGetValue(number, out var question) || question.Peer != peer) return;
        _questions.Remove(number);
        switch (answer)
        {
            case PartMessage.Answer(_, var proofs) when question.Range >= 0: Take(question, proofs); break;
            case PartMessage.Covered(_, var entries) when question.Covers is { } asked:
                peer.Failures = 0;
                if (BitOperations.PopCount(entries) < asked.Length) peer.States.Remove(_root);   // a later one will have them
                else _toCover.Remove(asked);
                break;
            // It is too much, or the base is forgotten: all is asked for.
            case PartMessage.Decline when question.Before is not null: _before.Remove(question.Range); break;
            case PartMessage.Decline: peer.States.Remove(_root); break;
            default: context.Fail(peer, new(RejectCode.UnexpectedMessage, "an answer to another question"), Penalties.Unexpected); break;
        }
    }

    /// <summary>A peer is gone, or has said what cannot be read: others are asked, for another state if need be.</summary>
    public void Left(PartPeer peer)
    {
        foreach (var (number, question) in _questions.ToArray()) if (question.Peer == peer) _questions.Remove(number);
        if (_target is not null) peer.States.Remove(_root);
    }

    /// <summary>Gives up questions that nobody has answered in time: sooner if somebody else can be asked.</summary>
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

    /// <summary>Asks what is to be asked.</summary>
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

    // Anybody can show a state. What it has in its history is not proven, and what is written here would be lost by a lie: only who is believed is asked that.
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

    // What is written while the part is being taken must be in the state as well, or it would vanish.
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
        var below = own.SelectMany(entry => entry.Header.PrevEntryHashes).ToHashSet();   // whoever has an entry has these
        _toCover.AddRange(own.Select(entry => entry.Hash).Concat(tips).Where(entry => !below.Contains(entry)).Chunk(PartMessage.EntriesMax));
        _own.UnionWith(own.Select(entry => entry.Hash));
    }

    private Question? NextFor(PartPeer peer)
    {
        // Nothing is taken from a state before it is known to have what is ours.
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
            // If it does not come to the state's root, what is here may be wrong as well: that is nobody's fault yet.
            _before.Remove(question.Range);
            _buffer.Clear();
            if (!StateChanges.TryApply(proofs, before.Items, _buffer)
                || !StateAnswer.TryRead(_target!.Head, wanted.Collection, isKeyed: true, _buffer.Written.ToArray(), out var all, out _)) return;
            download.TryTake(all, out _);
            return;
        }
        if (!StateAnswer.TryRead(_target!.Head, wanted.Collection, wanted.IsKeyed, proofs, out var shown, out var why) || !download.TryTake(shown, out why))
        {
            question.Peer.States.Remove(_root);   // others may have it as it is
            context.Fail(question.Peer, why, Penalties.HashMismatch);
            return;
        }
        question.Peer.Failures = 0;
        if (_downloads.Sum(each => each.Bytes) <= PartBytesMax) return;
        var tooLarge = new Reject(RejectCode.OverLimit, $"the part has more than {PartBytesMax >> 20} MiB: choose a smaller one, or get a full copy");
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

    // What a peer is asked: which entries a state has, what has changed of a range, or the next piece of it.
    private sealed record Question(PartPeer Peer, TimeSpan SentAt, ContentHash[]? Covers, int Range, HeldRange? Before);

    private static readonly TimeSpan AgainAfterMin = TimeSpan.FromSeconds(1), AgainAfterMax = TimeSpan.FromMinutes(5);
    private const int ItemsMax = StateLimits.ProofItemsMax / 2;   // with what has been added they are still to fit into one proof

    private const long PartBytesMax = 256 << 20;
}
