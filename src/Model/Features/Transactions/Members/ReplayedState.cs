using Hhs.Model.States;
using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.Members;

/// <summary>
/// The state of an object inside a space, for any data type. It holds the object's operations in their agreed order.
/// Reading the state replays them into a temporary log.
/// </summary>
/// <remarks>
/// <para>A transaction's operation is replayed on top of all earlier operations.
/// Any other operation keeps the history that it had in the space.</para>
/// <para>The states of one object share the temporary log.
/// If a state only adds operations to the state that was read last, only those are replayed. Otherwise the replay starts from the beginning.</para>
/// </remarks>
[EditorBrowsable(Never)] public sealed class ReplayedState : MemberState
{
    private readonly ReplayedState? _previous;
    private readonly MemberOperation _lastOperation;
    private readonly Func<MemberReplay> _open;
    private MemberReplay? _replay;

    private ReplayedState(ReplayedState? before, in MemberOperation last, Func<MemberReplay> open) => (_previous, _lastOperation, _open) = (before, last, open);

    internal static ReplayedState Initial(IReplicatedType type, Literal.Map create, ContentHash id, TypeRegistry types, string? author = null) =>
        new(null, default, () => new MemberReplay(type, create, id, types, author));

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

    /// <inheritdoc/>
    public override Reject? Check(Literal.Map operation) => Replay().Check(operation, Version);

    /// <inheritdoc/>
    public override MemberState? Apply(in MemberOperation operation, out Reject why)
    {
        var replay = Replay();
        why = replay.Check(operation.Payload, replay.BaseVersionOf(operation)) ?? default;
        return why.Detail is null ? new ReplayedState(this, operation, _open) : null;
    }

    /// <inheritdoc/>
    public override MemberCondition? ConditionOf(string kind, Literal argument)
    {
        if (kind == "inside" || Object.ReadOneCondition(Literal.Map.Of((kind, argument)), Version) is not { } condition) return null;
        return new(state => ((ReplayedState)state).Evaluate(kind, argument), condition.CanFalsify);
    }

    private (bool, Literal) Evaluate(string kind, Literal argument) =>
        Object.ReadOneCondition(Literal.Map.Of((kind, argument)), Version)?.Evaluate(Version, Version) switch
        {
            ConditionOutcome.Holds(var seen) => (true, seen),
            ConditionOutcome.Fails(var seen) => (false, seen),
            // Treat a condition that waits for another object as false. An object inside a space has no access to other objects, so the wait would never end.
            _ => (false, false),
        };

    private MemberReplay Replay()
    {
        if (_replay?.At == this) return _replay;
        var missing = new Stack<ReplayedState>();
        var state = this;
        while (state is not null && state._replay?.At != state)
        {
            missing.Push(state);
            state = state._previous;
        }
        var replay = state?._replay ?? _open();
        while (missing.TryPop(out var next))
        {
            if (next._previous is not null) replay.Append(next._lastOperation);
        }
        replay.At = this;
        return _replay = replay;
    }
}
