namespace Hhs.Model;

/// <summary>The result of evaluating a condition at a version.</summary>
internal abstract record ConditionOutcome
{
    private ConditionOutcome() { }   // The constructor is private, so the three nested records are the only cases.

    /// <summary>The condition holds.</summary>
    /// <param name="Seen">
    /// The observed value, at most <see cref="Limits.ConditionSeenBytesMax"/> bytes.
    /// For <c>allOf</c> and <c>anyOf</c>, it is an array with the value of each evaluated part.
    /// </param>
    public sealed record Holds(Literal Seen) : ConditionOutcome;

    /// <summary>The condition does not hold.</summary>
    /// <param name="Seen">The observed value, as in <see cref="Holds"/>. For <c>allOf</c>, the last item belongs to the part that failed.</param>
    public sealed record Fails(Literal Seen) : ConditionOutcome;

    /// <summary>The condition cannot be evaluated until another object, or more of its entries, has arrived.</summary>
    public sealed record Waiting(Dependency On) : ConditionOutcome;

    internal static ConditionOutcome Of(bool holds, Literal seen) => holds ? new Holds(seen) : new Fails(seen);
}
