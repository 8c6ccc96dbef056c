using Hhs.Actors.Journal;

namespace Hhs.Actors.Private;

/// <summary>A cached list of a store's private objects, for callers that poll. Each object's create entry is read only once.</summary>
/// <param name="journal">The store.</param>
internal sealed class StoredPrivateObjects(IJournal journal)
{
    private readonly Lock _turn = new();
    private readonly HashSet<ContentHash> _ids = [];
    private long _next;   // The number of the first object that has not been checked.

    /// <summary>Returns the current private objects, each with its number of entries.</summary>
    public IReadOnlyList<ObjectSummary> Now()
    {
        lock (_turn)
        {
            foreach (var one in journal.ObjectsFrom(_next))
            {
                if (PrivateObjects.Is(journal, one.ObjectId)) _ids.Add(one.ObjectId);
                _next = Math.Max(_next, one.Number + 1);
            }
            if (_ids.Count == 0) return [];
            ObjectSummary[] here = [.. journal.Objects.Where(one => _ids.Contains(one.ObjectId))];
            _ids.IntersectWith(here.Select(one => one.ObjectId));
            return here;
        }
    }
}
