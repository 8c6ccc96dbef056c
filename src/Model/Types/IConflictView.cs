namespace Hhs.Model.Types;

/// <summary>An object that can list and resolve conflicts between concurrent writes.</summary>
/// <remarks>
/// Types that cannot have conflicts do not implement it. <c>ConflictWinner</c> has the rule for which write is shown until a conflict is resolved.
/// </remarks>
public interface IConflictView
{
    /// <summary>
    /// Returns the unresolved conflicts at the version <paramref name="at"/>, in a deterministic order.
    /// The permissions known at the later version <paramref name="from"/> decide which writes are ignored.
    /// </summary>
    IReadOnlyList<Conflict> Conflicts(DagVersion at, DagVersion from);

    /// <summary>Returns the operation that resolves a conflict. Append it on top of the version at which the conflict was read.</summary>
    /// <param name="conflict">A conflict of this object.</param>
    /// <param name="choice">The index of the candidate to keep.</param>
    /// <exception cref="ArgumentException">There is no such candidate, or no operation can choose it.</exception>
    Literal.Map Resolve(Conflict conflict, int choice);
}
