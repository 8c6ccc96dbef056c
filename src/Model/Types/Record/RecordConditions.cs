using Hhs.Model.Types.Record;
using CandidatesOf = System.Func<string, System.Collections.Generic.IReadOnlyList<Hhs.Model.Types.ConflictCandidate>>;

namespace Hhs.Model;

/// <summary>
/// Transaction conditions on the fields of a record.
/// A condition must hold for all concurrent writes of a field, so that it stays true however their conflict is resolved.
/// </summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
internal static class RecordConditions
{
    /// <summary>
    /// Returns the condition of the given kind, or null if the kind is unknown or the argument is invalid.
    /// The condition reads the record through a function that returns a field's concurrent writes.
    /// </summary>
    public static ConditionRule<CandidatesOf>? Of(string kind, Literal argument) => (kind, argument) switch
    {
        ("equals", Literal.Map { Count: > 0 and <= RecordPayloads.FieldsMax } fields) => AllEqual(fields),
        ("present", Literal.String { Value: var field }) when RecordPayloads.IsName(field) => Candidates(field,
            all => all.Count > 0 && all.All(HasValueOrChild), operation => Removes(operation, field)),
        ("absent", Literal.String { Value: var field }) when RecordPayloads.IsName(field) => Candidates(field,
            all => !all.Any(HasValueOrChild), operation => !Removes(operation, field) && Writes(operation, field)),
        _ => null,
    };

    // Builds the condition that all given fields have the given values.
    // Evaluating it also returns what was found: the first field that differs, or all the fields if none differs.
    private static ConditionRule<CandidatesOf>? AllEqual(Literal.Map fields)
    {
        KeyValuePair<string, Literal>[] expected = fields.Entries.ToArray();
        if (!expected.All(field => RecordPayloads.IsName(field.Key))) return null;
        return new(candidatesOf =>
        {
            var observed = new List<KeyValuePair<string, Literal>>();
            foreach (var (field, value) in expected)
            {
                var candidates = candidatesOf(field);
                var found = KeyValuePair.Create(field, CandidateList.ToObserved(candidates));
                if (candidates.Count == 0 || !candidates.All(c => value.Equals(c.Value))) return (false, Literal.Map.Of((field, found.Value)));
                observed.Add(found);
            }
            return (true, Literal.Map.FromPairs([.. observed]));
        }, operation => expected.Any(field => Writes(operation, field.Key) && !WritesSame(operation, field.Key, field.Value)));

        static bool WritesSame(Literal.Map operation, string field, Literal value) =>
            operation["fields"] is Literal.Map written && value.Equals(written[field]);
    }

    private static ConditionRule<CandidatesOf> Candidates(
        string field, Func<IReadOnlyList<ConflictCandidate>, bool> holds, Func<Literal.Map, bool> isFalsifiedBy) => new(candidatesOf =>
    {
        var candidates = candidatesOf(field);
        return (holds(candidates), Literal.Map.Of((field, CandidateList.ToObserved(candidates))));
    }, isFalsifiedBy);

    private static bool HasValueOrChild(ConflictCandidate candidate) => candidate is { Value: not null } or { Child: not null };

    private static bool Removes(Literal.Map operation, string field) =>
        operation.Text("action") == "remove" ? Writes(operation, field) : ItemTransaction.Removes(operation, field);

    // Returns true if the operation writes or removes the field. The operations `add` and `keep` name one field in "field".
    // The operations `set` and `remove` list their fields in "fields".
    private static bool Writes(Literal.Map operation, string field) => operation.Text("field") == field || operation["fields"] switch
    {
        Literal.Map written => written.Has(field) || ItemTransaction.Removes(operation, field),
        Literal.Array removed => removed.Items.Contains(field),
        _ => false,
    };
}
