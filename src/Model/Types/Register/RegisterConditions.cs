namespace Hhs.Model;

/// <summary>
/// The preconditions that a transaction can place on a register: <c>equals</c>, <c>present</c> and <c>absent</c>.
/// A condition must hold for all concurrent writes, so that it stays true however their conflict is resolved.
/// </summary>
/// <remarks>
/// Evaluating a condition also returns the concurrent writes that were found, in the format of <see cref="CandidateList"/>. Source: docs/protocol/types.md.
/// </remarks>
internal static class RegisterConditions
{
    /// <summary>Returns the condition of the given kind, or null if the kind is unknown or the argument is invalid.</summary>
    public static ConditionRule<IReadOnlyList<ConflictCandidate>>? Of(string kind, Literal argument) => kind switch
    {
        "equals" => Candidates(all => all.Count > 0 && all.All(c => argument.Equals(c.Value)), operation => !argument.Equals(operation["value"])),
        "present" when argument is Literal.Boolean { Value: true } =>
            Candidates(all => all.Count > 0 && all.All(c => c.Value is not null), operation => !operation.Has("value")),
        "absent" when argument is Literal.Boolean { Value: true } => Candidates(all => all.All(c => c.Value is null), operation => operation.Has("value")),
        _ => null,
    };

    private static ConditionRule<IReadOnlyList<ConflictCandidate>> Candidates(
        Func<IReadOnlyList<ConflictCandidate>, bool> holds, Func<Literal.Map, bool> isFalsifiedBy) =>
        new(candidates => (holds(candidates), CandidateList.ToObserved(candidates)), isFalsifiedBy);
}
