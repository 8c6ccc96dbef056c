namespace Hhs.Model.Types.Record;

/// <summary>A record at a version, as judged from a later one.</summary>
public sealed class RecordView
{
    private readonly ReplicatedRecord _record;
    private readonly DagVersion _at;
    private readonly Func<int, bool>? _counts;

    internal RecordView(ReplicatedRecord record, DagVersion at, DagVersion from) => (_record, _at, _counts) = (record, at, record.Counts(from));

    private RecordView(RecordView later, DagVersion at) => (_record, _at, _counts) = (later._record, at, later._counts);

    /// <summary>The fields that hold something, in ordinal order.</summary>
    public IReadOnlyList<string> Fields() =>
        [.. _record.FieldsEver.Where(field => Winner(field) is { Value: not null } or { Child: not null }).Order(StringComparer.Ordinal)];

    /// <summary>The literal that a field holds; null if it holds none. Of a number in an item it is the sum of all additions.</summary>
    public Literal? Value(string field) => Winner(field)?.Value;

    /// <summary>The nested object that a field holds; null if it holds none.</summary>
    public ReplicatedObject? Child(string field) =>
        Winner(field)?.Child is not { } id ? null
        : _record.Scope.Held is { } held ? throw held.Missing($"the nested object in '{field}'")
        : _record.TryGetChild(id, out var child) ? child : null;

    /// <summary>The writes and removals of a field that no other supersedes, in ascending order of the hashes; the last one wins.</summary>
    public IReadOnlyList<ConflictCandidate> Candidates(string field) =>
        ObjectScope.ReadEach(Entries(field), entry => _record.CandidateOf(entry, field));

    /// <summary>The candidates of a field as readers are shown them: see <see cref="ItemNumbers"/>.</summary>
    internal IReadOnlyList<ConflictCandidate> Summed(string field)
    {
        var last = Entries(field);
        return Numbers.Candidates(field, last) ?? ObjectScope.ReadEach(last, entry => _record.CandidateOf(entry, field));
    }

    /// <summary>The conflict in a field; null if it has none, or is of an item that was removed.</summary>
    internal Conflict? ConflictIn(string field) => Entries(field).Count > 1 && !IsOfRemovedItem(field) ? ConflictAmong(field, Summed(field)) : null;

    /// <summary>The same for a caller that has <see cref="Summed"/> already.</summary>
    internal Conflict? ConflictAmong(string field, IReadOnlyList<ConflictCandidate> candidates)
    {
        if (Conflict.IsAmong(candidates)) return new(field, candidates);
        return EqualNumbers.HideAChange(_record, this, field, candidates) ? new(field, candidates) { Hint = EqualNumbers.Hint } : null;
    }

    /// <summary>The value that a field had before it was removed; null if it had none, or a part lacks that write.</summary>
    internal Literal? LastValue(string field) => _record.Scope.Log
        .Cover(_at, TagFilter.Of(_record.FieldTag(field)), entry => _counts?.Invoke(entry) != false && _record.CandidateOf(entry, field).Value is not null)
        .Select(entry => _record.CandidateOf(entry, field).Value).LastOrDefault();

    /// <summary>The record at an earlier version, judged as in this view.</summary>
    internal RecordView Earlier(DagVersion at) => new(this, at);

    internal bool IsPart => _record.Scope.Held is not null;

    internal ItemNumbers Numbers => field ??= new(_record, _at, _counts);

    /// <summary>Fields that were written once, with their <see cref="Entries"/>, in the order of their arrival. A part tells none.</summary>
    internal IEnumerable<(string Field, int Entry)> WrittenOnce => IsPart ? [] : _record.Scope.Log.LoneTags(_record.FieldTag("").Key, _at, _counts);

    internal IReadOnlyList<int> Entries(string field)
    {
        var tag = _record.FieldTag(field);
        _record.Scope.Held?.Require(tag);
        return _record.Scope.Log.Cover(_at, TagFilter.Of(tag), _counts);
    }

    // A removed item's properties stay, for an edit that brings it back. Until then nobody sees them.
    private bool IsOfRemovedItem(string field)
    {
        if (ItemLayout.Of(field).Key is not { } key) return false;
        string itself = ItemLayout.Field(key, "");
        if (_record.Scope.Held?.Has(_record.FieldTag(itself)) == false) return false;
        return Candidates(itself) is { Count: > 0 } writes && writes.All(write => write is { Value: null, Child: null });
    }

    private ConflictCandidate? Winner(string field)
    {
        if (Entries(field) is not { Count: > 0 } last) return null;
        return Numbers.Candidates(field, last) is { } sums ? ConflictWinner.Among(sums) : _record.CandidateOf(last[ConflictWinner.Index], field);
    }
}

/// <summary>Difference of a record between two versions.</summary>
/// <param name="Fields">The fields whose candidates differ, in ordinal order.</param>
/// <param name="Children">What changed in nested objects, by their ids.</param>
/// <param name="RevisionBound">A version below which nothing can have changed.</param>
public sealed record RecordDelta(
    IReadOnlyList<string> Fields, IReadOnlyDictionary<ContentHash, ObjectDelta> Children, DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Fields.Count + Children.Count == 0;
}
