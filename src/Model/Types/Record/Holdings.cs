namespace Hhs.Model.Types.Record;

/// <summary>Index of the entries that made a field of a record hold a nested object, at any version.</summary>
/// <remarks>
/// An add says so by its tags. What a keep is about only its payload says, so each entry that can be one is read, once, and none in a record that never had
/// a nested object.
/// </remarks>
internal sealed class Holdings(ReplicatedRecord record)
{
    private readonly Dictionary<ContentHash, List<(int Entry, string Field)>> _ofChild = [];
    private readonly Dictionary<string, HashSet<ContentHash>> _inField = new(StringComparer.Ordinal);
    private DagVersion _applied = DagVersion.Empty;

    /// <summary>All nested objects that were ever made, in the order of their arrival.</summary>
    public IEnumerable<ContentHash> Children => record.Scope.TagsWithKey(ReplicatedRecord.MadeKey).Select(tag => tag.ValueAsHash!.Value);

    /// <summary>The entries that made a field hold a nested object, with the field.</summary>
    public IReadOnlyList<(int Entry, string Field)> Of(ContentHash child)
    {
        CatchUp();
        return _ofChild.GetValueOrDefault(child) ?? [];
    }

    /// <summary>The nested objects that a field ever held.</summary>
    public IEnumerable<ContentHash> ChildrenIn(string field)
    {
        CatchUp();
        return _inField.GetValueOrDefault(field) ?? [];
    }

    private void CatchUp()
    {
        var scope = record.Scope;
        var frontier = scope.Log.FrontierVersion;
        if (ReferenceEquals(frontier, _applied) || !Children.Any()) return;
        foreach (int entry in scope.Log.EntriesBetween(_applied, frontier, TagFilter.OfKeys(scope.Tag(ReplicatedRecord.FieldKey, "").Key)))
        {
            if (scope.TagsOf(entry, ReplicatedRecord.FieldKey).Take(2).ToArray() is not [var field]) continue;
            if (scope.TagsOf(entry, ReplicatedRecord.MadeKey).Any()) Add(entry, scope.Log.HashOf(entry), field.Value);
            // What is kept was made before, so nothing is read until there is something to keep.
            else if (_ofChild.Count > 0 && scope.PayloadOf(entry) is var payload && payload.Text("action") == "keep")
                Add(entry, ContentHash.Parse(payload.Text("elementHash")!), field.Value);
        }
        _applied = frontier;
    }

    private void Add(int entry, ContentHash child, string field)
    {
        if (!_ofChild.TryGetValue(child, out var by)) _ofChild.Add(child, by = []);
        by.Add((entry, field));
        if (!_inField.TryGetValue(field, out var children)) _inField.Add(field, children = []);
        children.Add(child);
    }
}
