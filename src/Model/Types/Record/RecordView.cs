namespace Hhs.Model.Types.Record;

/// <summary>
/// The fields of a record at one version. Changes whose author lacked permission are ignored.
/// Permissions are taken from that version, or from a later version that the caller chooses.
/// </summary>
public sealed class RecordView
{
    private readonly ReplicatedRecord _record;
    private readonly DagVersion _at;
    private readonly Func<int, bool>? _isEffective;

    internal RecordView(ReplicatedRecord record, DagVersion at, DagVersion from) => (_record, _at, _isEffective) = (record, at, record.Counts(from));

    private RecordView(RecordView later, DagVersion at) => (_record, _at, _isEffective) = (later._record, at, later._isEffective);

    /// <summary>Returns the names of the fields that hold a value or a nested object, in ordinal order.</summary>
    public IReadOnlyList<string> Fields() =>
        [.. _record.AllFieldNames.Where(field => Winner(field) is { Value: not null } or { Child: not null }).Order(StringComparer.Ordinal)];

    /// <summary>Returns the value of a field, or null if it has none. For a counter in a map item, the value includes all additions.</summary>
    public Literal? Value(string field) => Winner(field)?.Value;

    /// <summary>Returns the nested object in a field, or null if the field holds none.</summary>
    internal ReplicatedObject? Child(string field) =>
        Winner(field)?.Child is not { } id ? null
        : _record.Scope.PartialData is { } partialCopy ? throw partialCopy.NotHeldError($"the nested object in '{field}'")
        : _record.TryGetChild(id, out var child) ? child : null;

    /// <summary>
    /// Returns the writes and removals of a field that no later write has replaced, in ascending order of their hashes. The last candidate is the winner.
    /// </summary>
    public IReadOnlyList<ConflictCandidate> Candidates(string field) =>
        ObjectScope.ReadEach(LatestWrites(field), entry => _record.CandidateOf(entry, field));

    /// <summary>
    /// Returns the concurrent values of a field. For a counter, each value includes all amounts that were added to it. See <see cref="ItemCounterReader"/>.
    /// </summary>
    internal IReadOnlyList<ConflictCandidate> SummedCandidates(string field)
    {
        var latestWrites = LatestWrites(field);
        return Numbers.Candidates(field, latestWrites) ?? ObjectScope.ReadEach(latestWrites, entry => _record.CandidateOf(entry, field));
    }

    /// <summary>Returns the conflict in a field, or null if there is no conflict or the field belongs to a removed item.</summary>
    internal Conflict? ConflictIn(string field) =>
        LatestWrites(field).Count > 1 && !IsOfRemovedItem(field) ? ConflictAmong(field, SummedCandidates(field)) : null;

    /// <summary>
    /// Returns the conflict among a field's concurrent values, or null if there is none. The values must come from <see cref="SummedCandidates"/>.
    /// </summary>
    internal Conflict? ConflictAmong(string field, IReadOnlyList<ConflictCandidate> candidates)
    {
        if (Conflict.IsAmong(candidates)) return new(field, candidates);
        return LostUpdateDetector.IsLostUpdate(_record, this, field, candidates) ? new(field, candidates) { Hint = LostUpdateDetector.Hint } : null;
    }

    /// <summary>Returns the value that a field had before it was removed. Returns null if it had none, or if a partial copy lacks that write.</summary>
    internal Literal? LastValue(string field) => _record.Scope.Log
        .Cover(_at, TagFilter.Of(_record.FieldTag(field)), entry => _isEffective?.Invoke(entry) != false && _record.CandidateOf(entry, field).Value is not null)
        .Select(entry => _record.CandidateOf(entry, field).Value).LastOrDefault();

    /// <summary>Returns the record at an earlier version, ignoring the same entries as this view.</summary>
    internal RecordView AtEarlierVersion(DagVersion at) => new(this, at);

    internal bool IsPartialCopy => _record.Scope.PartialData is not null;

    internal ItemCounterReader Numbers => field ??= new(_record, _at, _isEffective);

    /// <summary>A shortcut for <see cref="LatestWrites"/>, given the number of a field's tag. Returns the only write, or -1 if unsure.</summary>
    internal int SoleLatestWrite(int field) => IsPartialCopy ? -1 : _record.Scope.Log.FindSoleLatest(field, _at, _isEffective);

    internal IReadOnlyList<int> LatestWrites(string field)
    {
        var tag = _record.FieldTag(field);
        _record.Scope.PartialData?.Require(tag);
        return _record.Scope.Log.Cover(_at, TagFilter.Of(tag), _isEffective);
    }

    // Returns true if the field belongs to a map item that was removed.
    // The item's property fields stay stored, because a concurrent edit can bring the item back. Until then they are hidden.
    private bool IsOfRemovedItem(string field)
    {
        if (ItemLayout.ParseField(field).Key is not { } key) return false;
        string itemField = ItemLayout.Field(key, "");
        if (_record.Scope.PartialData?.Has(_record.FieldTag(itemField)) == false) return false;
        return Candidates(itemField) is { Count: > 0 } writes && writes.All(write => write is { Value: null, Child: null });
    }

    private ConflictCandidate? Winner(string field)
    {
        if (LatestWrites(field) is not { Count: > 0 } latestWrites) return null;
        return Numbers.Candidates(field, latestWrites) is { } sums
            ? ConflictWinner.Among(sums)
            : _record.CandidateOf(latestWrites[ConflictWinner.Index], field);
    }
}

/// <summary>The difference of a record between two versions.</summary>
/// <param name="Fields">The names of the fields whose latest writes differ, in ordinal order.</param>
/// <param name="Children">The changes in nested objects, by object id.</param>
/// <param name="RevisionBound">The point in the history where the comparison began. Entries up to this point have the same effect in both versions.</param>
public sealed record RecordDelta(
    IReadOnlyList<string> Fields, IReadOnlyDictionary<ContentHash, ObjectDelta> Children, DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Fields.Count + Children.Count == 0;
}
