using Hhs.Actors.Journal;

namespace Hhs.Actors.Private;

/// <summary>A cached list of a store's private objects, for callers that poll. Each object's create entry is read only once.</summary>
/// <param name="journal">The store.</param>
internal sealed class StoredPrivateObjects(IJournal journal)
{
    private readonly Lock _lock = new();
    private readonly HashSet<ContentHash> _ids = [];
    // The store numbers its objects in sequence. This is the number of the first object that has not been checked for being private.
    private long _next;

    /// <summary>Returns the current private objects, each with its number of entries.</summary>
    public IReadOnlyList<ObjectSummary> Current()
    {
        lock (_lock)
        {
            foreach (var item in journal.ObjectsFrom(_next))
            {
                if (PrivateObjects.IsPrivate(journal, item.ObjectId)) _ids.Add(item.ObjectId);
                _next = Math.Max(_next, item.Number + 1);
            }
            if (_ids.Count == 0) return [];
            ObjectSummary[] stored = [.. journal.Objects.Where(item => _ids.Contains(item.ObjectId))];
            _ids.IntersectWith(stored.Select(item => item.ObjectId));
            return stored;
        }
    }
}
