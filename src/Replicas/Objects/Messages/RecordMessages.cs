using Hhs.Model.Types.Record;

namespace Hhs.Actors.Objects;

/// <summary>
/// Commands and queries for a record. For nested objects, use <see cref="ObjectMessages.Update"/> and <see cref="ObjectMessages.AskNested"/>.
/// </summary>
public static class RecordMessages
{
    /// <summary>Sets several fields in one operation.</summary>
    public sealed record Set(params IReadOnlyList<(string Field, Literal Value)> Fields) : ObjectCommand<ReplicatedRecord>
    {
        internal override Literal.Map PayloadFor(ReplicatedRecord target, DagVersion at) => RecordPayloads.Set([.. Fields]);
    }

    /// <summary>Removes several fields in one operation.</summary>
    public sealed record Remove(params IReadOnlyList<string> Fields) : ObjectCommand<ReplicatedRecord>
    {
        internal override Literal.Map PayloadFor(ReplicatedRecord target, DagVersion at) => RecordPayloads.Remove([.. Fields]);
    }

    /// <summary>Creates a nested object in a field. The hash of the new entry is the nested object's id.</summary>
    public sealed record Add(string Field, Literal.Map Create) : ObjectCommand<ReplicatedRecord>
    {
        internal override Literal.Map PayloadFor(ReplicatedRecord target, DagVersion at) => RecordPayloads.Add(Field, Create);
    }

    /// <summary>Queries all fields that hold a value or a nested object. Returns a list of <see cref="RecordField"/>.</summary>
    public sealed record GetFields : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at) => Among(target.AllFieldNames, target.View(at));

        internal static IReadOnlyList<RecordField> Among(IEnumerable<string> names, RecordView view) =>
            names.Select(field => FieldOf(field, view))
                .Where(field => ConflictWinner.Among(field.Candidates) is { Value: not null } or { Child: not null })
                .OrderBy(field => field.Name, StringComparer.Ordinal)
                .ToArray();

        private static RecordField FieldOf(string name, RecordView view)
        {
            var candidates = view.SummedCandidates(name);
            return new(name, candidates) { HasEqualChanges = candidates.Count > 1 && view.ConflictAmong(name, candidates) is { Hint: not null } };
        }
    }
}

/// <summary>A field of a record.</summary>
/// <param name="Name">The field's name.</param>
/// <param name="Candidates">
/// The writes that no other write supersedes, in ascending order of their hashes. The last one is the winner.
/// A candidate includes later increments: if 10 was set and then incremented by 2, its value is 12.
/// </param>
public sealed record RecordField(string Name, IReadOnlyList<ConflictCandidate> Candidates)
{
    /// <summary>The value; null if the field holds a nested object.</summary>
    public Literal? Value => Winner.Value;

    /// <summary>The nested object's id; null if the field holds a value.</summary>
    public Model.Hashing.ContentHash? Child => Winner.Child;

    /// <summary>True if concurrent writes to the field conflict.</summary>
    public bool IsDisputed => HasEqualChanges || Conflict.IsAmong(Candidates);

    /// <summary>
    /// True if concurrent writes conflict although they set the same number, as when two shops each change the stock from 10 to 9.
    /// See <see cref="Conflict.Hint"/>.
    /// </summary>
    internal bool HasEqualChanges { get; init; }

    /// <summary>The winner among the concurrent writes, whose value the field shows.</summary>
    internal ConflictCandidate Winner => Candidates[ConflictWinner.Index];
}
