using System.Collections.Immutable;
using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.Members;

/// <summary>The writes to one place that no other supersedes, in ascending order of their ids. Immutable.</summary>
internal sealed class CandidateList
{
    private readonly ImmutableArray<(int Entry, ConflictCandidate Candidate)> _items;

    private CandidateList(ImmutableArray<(int, ConflictCandidate)> items) => _items = items;

    public static readonly CandidateList Empty = new([]);

    /// <summary>What a member begins with.</summary>
    public static CandidateList Initial(int entry, ContentHash id, Literal value) => new([(entry, new(id, null, value))]);

    /// <summary>The same writes, all of them somebody's.</summary>
    public CandidateList MadeBy(string author) => new([.. _items.Select(item => (item.Entry, item.Candidate with { Author = author }))]);

    /// <summary>The candidates as views list them.</summary>
    public IReadOnlyList<ConflictCandidate> Candidates => field ??= [.. _items.Select(item => item.Candidate)];

    /// <summary>The list after a write, or where there is no value a removal.</summary>
    public CandidateList With(in MemberOperation by, Literal? value)
    {
        var items = ImmutableArray.CreateBuilder<(int Entry, ConflictCandidate Candidate)>(1);
        foreach (var item in _items)
        {
            if (!by.Supersedes(item.Entry)) items.Add(item);
        }
        var added = (by.Entry, new ConflictCandidate(by.Id, by.Author, value));
        int at = 0;
        while (at < items.Count && items[at].Candidate.Entry.CompareTo(by.Id) < 0) at++;
        items.Insert(at, added);
        return new(items.ToImmutable());
    }

    /// <summary>The first candidates of a register or a field as explanations show them, in order; a number at the end says how many more there are.</summary>
    /// <remarks>
    /// A value is <c>{"value": v}</c>, a nested object <c>{"object": id}</c>, a removal <c>{}</c>. At most eight are shown, ascending by hash.
    /// </remarks>
    public static Literal Seen(IReadOnlyList<ConflictCandidate> candidates)
    {
        var seen = candidates.Take(SeenMax).Select(Seen);
        if (candidates.Count > SeenMax) seen = seen.Append(candidates.Count - SeenMax);
        return new Literal.Array([.. seen]);
    }

    private static Literal Seen(ConflictCandidate candidate) =>
        candidate.Value is { } value ? Literal.Map.Of(("value", SeenValue.Short(value)))
        : candidate.Child is { } child ? Literal.Map.Of(("object", child.ToString()))
        : Literal.Map.Empty;

    public const int SeenMax = 8;
}
