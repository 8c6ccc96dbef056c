using System.Collections.Immutable;
using Hhs.Model.Types.Members;

namespace Hhs.Model;

/// <summary>
/// The candidates for the value of one field or register: the writes that no other write has overwritten. Concurrent writes leave several.
/// The list is immutable, and sorted by the writes' ids.
/// </summary>
internal sealed class CandidateList
{
    private readonly ImmutableArray<(int Entry, ConflictCandidate Candidate)> _items;

    private CandidateList(ImmutableArray<(int, ConflictCandidate)> items) => _items = items;

    public static readonly CandidateList Empty = new([]);

    /// <summary>Creates the list that holds only the initial value of a field or register, for an object that was just added to a space.</summary>
    public static CandidateList Initial(int entry, ContentHash id, Literal value) => new([(entry, new(id, null, value))]);

    /// <summary>Returns the same writes, each with the given author.</summary>
    public CandidateList WithAuthor(string author) => new([.. _items.Select(item => (item.Entry, item.Candidate with { Author = author }))]);

    /// <summary>The writes that are not overwritten, as the <c>ConflictCandidate</c> values that readers of the object get.</summary>
    public IReadOnlyList<ConflictCandidate> Candidates => field ??= _items.Select(item => item.Candidate).ToArray();

    /// <summary>Returns the list after a write. A null value means a removal.</summary>
    public CandidateList With(in MemberOperation operation, Literal? value)
    {
        var items = ImmutableArray.CreateBuilder<(int Entry, ConflictCandidate Candidate)>(1);
        foreach (var item in _items)
        {
            if (!operation.Supersedes(item.Entry)) items.Add(item);
        }
        var added = (operation.Entry, new ConflictCandidate(operation.Id, operation.Author, value));
        int at = 0;
        while (at < items.Count && items[at].Candidate.Entry.CompareTo(operation.Id) < 0) at++;
        items.Insert(at, added);
        return new(items.ToImmutable());
    }

    /// <summary>Formats the competing values of a register or field as a JSON array, for the explanation of a failed condition.</summary>
    /// <remarks>
    /// A value is shown as <c>{"value": v}</c>, a nested object as <c>{"object": id}</c>, and a removal as <c>{}</c>.
    /// At most eight are shown, in ascending hash order. If there are more, the array ends with the number of omitted ones.
    /// </remarks>
    public static Literal ToObserved(IReadOnlyList<ConflictCandidate> candidates)
    {
        var observed = candidates.Take(ObservedMax).Select(ToObserved);
        if (candidates.Count > ObservedMax) observed = observed.Append(candidates.Count - ObservedMax);
        return new Literal.Array([.. observed]);
    }

    private static Literal ToObserved(ConflictCandidate candidate) =>
        candidate.Value is { } value ? Literal.Map.Of(("value", ObservedValue.Limit(value)))
        : candidate.Child is { } child ? Literal.Map.Of(("object", child.ToString()))
        : Literal.Map.Empty;

    public const int ObservedMax = 8;
}
