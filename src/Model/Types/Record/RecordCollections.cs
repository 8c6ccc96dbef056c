using System.Text;
using Hhs.Model.Types.Record;

namespace Hhs.Model;

/// <summary>Snapshot contents of a record: its fields, and the collections of the nested objects in those fields.</summary>
/// <remarks>Source: docs/protocol/states.md.</remarks>
internal sealed class RecordCollections
{
    private readonly ReplicatedRecord _record;
    private readonly DagVersion _at;
    private readonly RecordView _view;
    private readonly Dictionary<string, HashSet<int>> _latestWritesByField = new(StringComparer.Ordinal);

    private RecordCollections(ReplicatedRecord record, DagVersion at) => (_record, _at, _view) = (record, at, record.View(at));

    public static IEnumerable<StateCollection> Of(ReplicatedRecord record, DagVersion at)
    {
        var collections = new RecordCollections(record, at);
        return record.ChildIndex.Children.Where(collections.HoldsChild).SelectMany(OfChild).Prepend(collections.Fields);

        IEnumerable<StateCollection> OfChild(ContentHash id) => record.TryGetChild(id, out var child) ? NestedCollections.Of(child, at) : [];
    }

    /// <summary>Returns the parts of the record's snapshot that may have changed since the version <paramref name="before"/>.</summary>
    public static IEnumerable<StateCollection> Since(ReplicatedRecord record, DagVersion before, DagVersion at)
    {
        RecordCollections now = new(record, at), earlier = new(record, before);
        return now.TouchedChildren(before).SelectMany(OfChild).Prepend(now.Fields);

        IEnumerable<StateCollection> OfChild(ContentHash id) =>
            record.TryGetChild(id, out var child) ? NestedCollections.Since(child, earlier.HoldsChild(id), now.HoldsChild(id), before, at) : [];
    }

    private StateCollection Fields => new(StateNames.Fields, IsKeyed: true, AllItems)
    {
        ChangedKeysSince = before => TouchedFields(before).Select(name => (ReadOnlyMemory<byte>)CollectionItems.KeyOf(name)),
        Find = key => ItemOf(Encoding.UTF8.GetString(key.Span)),
        IsRemoved = name => CollectionItems.AreRemovals(_view.Candidates(name)),
    };

    private IEnumerable<StateItem> AllItems()
    {
        var fields = new List<(int Entry, bool IsOnly, string Name)>();
        foreach (string field in _record.AllFieldNames)
        {
            if (_view.LatestWrites(field) is { Count: > 0 } entries && CollectionItems.IsKey(field)) fields.Add((entries[0], entries.Count == 1, field));
        }
        // Read the payloads in the order in which they are stored. They are compressed in blocks, so in random order each read could unpack a whole block.
        fields.Sort(static (one, other) => one.Entry.CompareTo(other.Entry));
        return fields.Select(field => field.IsOnly ? ItemOfSingleWrite(field.Entry, field.Name) : ItemOf(field.Name)).OfType<StateItem>();

        StateItem? ItemOfSingleWrite(int entry, string name) => CollectionItems.Candidates(CollectionItems.KeyOf(name), [_record.CandidateOf(entry, name)]);
    }

    private StateItem? ItemOf(string field) => CollectionItems.Candidates(CollectionItems.KeyOf(field), _view.Candidates(field));

    private IEnumerable<string> TouchedFields(DagVersion before) =>
        Touched(before, ReplicatedRecord.FieldKey).Select(tag => tag.Value).Distinct().Where(CollectionItems.IsKey);

    // Returns the nested objects that were edited, and every nested object that a changed field ever held.
    private ContentHash[] TouchedChildren(DagVersion before)
    {
        if (!_record.ChildIndex.Children.Any()) return [];
        var written = Touched(before, ReplicatedRecord.ChildKey).Select(tag => tag.ValueAsHash!.Value);
        var inTouchedFields = TouchedFields(before).SelectMany(_record.ChildIndex.ChildrenIn);
        return [.. written.Concat(inTouchedFields).Distinct()];
    }

    private IEnumerable<Tag> Touched(DagVersion before, string key) =>
        _record.Scope.EntriesSince(_record.Authority, before, _at, key).SelectMany(entry => _record.Scope.TagsOf(entry, key));

    private bool HoldsChild(ContentHash child) =>
        _record.ChildIndex.AssignmentsOf(child).Any(assignment => EntriesOf(assignment.Field).Contains(assignment.Entry));

    // Returns the latest concurrent writes of a field, from a cache.
    // The caller asks once per write, so without the cache 1000 concurrent writes would cause 1000 identical searches.
    private HashSet<int> EntriesOf(string field)
    {
        if (_latestWritesByField.TryGetValue(field, out var known)) return known;
        if (_latestWritesByField.Count >= CachedFields) _latestWritesByField.Clear();
        return _latestWritesByField[field] = [.. _view.LatestWrites(field)];
    }

    private const int CachedFields = 1_000;
}
