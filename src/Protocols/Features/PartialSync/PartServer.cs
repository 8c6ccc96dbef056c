using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>Server side of partial sync. It builds and signs snapshots of an object, and answers range requests with proofs.</summary>
/// <remarks>
/// Snapshots are built only while a peer is subscribed, each incrementally from the previous one.
/// This class must run on the object's thread, because it reads the object's views. Source: docs/protocol/states.md#claims.
/// </remarks>
/// <param name="key">The key that signs the snapshots. It must be the key by which peers know this node.</param>
internal sealed class PartServer(SecretKey key)
{
    private readonly HashSet<PeerId> _followers = [];
    private readonly List<(ContentHash Root, ObjectState State)> _states = [];   // The cached snapshots, with the most recently used at the end.
    private ObjectState? _newest;
    private readonly JsonBuffer _buffer = new();
    private PartMessage.Claim? _claim;
    private TimeSpan? _firstChangeAt;   // The time of the first change since the latest snapshot, or null if there was none.
    private TimeSpan _lastChangeAt;
    private TimeSpan _cooldownUntil, _elapsed;
    private SnapshotBuilder? _builder;
    private bool _hasFinishedFirst;   // True from the last step of the first snapshot until that step's duration is recorded.

    /// <summary>The number of peers that have subscribed to new snapshots.</summary>
    public int Followers => _followers.Count;

    /// <summary>The time at which to call <see cref="BuildIfDue"/>, or null if no call is needed.</summary>
    public TimeSpan? NextAt
    {
        get
        {
            if (_followers.Count == 0) return null;
            if (_builder is not null) return TimeSpan.Zero;
            if (_firstChangeAt is not { } first) return null;
            var due = _lastChangeAt + DebounceDelay < first + MaxDelay ? _lastChangeAt + DebounceDelay : first + MaxDelay;
            return due > _cooldownUntil ? due : _cooldownUntil;
        }
    }

    /// <summary>Handles a peer's request, and returns the messages to send with their recipients.</summary>
    /// <param name="obj">The object.</param>
    /// <param name="durable">The durably stored version of the object. Only this version may be served.</param>
    /// <param name="peer">The requesting peer.</param>
    /// <param name="message">The request.</param>
    /// <param name="now">The current time, on the same clock as in the other calls.</param>
    public IReadOnlyList<(PeerId To, PartMessage Message)> HandleRequest(ReplicatedObject obj, DagVersion durable,
        PeerId peer, PartMessage message, TimeSpan now)
    {
        switch (message)
        {
            case PartMessage.Ask ask: return [(peer, Answer(obj, ask))];
            case PartMessage.AskChanges ask: return [(peer, Answer(obj, ask))];
            case PartMessage.Covers covers: return [(peer, Answer(obj.Scope.Log, covers))];
            case PartMessage.Follow:
                // True if there is no need to schedule a snapshot. Either the latest snapshot is up to date, or another peer is subscribed.
                // In the second case, each change has already scheduled a snapshot.
                bool isCurrent = _followers.Count > 0 || IsClaimed(obj, durable);
                _followers.Add(peer);
                if (isCurrent) return _claim is null ? [] : [(peer, _claim)];
                // Make a snapshot due at once, by pretending that the object changed long ago.
                // The minimum pause between snapshots still applies. So a peer cannot force snapshots by reconnecting again and again.
                if (_builder is null) _firstChangeAt = now - MaxDelay;
                return [];
            case PartMessage.Stands { Tips.Count: 0 }:
                Unsubscribe(peer);
                return [];
            default: return [];
        }
    }

    /// <summary>Records that the object has new entries, which makes a new snapshot due.</summary>
    public void OnChanged(TimeSpan now)
    {
        _firstChangeAt ??= now;
        _lastChangeAt = now;
    }

    /// <summary>Unsubscribes a peer.</summary>
    public void Unsubscribe(PeerId peer)
    {
        _followers.Remove(peer);   // Keep any unfinished snapshot, so that the next subscriber does not restart the work.
    }

    /// <summary>
    /// Starts or continues building a snapshot if one is due. Returns the messages that announce a finished snapshot, with their recipients.
    /// </summary>
    public IReadOnlyList<(PeerId To, PartMessage Message)> BuildIfDue(ReplicatedObject obj, DagVersion durable, TimeSpan now)
    {
        if (NextAt is not { } at || now < at) return [];
        return TryBuildClaim(obj, durable, now) ? ToAll(_claim) : [];
    }

    /// <summary>Records how long the last call to this class took, in order to limit the rate of snapshots.</summary>
    /// <remarks>
    /// The next snapshot waits ten times as long as the previous one took to build. So snapshots use at most a tenth of the time of the object's thread.
    /// The first snapshot causes no pause. It reads the whole object, which happens only once, while the next one reads just the changes.
    /// </remarks>
    public void RecordDuration(TimeSpan time, TimeSpan now)
    {
        _elapsed += time;
        if (_builder is not null) return;
        if (!_hasFinishedFirst && now + (_elapsed * 10) is var until && until > _cooldownUntil) _cooldownUntil = until;
        (_elapsed, _hasFinishedFirst) = (TimeSpan.Zero, false);
    }

    private IReadOnlyList<(PeerId To, PartMessage Message)> ToAll(PartMessage.Claim claim) =>
        [.. _followers.Order().Select(peer => (peer, (PartMessage)claim))];

    // Does one step of building a snapshot. Returns true if a new signed snapshot is ready.
    [MemberNotNullWhen(true, nameof(_claim))]
    private bool TryBuildClaim(ReplicatedObject obj, DagVersion durable, TimeSpan now)
    {
        if (_builder is null)
        {
            _firstChangeAt = null;
            // A node that does not know the object's type must sign no snapshot, because the snapshot would show the object as empty.
            if (!obj.SupportsSnapshots || durable.Tips.Length == 0 || IsClaimed(obj, durable)) return false;
            _builder = new(obj, durable, _newest);
        }
        try
        {
            if (!_builder.Advance(BatchItems)) return false;
        }
        catch (MissingDependencyException)
        {
            _builder = null;
            OnChanged(now + MaxDelay);   // An object that this one depends on has not arrived, so retry later.
            return false;
        }
        var state = _builder.State!;
        _builder = null;
        _hasFinishedFirst = _newest is null;
        _newest = state;
        // A published snapshot has at most as many heads as one write can name.
        if (state.Head.Tips.Count > Limits.PrevEntryHashesMax) return false;
        _states.Add((state.Head.Root, state));
        if (_states.Count > StatesMax) _states.RemoveAt(0);
        _claim = new(SignedSnapshot.Make(state.Head, key));
        return true;
    }

    private bool IsClaimed(ReplicatedObject obj, DagVersion durable) => _claim?.Snapshot.Head.Tips.Equals(obj.Scope.Log.PositionOf(durable)) == true;

    private PartMessage Answer(ReplicatedObject obj, PartMessage.Ask ask)
    {
        if (Find(ask.State) is not { } state) return new PartMessage.Decline(ask.Number, DeclineReason.NotKept);
        _buffer.Clear();
        try
        {
            StateAnswer.Write(obj, state, ask.Collection, ask.Range, AnswerBytes, _buffer);
        }
        catch (MissingDependencyException)
        {
            return new PartMessage.Decline(ask.Number, DeclineReason.NotKept);
        }
        if (_buffer.Length > PartMessage.ProofBytesMax) return new PartMessage.Decline(ask.Number, DeclineReason.TooLong);
        return new PartMessage.Answer(ask.Number, _buffer.Written.ToArray());
    }

    private PartMessage Answer(ReplicatedObject obj, PartMessage.AskChanges ask)
    {
        var log = obj.Scope.Log;
        if (Find(ask.State) is not { } state || !log.TryVersion(ask.Since, out var since) || !log.Includes(state.Version, since))
            return new PartMessage.Decline(ask.Number, DeclineReason.NotKept);
        _buffer.Clear();
        try
        {
            bool fits = StateChanges.TryWrite(obj, state, ask.Collection, ask.Range, since, AnswerBytes, _buffer);
            return fits ? new PartMessage.Answer(ask.Number, _buffer.Written.ToArray()) : new PartMessage.Decline(ask.Number, DeclineReason.TooLong);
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
        int at = _states.FindIndex(cached => cached.Root == root);
        if (at < 0) return null;
        var found = _states[at];
        _states.RemoveAt(at);
        _states.Add(found);
        return found.State;
    }

    // The target size of one response. The requester fetches the rest of a larger range with further requests.
    private const int AnswerBytes = 128 << 10;
    // The items processed in one step of building a snapshot. The object handles no other message during a step.
    private const int BatchItems = 8_192;
    // The number of cached snapshots. The least recently used is evicted, so a snapshot that is being downloaded stays cached.
    private const int StatesMax = 4;

    private static readonly TimeSpan DebounceDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(2);
}
