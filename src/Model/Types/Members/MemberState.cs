namespace Hhs.Model.Types.Members;

/// <summary>The immutable state of one object inside a space, after its operations were applied in the total order that all replicas agree on.</summary>
/// <remarks>
/// A transaction's operations act as if their author had seen all earlier entries in that order, because its conditions were checked
/// against that state. Merging them as concurrent operations would give wrong results.
/// For example, one transaction moves a ticket from set A to set B, while a concurrent one removes it from A and adds it back.
/// The concurrent add would survive, and the ticket would be in both sets (decision 041). Source: docs/protocol/spaces.md#verdicts.
/// </remarks>
public abstract class MemberState
{
    /// <summary>Validates the format of a new operation, and checks it against this state. Returns the reason if it is invalid, and null otherwise.</summary>
    public abstract Reject? Check(Literal.Map operation);

    /// <summary>True if all states of this member accept the same operations, in <see cref="Check"/> and in <see cref="Apply"/>.</summary>
    internal virtual bool ChecksOnlyFormat => false;

    /// <summary>Returns the state after an operation. Returns null and sets the reason if the operation refers to something that this state lacks.</summary>
    /// <remarks>The operation was valid at the version where it was written, which may differ from this state.</remarks>
    public abstract MemberState? Apply(in MemberOperation operation, out Reject why);

    /// <summary>
    /// Creates a condition that can be evaluated on any state of this member. Returns null if the kind is unknown or the argument is invalid.
    /// </summary>
    public abstract MemberCondition? ConditionOf(string kind, Literal argument);

    /// <summary>The conflicts between concurrent operations on the member.</summary>
    public virtual IReadOnlyList<Conflict> Conflicts => [];

    /// <summary>
    /// Returns this state with the given author recorded as the writer of its initial values. It is called once, when the object is added to a space.
    /// </summary>
    internal virtual MemberState WithAuthor(string author) => this;

    /// <summary>
    /// The collections of items that this object contributes to a snapshot.
    /// Their bytes must equal those of a standalone object with the same data. The default is one empty placeholder collection.
    /// </summary>
    /// <remarks>Source: docs/protocol/states.md.</remarks>
    internal virtual IEnumerable<StateCollection> Collections => [StateCollection.Undescribed];
}
