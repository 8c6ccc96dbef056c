using System.Text;

namespace Hhs.Model.Types;

/// <summary>Concurrent writes that disagree about one value. Until the conflict is resolved, the write with the greatest entry hash is the winner.</summary>
/// <param name="Subject">The field name or element id that the writes disagree about. Empty if they concern the whole object.</param>
/// <param name="Candidates">At least two writes, sorted by entry hash. The last write is the winner, whose value the object shows.</param>
public sealed record Conflict(string Subject, IReadOnlyList<ConflictCandidate> Candidates)
{
    /// <summary>Returns true if the concurrent writes have different values. Equal values are usually no conflict, but see <see cref="Hint"/>.</summary>
    internal static bool IsAmong(IReadOnlyList<ConflictCandidate> candidates) =>
        candidates.Any(candidate => candidate.Child != candidates[0].Child || !Equals(candidate.Value, candidates[0].Value));

    /// <summary>The ids of the nested objects that lead to the conflict, outermost first. Empty if the conflict is in the object itself.</summary>
    public IReadOnlyList<ContentHash> Path { get; init; } = [];

    /// <summary>
    /// An explanation for the user if the writes conflict although their values are equal.
    /// For example, two shops each sell one item and change the stock from 10 to 9, so one sale is lost. Null if the values differ.
    /// </summary>
    public string? Hint { get; init; }

    // The generated ToString would print the lists' type names instead of their items.
    private bool PrintMembers(StringBuilder text)
    {
        var values = Candidates.Select(each => each.Value?.ToString() ?? each.Child?.ToString() ?? "(removed)");
        text.Append("Subject = ").Append(Subject).Append(", Values = ").AppendJoin(" | ", values);
        if (Path.Count > 0) text.Append(", Path = ").AppendJoin('/', Path);
        if (Hint is not null) text.Append(", Hint = ").Append(Hint);
        return true;
    }

    /// <summary>Returns a nested object's conflicts, with its id prepended to each path. Returns none if its type cannot have conflicts.</summary>
    internal static IEnumerable<Conflict> OfNested(ReplicatedObject child, DagVersion at, DagVersion from) => child is not IConflictView view ? []
        : view.Conflicts(at, from).Select(conflict => conflict with { Path = [child.Id, .. conflict.Path] });

    /// <summary>
    /// Returns the operation that resolves this conflict inside a nested object.
    /// <paramref name="child"/> must be the object whose id is first in <see cref="Path"/>.
    /// </summary>
    internal Literal.Map ResolveNested(ReplicatedObject child, int choice) => child is IConflictView view
        ? view.Resolve(this with { Path = [.. Path.Skip(1)] }, choice) : throw new ArgumentException("the nested object has no conflicts", nameof(child));
}

/// <summary>One of the concurrent writes in a <see cref="Conflict"/>.</summary>
/// <param name="Entry">The hash of the write's entry, which also identifies the version right after the write.</param>
/// <param name="Author">The author's key id, or null if the write is unsigned.</param>
/// <param name="Value">The written value. Null if the write removes the value or writes a nested object.</param>
/// <param name="Child">The id of the nested object that was written, or null.</param>
public sealed record ConflictCandidate(ContentHash Entry, string? Author, Literal? Value, ContentHash? Child = null);
