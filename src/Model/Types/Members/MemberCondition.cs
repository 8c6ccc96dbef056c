namespace Hhs.Model.Types.Members;

/// <summary>A condition on one member of a space.</summary>
/// <param name="Look">Returns whether the condition holds for a state of the member, and the observed value.</param>
/// <param name="IsFalsifiedBy">Returns true if an operation could turn the condition from true to false. It must never return false wrongly.</param>
public sealed record MemberCondition(Func<MemberState, (bool Holds, Literal Seen)> Look, Func<Literal.Map, bool> IsFalsifiedBy);
