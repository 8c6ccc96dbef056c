using System.Diagnostics.CodeAnalysis;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.States;
using Hhs.Model.Types;

namespace Hhs.Protocols.Parts;

/// <summary>Server of an object's states: claims what the object comes to, and proves the ranges that peers ask for.</summary>
/// <remarks>
/// States are made only while somebody follows, each from the one before. It runs where the object does, since it reads its views. Source:
/// docs/protocol/states.md#claims.
/// </remarks>
/// <param name="key">Who claims: the key that peers know this node by.</param>
internal sealed class PartServer(SecretKey key)
{
    private readonly HashSet<PeerId> _followers = [];
    private readonly List<(ContentHash Root, ObjectState State)> _states = [];   // the last used last
    private ObjectState? _newest;
    private readonly JsonBuffer _buffer = new();
    private PartMessage.Claim? _claim;
    private TimeSpan? _grewFirst;   // since the newest state
    private TimeSpan _grewLast;
    private TimeSpan _restsUntil, _took;
    private StateMaker? _making;

    /// <summary>How many peers are told of each new claim.</summary>
    public int Followers => _followers.Count;

    /// <summary>When <see cref="TimePassed"/> is to be called; null if that is not needed.</summary>
    public TimeSpan? NextAt
    {
        get
        {
            if (_followers.Count == 0) return null;
            if (_making is not null) return TimeSpan.Zero;
            if (_grewFirst is not { } first) return null;
            var due = _grewLast + QuietFor < first + LatestAfter ? _grewLast + QuietFor : first + LatestAfter;
            return due > _restsUntil ? due : _restsUntil;
        }
    }

    /// <summary>A peer has asked something; what is to be told to whom.</summary>
    /// <param name="of">The object.</param>
    /// <param name="durable">What of it may be shown.</param>
    /// <param name="peer">Who asks.</param>
    /// <param name="message">What it asks.</param>
    /// <param name="now">The time, as in every other call.</param>
    public IReadOnlyList<(PeerId To, PartMessage Message)> Asked(ReplicatedObject of, DagVersion durable, PeerId peer, PartMessage message, TimeSpan now)
    {
        switch (message)
        {
            case PartMessage.Ask ask: return [(peer, Answer(of, ask))];
            case PartMessage.AskChanges ask: return [(peer, Answer(of, ask))];
            case PartMessage.Covers covers: return [(peer, Answer(of.Scope.Log, covers))];
            case PartMessage.Follow:
                // While others follow, what is missing is about to be claimed for all of them.
                bool isCurrent = _followers.Count > 0 || IsClaimed(of, durable);
                _followers.Add(peer);
                if (isCurrent) return _claim is null ? [] : [(peer, _claim)];
                // Due at once, but for the rest: whoever comes and goes again and again must not have a state made each time.
                if (_making is null) _grewFirst = now - LatestAfter;
                return [];
            case PartMessage.Stands { Tips.Count: 0 }:
                Left(peer);
                return [];
            default: return [];
        }
    }

    /// <summary>The object has grown.</summary>
    public void Grew(TimeSpan now)
    {
        _grewFirst ??= now;
        _grewLast = now;
    }

    /// <summary>A peer is gone.</summary>
    public void Left(PeerId peer)
    {
        _followers.Remove(peer);   // what is being made stays: the next one who follows would have it begun anew
    }

    /// <summary>Makes the new claim that is due, if one is, or goes on with it; what is to be told to whom.</summary>
    public IReadOnlyList<(PeerId To, PartMessage Message)> TimePassed(ReplicatedObject of, DagVersion durable, TimeSpan now)
    {
        if (NextAt is not { } at || now < at) return [];
        return Renew(of, durable, now) ? ToAll(_claim) : [];
    }

    /// <summary>Time that the last call took.</summary>
    /// <remarks>A claim waits for ten times what the one before took, so that followers slow the object down by a tenth at most.</remarks>
    public void Took(TimeSpan time, TimeSpan now)
    {
        _took += time;
        if (_making is not null) return;
        if (now + (_took * 10) is var until && until > _restsUntil) _restsUntil = until;
        _took = TimeSpan.Zero;
    }

    private IReadOnlyList<(PeerId To, PartMessage Message)> ToAll(PartMessage.Claim claim) =>
        [.. _followers.Order().Select(peer => (peer, (PartMessage)claim))];

    // True if there is something new to tell.
    [MemberNotNullWhen(true, nameof(_claim))]
    private bool Renew(ReplicatedObject of, DagVersion durable, TimeSpan now)
    {
        if (_making is null)
        {
            _grewFirst = null;
            // Whoever does not know the type has nothing to claim: it would say that the object is empty.
            if (!of.TellsState || durable.Tips.Length == 0 || IsClaimed(of, durable)) return false;
            _making = new(of, durable, _newest);
        }
        try
        {
            if (!_making.GoOn(ItemsAtATime)) return false;
        }
        catch (MissingDependencyException)
        {
            _making = null;
            Grew(now + LatestAfter);   // another object is not here yet
            return false;
        }
        var state = _making.State!;
        _making = null;
        _newest = state;
        // Released nodes could not read it.
        if (state.Head.Tips.Count > Limits.PrevEntryHashesMax) return false;
        _states.Add((state.Head.Root, state));
        if (_states.Count > StatesMax) _states.RemoveAt(0);
        _claim = new(StateClaim.Make(state.Head, key));
        return true;
    }

    private bool IsClaimed(ReplicatedObject of, DagVersion durable) => _claim?.Said.Head.Tips.Equals(of.Scope.Log.PositionOf(durable)) == true;

    private PartMessage Answer(ReplicatedObject of, PartMessage.Ask ask)
    {
        if (Find(ask.State) is not { } state) return new PartMessage.Decline(ask.Number, DeclineReason.NotKept);
        _buffer.Clear();
        try
        {
            StateAnswer.Write(of, state, ask.Collection, ask.Range, AnswerBytes, _buffer);
        }
        catch (MissingDependencyException)
        {
            return new PartMessage.Decline(ask.Number, DeclineReason.NotKept);
        }
        if (_buffer.Length > PartMessage.ProofBytesMax) return new PartMessage.Decline(ask.Number, DeclineReason.TooLong);
        return new PartMessage.Answer(ask.Number, _buffer.Written.ToArray());
    }

    private PartMessage Answer(ReplicatedObject of, PartMessage.AskChanges ask)
    {
        var log = of.Scope.Log;
        if (Find(ask.State) is not { } state || !log.TryVersion(ask.Since, out var since) || !log.Includes(state.Version, since))
            return new PartMessage.Decline(ask.Number, DeclineReason.NotKept);
        _buffer.Clear();
        try
        {
            bool isLittle = StateChanges.TryWrite(of, state, ask.Collection, ask.Range, since, AnswerBytes, _buffer);
            return isLittle ? new PartMessage.Answer(ask.Number, _buffer.Written.ToArray()) : new PartMessage.Decline(ask.Number, DeclineReason.TooLong);
        }
        catch (MissingDependencyException)
        {
            return new PartMessage.Decline(ask.Number, DeclineReason.NotKept);
        }
    }

    private PartMessage Answer(DagLog log, PartMessage.Covers covers)
    {
        if (Find(covers.State) is not { } state) return new PartMessage.Decline(covers.Number, DeclineReason.NotKept);
        ulong covered = 0;
        for (int i = 0; i < covers.Entries.Count; i++)
        {
            if (log.TryIndex(covers.Entries[i], out int entry) && log.Includes(state.Version, entry)) covered |= 1UL << i;
        }
        return new PartMessage.Covered(covers.Number, covered);
    }

    private ObjectState? Find(ContentHash root)
    {
        int at = _states.FindIndex(kept => kept.Root == root);
        if (at < 0) return null;
        var found = _states[at];
        _states.RemoveAt(at);
        _states.Add(found);
        return found.State;
    }

    private const int AnswerBytes = 128 << 10;   // the asker goes on from there
    private const int ItemsAtATime = 8_192;   // what else is said to the object waits so long
    private const int StatesMax = 4;   // those that somebody is taking a part of are used again and again, and stay

    private static readonly TimeSpan QuietFor = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LatestAfter = TimeSpan.FromSeconds(2);
}
