using System.Text;

namespace Hhs.Model.Types;

/// <summary>An object in which concurrent operations can disagree, and how to settle it.</summary>
/// <remarks>A type in which nothing disagrees does not implement it.</remarks>
public interface IConflictView
{
    /// <summary>What is undecided at a version, as judged from a later one, in a fixed order.</summary>
    IReadOnlyList<Conflict> Conflicts(DagVersion at, DagVersion from);

    /// <summary>The operation that settles a conflict when it is appended on top of the version at which the conflict was read.</summary>
    /// <param name="conflict">A conflict of this object.</param>
    /// <param name="choice">Index of the candidate to keep.</param>
    /// <exception cref="ArgumentException">There is no such candidate, or it cannot be chosen by an operation.</exception>
    Literal.Map Resolve(Conflict conflict, int choice);
}

/// <summary>One thing about which concurrent operations disagree.</summary>
/// <param name="Subject">What it is: a field's name, an element's id; empty for the object as a whole.</param>
/// <param name="Candidates">At least two, in ascending order of the hashes; the last one is shown meanwhile.</param>
public sealed record Conflict(string Subject, IReadOnlyList<ConflictCandidate> Candidates)
{
    /// <summary>Whether writes that stand beside one another have different values. Equal ones mostly agree: see <see cref="Hint"/>.</summary>
    public static bool IsAmong(IReadOnlyList<ConflictCandidate> candidates) =>
        candidates.Any(candidate => candidate.Child != candidates[0].Child || !Equals(candidate.Value, candidates[0].Value));

    /// <summary>The candidate that is shown, whether or not there are others; null if there is none.</summary>
    internal static ConflictCandidate? ShownAmong(IReadOnlyList<ConflictCandidate> candidates) => candidates.Count == 0 ? null : candidates[Shown];

    /// <summary>Place of the shown write among concurrent ones. They ascend by hash, so the last is the same on every replica.</summary>
    internal static Index Shown => ^1;

    /// <summary>Ids of the nested objects that it is in, outermost first; empty for the object's own.</summary>
    public IReadOnlyList<ContentHash> Path { get; init; } = [];

    /// <summary>For people: why equal values are a conflict, as when two shops each change a stock from 10 to 9. Null where the values differ.</summary>
    public string? Hint { get; init; }

    // A list would print the name of its type.
    private bool PrintMembers(StringBuilder text)
    {
        var values = Candidates.Select(each => each.Value?.ToString() ?? each.Child?.ToString() ?? "(removed)");
        text.Append("Subject = ").Append(Subject).Append(", Values = ").AppendJoin(" | ", values);
        if (Path.Count > 0) text.Append(", Path = ").AppendJoin('/', Path);
        if (Hint is not null) text.Append(", Hint = ").Append(Hint);
        return true;
    }

    /// <summary>The conflicts of a nested object as its container lists them; none if its type has none.</summary>
    internal static IEnumerable<Conflict> Within(ReplicatedObject child, DagVersion at, DagVersion from) => child is not IConflictView view ? []
        : view.Conflicts(at, from).Select(conflict => conflict with { Path = [child.Id, .. conflict.Path] });

    /// <summary>The operation on the outermost of the nested objects that settles it.</summary>
    internal Literal.Map ResolveWithin(ReplicatedObject child, int choice) => child is IConflictView view
        ? view.Resolve(this with { Path = [.. Path.Skip(1)] }, choice) : throw new ArgumentException("the nested object has no conflicts", nameof(child));
}

/// <summary>One operation of those that disagree.</summary>
/// <param name="Entry">The entry, which is also the version that it made.</param>
/// <param name="Author">Key id of its author; null for an operation without one.</param>
/// <param name="Value">What it writes; null when it removes, or writes a nested object.</param>
/// <param name="Child">The nested object that it writes.</param>
public sealed record ConflictCandidate(ContentHash Entry, string? Author, Literal? Value, ContentHash? Child = null);
