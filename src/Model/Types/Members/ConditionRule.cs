using Hhs.Model.Types.Conditions;
using Hhs.Model.Types.Members;

namespace Hhs.Model;

/// <summary>
/// A data type's condition, written once as a function of a read-only view of the data.
/// Both standalone objects and objects inside a space use it, so it means the same for both.
/// </summary>
/// <typeparam name="TView">The view that the condition reads.</typeparam>
/// <param name="Evaluate">Returns whether the condition holds, and the value that it saw.</param>
/// <param name="IsFalsifiedBy">Returns true if an operation could make the condition false, as in <see cref="Condition.CanFalsify"/>.</param>
internal sealed record ConditionRule<TView>(Func<TView, (bool Holds, Literal Seen)> Evaluate, Func<Literal.Map, bool> IsFalsifiedBy)
{
    /// <summary>
    /// Creates the condition for a standalone object.
    /// <paramref name="view"/> gets the two versions passed to <c>Condition.Evaluate</c>, and returns the object's data for them.
    /// </summary>
    public Condition ForObject(Func<DagVersion, DagVersion, TView> view) => new((at, from) => Evaluate(view(at, from)), IsFalsifiedBy);

    /// <summary>
    /// Creates the condition for an object inside a space. <paramref name="view"/> converts that object's state to the view that the condition reads.
    /// </summary>
    public MemberCondition ForMember<TState>(Func<TState, TView> view) where TState : MemberState => new(state => Evaluate(view((TState)state)), IsFalsifiedBy);
}
