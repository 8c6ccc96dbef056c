namespace Hhs.Model.Types.Conditions;

/// <summary>A parsed condition on an object. Every instance is well-formed, so it needs no further validation.</summary>
/// <remarks>
/// <see cref="ReplicatedObject.ReadCondition(Literal, DagVersion, out Reject)"/> parses a condition from canonical JSON. A type defines its own conditions
/// with the constructor. A condition has no state, so you can evaluate it repeatedly, at any versions. Source: docs/protocol/types.md.
/// </remarks>
public sealed class Condition
{
    private readonly Func<DagVersion, DagVersion, ConditionOutcome> _evaluate;
    private readonly Func<Literal.Map, bool> _isFalsifiedBy;

    /// <summary>Creates a condition that is specific to a type.</summary>
    /// <param name="look">
    /// Returns whether the condition holds at a version, as judged from a later version, and the observed value.
    /// The result must depend only on the two histories.
    /// </param>
    /// <param name="isFalsifiedBy">
    /// Returns true if an operation on the object could turn the condition from true to false, wherever it is written. Return true if in doubt.
    /// The function is called for operations that the type has admitted, and must not throw for other operations.
    /// </param>
    public Condition(Func<DagVersion, DagVersion, (bool Holds, Literal Seen)> look, Func<Literal.Map, bool> isFalsifiedBy)
        : this((at, from) => ToOutcome(look(at, from)), isFalsifiedBy)
    {
    }

    internal Condition(Func<DagVersion, DagVersion, ConditionOutcome> evaluate, Func<Literal.Map, bool> isFalsifiedBy) =>
        (_evaluate, _isFalsifiedBy) = (evaluate, isFalsifiedBy);

    /// <summary>Evaluates the condition at a version, as judged from a later version.</summary>
    /// <remarks>
    /// All replicas that have the needed data get the same result. If data is missing, the result is <see cref="ConditionOutcome.Waiting"/>.
    /// </remarks>
    public ConditionOutcome Evaluate(DagVersion at, DagVersion from) => _evaluate(at, from);

    /// <summary>
    /// Returns true if an operation could turn the condition from true to false. It may return true unnecessarily, but never false wrongly.
    /// </summary>
    /// <remarks>
    /// The guarantee covers two cases. In the first, a view's two versions are equal, and both gain the operation as a successor or as a concurrent entry.
    /// In the second, the view stays at its version, and only the version that it is judged from gains the operation.
    /// </remarks>
    public bool CanFalsify(Literal.Map operation) => _isFalsifiedBy(operation);

    /// <summary>Combines conditions, so that either all or at least one must hold. The parts are evaluated in order until the result is decided.</summary>
    internal static Condition Compose(Condition[] parts, bool needsAll) => new((at, from) =>
    {
        var seen = new List<Literal>();
        foreach (var part in parts)
        {
            var outcome = part.Evaluate(at, from);
            // Stop at a waiting part even if a later part could decide. Otherwise the observed values would depend on which data this replica has.
            if (outcome is ConditionOutcome.Waiting) return outcome;
            bool holds = outcome is ConditionOutcome.Holds;
            seen.Add(outcome is ConditionOutcome.Holds(var value) ? value : ((ConditionOutcome.Fails)outcome).Seen);
            if (holds != needsAll) return ConditionOutcome.Of(holds, new Literal.Array([.. seen]));
        }
        return ConditionOutcome.Of(needsAll, new Literal.Array([.. seen]));
    }, operation => parts.Any(part => part.CanFalsify(operation)));

    /// <summary>Adapts a nested object's condition to its container. Only container operations that update the given child can falsify the result.</summary>
    internal Condition ForContainer(ContentHash child) => new(_evaluate, operation =>
        operation.Text("elementHash") == child.ToString() && operation["updatePayload"] is Literal.Map inner && CanFalsify(inner));

    /// <summary>
    /// Adapts the condition to an object that has permissions or is nested in such an object.
    /// The object may be unreadable, and a ref-advance can change any result.
    /// </summary>
    internal Condition WithAuthority(Func<DagVersion, Verdict?> checkReadable, Func<Literal.Map, bool> isFalsifiedBy) => new((at, from) =>
        (checkReadable(from) ?? checkReadable(at)) switch
        {
            null => Evaluate(at, from),
            Verdict.Waiting(var on) => new ConditionOutcome.Waiting(on),
            // The capabilityRef is invalid, permanently and on every replica. So no condition can hold.
            Verdict.Refused(var why) => ToOutcome((false, why.Detail)),
            var other => throw new System.Diagnostics.UnreachableException(other.ToString()),
        }, operation => isFalsifiedBy(operation) || CanFalsify(operation));

    private static ConditionOutcome ToOutcome((bool Holds, Literal Seen) result) =>
        ConditionOutcome.Of(result.Holds, ObservedValue.Limit(result.Seen, Limits.ConditionSeenBytesMax));
}
