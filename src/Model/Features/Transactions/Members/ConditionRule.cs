using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.Members;

/// <summary>A type's condition, defined on one view, so that it means the same for a standalone object and for a member of a space.</summary>
/// <typeparam name="TView">The view that the condition reads.</typeparam>
/// <param name="Evaluate">Returns whether the condition holds, and the observed value.</param>
/// <param name="IsFalsifiedBy">Returns true if an operation could falsify the condition, as in <see cref="Condition.CanFalsify"/>.</param>
internal sealed record ConditionRule<TView>(Func<TView, (bool Holds, Literal Seen)> Evaluate, Func<Literal.Map, bool> IsFalsifiedBy)
{
    /// <summary>
    /// Creates the condition for a standalone object, from a function that returns the object's view at a version as judged from a later version.
    /// </summary>
    public Condition ForObject(Func<DagVersion, DagVersion, TView> view) => new((at, from) => Evaluate(view(at, from)), IsFalsifiedBy);

    /// <summary>Creates the condition for a member of a space, from a function that returns the view of a member's state.</summary>
    public MemberCondition ForMember<TState>(Func<TState, TView> view) where TState : MemberState => new(state => Evaluate(view((TState)state)), IsFalsifiedBy);
}
