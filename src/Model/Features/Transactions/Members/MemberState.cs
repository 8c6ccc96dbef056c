using Hhs.Model.States;

namespace Hhs.Model.Types.Members;

/// <summary>State of a space's member after its operations, in the order in which they are settled. Immutable.</summary>
/// <remarks>
/// A transaction's operations act as if their author had seen all that is settled before, which is what its conditions were asked of. By the type's own
/// merge, a ticket that one transaction moves from A to B would stay in A, too, if a concurrent one had taken it out and put it back (decision 041).
/// Source: docs/protocol/spaces.md#verdicts.
/// </remarks>
public abstract class MemberState
{
    /// <summary>Whether an operation is valid for somebody who sees this state and writes on top of it: format and state. Null if it is.</summary>
    public abstract Reject? Check(Literal.Map operation);

    /// <summary>The state after an operation; null and the reason if it refers to what is not there.</summary>
    /// <remarks>The operation was valid where it was written, which may be elsewhere.</remarks>
    public abstract MemberState? Apply(in MemberOperation operation, out Reject why);

    /// <summary>The condition of a kind, to be asked of any state of this member; null if there is none, or the argument is not one for it.</summary>
    public abstract MemberCondition? ConditionOf(string kind, Literal argument);

    /// <summary>What concurrent operations disagree about.</summary>
    public virtual IReadOnlyList<Conflict> Conflicts => [];

    /// <summary>The state of a new member, with who made it as the author of what it begins with.</summary>
    internal virtual MemberState MadeBy(string author) => this;

    /// <summary>What the state of the space has of this one, with the very bytes that an object of the type has; none where nobody says.</summary>
    /// <remarks>Source: docs/protocol/states.md.</remarks>
    internal virtual IEnumerable<StateCollection> Collections => [StateCollection.Untold];
}
