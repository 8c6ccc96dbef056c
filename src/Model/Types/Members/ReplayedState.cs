using Hhs.Model.Types.Conditions;
using Hhs.Model.Types.Members;

namespace Hhs.Model;

/// <summary>
/// The state of an object inside a space, for any data type. It holds the object's operations in their agreed order.
/// Reading the state replays them into a temporary log.
/// </summary>
/// <remarks>
/// <para>A transaction's operation is replayed on top of all earlier operations.
/// Any other operation keeps the history that it had in the space.</para>
/// <para>The states of one object share the temporary log.
/// If a state only adds operations to the state that was read last, only those are replayed. Otherwise the replay starts from the beginning.</para>
/// <para>Appending to an append-only log needs no replay, so its cost does not depend on the number of records.</para>
/// </remarks>
internal sealed class ReplayedState : MemberState
{
    private readonly ReplayedState? _previous;
    private readonly MemberOperation _lastOperation;
    private readonly ReplayCache _replays;
    private readonly int _count;   // The number of operations.

    private ReplayedState(ReplayedState? before, in MemberOperation last, ReplayCache replays)
    {
        (_previous, _lastOperation, _replays) = (before, last, replays);
        _count = before is null ? 0 : before._count + 1;
        IsSequential = before is null || (before.IsSequential && last.IsBelow is null);
    }

    internal static ReplayedState Initial(IReplicatedType type, Literal.Map create, ContentHash id, TypeRegistry types, string? author = null) =>
        new(null, default, new(() => new MemberReplay(type, create, id, types, author), type.TypeId == LogTypeId));

    /// <summary>True if all operations come from transactions, so that each follows the previous one.</summary>
    internal bool IsSequential { get; }

    /// <summary>True if the object is an append-only log.</summary>
    internal bool IsLog => _replays.IsLog;

    /// <summary>Returns the operations in order. Any thread may call it.</summary>
    internal MemberOperation[] Operations()
    {
        var operations = new MemberOperation[_count];
        for (var state = this; state._previous is not null; state = state._previous) operations[state._count - 1] = state._lastOperation;
        return operations;
    }

    /// <summary>Replays the operations into an object that no state shares. Any thread may call it if <see cref="IsSequential"/> is true.</summary>
    internal ReplicatedObject ReplaySeparately()
    {
        var replay = _replays.Create();
        foreach (var operation in Operations()) replay.Append(operation);
        return replay.Object;
    }

    /// <summary>
    /// The object that results from replaying the operations. Read it at <see cref="Version"/>.
    /// States share this instance, so it is valid only until another state of the same object is read.
    /// </summary>
    public ReplicatedObject Object => Replay().Object;

    /// <summary>The version of <see cref="Object"/> that corresponds to this state.</summary>
    public DagVersion Version => Replay().Object.Scope.Log.FrontierVersion;

    /// <inheritdoc/>
    public override IReadOnlyList<Conflict> Conflicts => Object is IConflictView view ? view.Conflicts(Version, Version) : [];

    // Turn off change tracking in the snapshot collections.
    // It works with versions of the temporary replay log, and those do not correspond to the versions of the space.
    internal override IEnumerable<StateCollection> Collections =>
        Object.StateAt(Version).Select(each => each with { ChangedKeysSince = null, KeysChangedBy = null });

    internal override bool ChecksOnlyFormat => IsLog;

    /// <inheritdoc/>
    public override Reject? Check(Literal.Map operation) => IsLog ? _replays.CheckOnEmpty(operation) : Replay().Check(operation, Version);

    /// <inheritdoc/>
    public override MemberState? Apply(in MemberOperation operation, out Reject why)
    {
        var error = IsLog ? _replays.CheckOnEmpty(operation.Payload) : Replay().Check(operation.Payload, Replay().BaseVersionOf(operation));
        why = error ?? default;
        return error is null ? new ReplayedState(this, operation, _replays) : null;
    }

    /// <inheritdoc/>
    public override MemberCondition? ConditionOf(string kind, Literal argument)
    {
        if (kind == "inside" || ReadCondition(kind, argument, out _) is not { } condition) return null;
        return new(state => ((ReplayedState)state).Evaluate(kind, argument), condition.CanFalsify);
    }

    private (bool, Literal) Evaluate(string kind, Literal argument) =>
        ReadCondition(kind, argument, out var at)?.Evaluate(at, at) switch
        {
            ConditionOutcome.Holds(var seen) => (true, seen),
            ConditionOutcome.Fails(var seen) => (false, seen),
            // Treat a condition that waits for another object as false. An object inside a space has no access to other objects, so the wait would never end.
            _ => (false, false),
        };

    private Condition? ReadCondition(string kind, Literal argument, out DagVersion at)
    {
        bool isLengthOfLog = IsLog && kind == "length";
        at = isLengthOfLog ? DagVersion.Empty : Version;
        return isLengthOfLog
            ? ListConditions.Length(argument, (_, _) => _count, canShrink: _ => false, canGrow: _ => true)
            : Object.ReadOneCondition(Literal.Map.Of((kind, argument)), at);
    }

    private MemberReplay Replay()
    {
        if (_replays.Find(this) is { } current) return current;
        var missing = new Stack<ReplayedState>();
        MemberReplay? replay = null;
        for (var state = this; state._previous is not null && replay is null; state = state._previous)
        {
            missing.Push(state);
            replay = _replays.Find(state._previous);
        }
        replay ??= _replays.Add();
        while (missing.TryPop(out var next)) replay.Append(next._lastOperation);
        replay.At = this;
        return replay;
    }

    private const string LogTypeId = "hhs-actors/log_v1";
}
