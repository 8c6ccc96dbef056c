using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>A cached list of a store's private objects, for callers that poll. Each object's create entry is read only once.</summary>
/// <param name="journal">The store.</param>
internal sealed class StoredPrivateObjects(IJournal journal)
{
    private readonly Lock _lock = new();
    private readonly HashSet<ContentHash> _ids = [];
    private readonly NewPrivateObjects _new = new(journal);

    /// <summary>Returns the current private objects, each with its number of entries.</summary>
    public IReadOnlyList<ObjectSummary> Current()
    {
        lock (_lock)
        {
            _ids.UnionWith(_new.FindAll());
            if (_ids.Count == 0) return [];
            ObjectSummary[] stored = [.. journal.Objects.Where(item => _ids.Contains(item.ObjectId))];
            _ids.IntersectWith(stored.Select(item => item.ObjectId));
            return stored;
        }
    }
}
