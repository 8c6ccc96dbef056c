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

    /// <summary>Creates a condition that is specific to a data type.</summary>
    /// <param name="look">
    /// A function <c>(at, from)</c> that returns whether the condition holds at the version <c>at</c>, and the value that it saw.
    /// <c>from</c> is a later version. Its concurrent entries, such as revokes, may cancel writes in <c>at</c>.
    /// The result must depend only on the entries of these two versions.
    /// </param>
    /// <param name="isFalsifiedBy">
    /// Returns true if an operation could turn the condition from true to false, on any version of the object. Return true if in doubt.
    /// For an invalid operation, any answer is fine, but the function must not throw.
    /// </param>
    public Condition(Func<DagVersion, DagVersion, (bool Holds, Literal Seen)> look, Func<Literal.Map, bool> isFalsifiedBy)
        : this((at, from) => ToOutcome(look(at, from)), isFalsifiedBy)
    {
    }

    internal Condition(Func<DagVersion, DagVersion, ConditionOutcome> evaluate, Func<Literal.Map, bool> isFalsifiedBy) =>
        (_evaluate, _isFalsifiedBy) = (evaluate, isFalsifiedBy);

    /// <summary>
    /// Evaluates the condition on the data at the version <paramref name="at"/>.
    /// The later version <paramref name="from"/> decides which writes count.
    /// For example, a write is ignored if that version contains a concurrent revoke of its author's right.
    /// </summary>
    /// <remarks>
    /// All replicas that have the needed data get the same result. If data is missing, the result is <see cref="ConditionOutcome.Waiting"/>.
    /// </remarks>
    internal ConditionOutcome Evaluate(DagVersion at, DagVersion from) => _evaluate(at, from);

    /// <summary>
    /// Returns true if an operation could turn the condition from true to false. A result of true may be a false alarm, but a result of false is reliable.
    /// </summary>
    /// <remarks>
    /// Suppose that this method returns false. If <c>Evaluate(v, v)</c> holds, it still holds after the operation is added to the version
    /// <c>v</c>, even as a concurrent entry. If <c>Evaluate(at, from)</c> holds, it still holds after the operation is added to <c>from</c> alone.
    /// </remarks>
    internal bool CanFalsify(Literal.Map operation) => _isFalsifiedBy(operation);

    /// <summary>Combines conditions, so that either all or at least one must hold. The parts are evaluated in order until the result is decided.</summary>
    internal static Condition Compose(Condition[] parts, bool needsAll) => new((at, from) =>
    {
        var seen = new List<Literal>();
        foreach (var part in parts)
        {
            var outcome = part.Evaluate(at, from);
            // If this part waits for missing data, the whole condition waits, even if a later part could decide it.
            // Skipping the part would make the reported values differ between replicas that have different data.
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
    /// Adds permission checks to the condition, for an object that has permissions or is nested in such an object.
    /// The new condition first checks that the permissions are available. A switch to newer permissions can also make it false.
    /// <paramref name="isFalsifiedBy"/> detects such a switch.
    /// </summary>
    internal Condition WithAuthority(Func<DagVersion, Verdict?> checkReadable, Func<Literal.Map, bool> isFalsifiedBy) => new((at, from) =>
        (checkReadable(from) ?? checkReadable(at)) switch
        {
            null => Evaluate(at, from),
            Verdict.Waiting(var on) => new ConditionOutcome.Waiting(on),
            // The object names an invalid permissions object, so no replica can ever read it. Every condition on it is therefore false.
            Verdict.Refused(var why) => ToOutcome((false, why.Detail)),
            var other => throw new System.Diagnostics.UnreachableException(other.ToString()),
        }, operation => isFalsifiedBy(operation) || CanFalsify(operation));

    private static ConditionOutcome ToOutcome((bool Holds, Literal Seen) result) =>
        ConditionOutcome.Of(result.Holds, ObservedValue.Limit(result.Seen, Limits.ConditionSeenBytesMax));
}
