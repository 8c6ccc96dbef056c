using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Reads single items at the heads of a record's log, including entries that are not stored yet. It is valid until the log grows.</summary>
internal sealed class PresentItems(ReplicatedRecord record)
{
    private readonly Dictionary<string, IReadOnlyList<ConflictCandidate>> _candidates = new(StringComparer.Ordinal);

    public ReplicatedRecord Record => record;

    public DagLog Log => record.Scope.Log;

    /// <summary>The version to read. A feed sets it to read the items that were present earlier.</summary>
    public DagVersion At { get; init; } = record.Scope.Log.FrontierVersion;

    public RecordView View => field ??= record.View(At);

    /// <summary>Returns an item, or null if it does not exist.</summary>
    public Literal? Get(string key) => Read(key, CandidatesOf, []);

    /// <summary>Returns an item as it would be if its fields had other values.</summary>
    /// <param name="key">The item's key.</param>
    /// <param name="candidatesOf">Returns the values of a field, with the winner last.</param>
    /// <param name="newProperties">The properties that may have no field in the log yet.</param>
    public Literal? Read(string key, Func<string, IReadOnlyList<ConflictCandidate>> candidatesOf, IEnumerable<string> newProperties) =>
        StoredItemChange.ValueOf(new ItemFields(candidatesOf, key, PropertyNameIndex.NamesOf(record, key).Concat(newProperties)).Read());

    /// <summary>Returns the concurrent values of a field, with the winner last. For a counter, it returns only the winner.</summary>
    public IReadOnlyList<ConflictCandidate> CandidatesOf(string field)
    {
        if (!record.WasWritten(field)) return [];
        if (_candidates.TryGetValue(field, out var known)) return known;
        return _candidates[field] = IsCounter(field) ? new CounterPreview(record, field, At).Present() : View.SummedCandidates(field);
    }

    /// <summary>Returns true if an entry in the log may have added an amount to the field.</summary>
    public bool IsCounter(string field) =>
        ItemLayout.ParseField(field) is (not null, { Length: > 0 }) && ItemAddition.PropertyFieldOf(field) is null && record.HasAmounts(field);
}
