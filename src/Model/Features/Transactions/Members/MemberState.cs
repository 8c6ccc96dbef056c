using Hhs.Model.States;

namespace Hhs.Model.Types.Members;

/// <summary>The immutable state of a space's member, after its operations were applied in the settled order.</summary>
/// <remarks>
/// A transaction's operations act as if their author had seen all earlier entries in that order, because its conditions were checked against that state.
/// The type's own merge rule would not do. A ticket that one transaction moves from A to B would also stay in A,
/// if a concurrent transaction had removed it from A and put it back (decision 041). Source: docs/protocol/spaces.md#verdicts.
/// </remarks>
public abstract class MemberState
{
    /// <summary>Validates the format of a new operation, and checks it against this state. Returns the reason if it is invalid, and null otherwise.</summary>
    public abstract Reject? Check(Literal.Map operation);

    /// <summary>Returns the state after an operation. Returns null and sets the reason if the operation refers to something that this state lacks.</summary>
    /// <remarks>The operation was valid at the version where it was written, which may differ from this state.</remarks>
    public abstract MemberState? Apply(in MemberOperation operation, out Reject why);

    /// <summary>
    /// Creates a condition that can be evaluated on any state of this member. Returns null if the kind is unknown or the argument is invalid.
    /// </summary>
    public abstract MemberCondition? ConditionOf(string kind, Literal argument);

    /// <summary>The conflicts between concurrent operations on the member.</summary>
    public virtual IReadOnlyList<Conflict> Conflicts => [];

    /// <summary>Returns a new member's state with the given author recorded for its initial values.</summary>
    internal virtual MemberState WithAuthor(string author) => this;

    /// <summary>The member's state collections, with the same bytes as for a standalone object of the type. By default the type exposes no state.</summary>
    /// <remarks>Source: docs/protocol/states.md.</remarks>
    internal virtual IEnumerable<StateCollection> Collections => [StateCollection.Undescribed];
}
