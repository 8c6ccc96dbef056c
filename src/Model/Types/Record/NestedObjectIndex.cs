using Hhs.Model.Types.Record;

namespace Hhs.Model;

/// <summary>Index of the entries that assigned a nested object to a field of a record, across all versions.</summary>
/// <remarks>
/// An <c>add</c> operation assigns a new object, and a <c>keep</c> operation assigns an existing object.
/// The log's index cannot tell a <c>keep</c> from an ordinary write of one field.
/// So this class reads the payload of each one-field write once. It reads no payloads if the record never had a nested object.
/// </remarks>
internal sealed class NestedObjectIndex(ReplicatedRecord record)
{
    private readonly Dictionary<ContentHash, List<(int Entry, string Field)>> _assignmentsByChild = [];
    private readonly Dictionary<string, HashSet<ContentHash>> _childrenByField = new(StringComparer.Ordinal);
    private DagVersion _appliedVersion = DagVersion.Empty;

    /// <summary>The ids of all nested objects that were ever created, in the order of their arrival.</summary>
    public IEnumerable<ContentHash> Children => record.Scope.TagsWithKey(ReplicatedRecord.CreatedKey).Select(tag => tag.ValueAsHash!.Value);

    /// <summary>Returns the entries that assigned the nested object to a field, each with the field's name.</summary>
    public IReadOnlyList<(int Entry, string Field)> AssignmentsOf(ContentHash child)
    {
        CatchUp();
        return _assignmentsByChild.GetValueOrDefault(child) ?? [];
    }

    /// <summary>Returns the ids of all nested objects that the field ever held.</summary>
    public IEnumerable<ContentHash> ChildrenIn(string field)
    {
        CatchUp();
        return _childrenByField.GetValueOrDefault(field) ?? [];
    }

    private void CatchUp()
    {
        var scope = record.Scope;
        var frontier = scope.Log.FrontierVersion;
        if (ReferenceEquals(frontier, _appliedVersion) || !Children.Any()) return;
        foreach (int entry in scope.Log.EntriesBetween(_appliedVersion, frontier, TagFilter.OfKeys(scope.Tag(ReplicatedRecord.FieldKey, "").Key)))
        {
            if (scope.TagsOf(entry, ReplicatedRecord.FieldKey).Take(2).ToArray() is not [var field]) continue;
            if (scope.TagsOf(entry, ReplicatedRecord.CreatedKey).Any()) Add(entry, scope.Log.HashOf(entry), field.Value);
            // A `keep` operation assigns an existing nested object to a field.
            // It cannot occur before the first nested object is created, so earlier payloads need not be read.
            else if (_assignmentsByChild.Count > 0 && scope.PayloadOf(entry) is var payload && payload.Text("action") == "keep")
                Add(entry, ContentHash.Parse(payload.Text("elementHash")!), field.Value);
        }
        _appliedVersion = frontier;
    }

    private void Add(int entry, ContentHash child, string field)
    {
        if (!_assignmentsByChild.TryGetValue(child, out var assignments)) _assignmentsByChild.Add(child, assignments = []);
        assignments.Add((entry, field));
        if (!_childrenByField.TryGetValue(field, out var children)) _childrenByField.Add(field, children = []);
        children.Add(child);
    }
}
