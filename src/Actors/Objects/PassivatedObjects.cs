using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Tells the registry whether an object without an actor is stored.</summary>
/// <param name="journal">The store.</param>
/// <param name="isOnDemand">Whether to ask the store each time, instead of holding all ids in memory.</param>
internal sealed class PassivatedObjects(IJournal journal, bool isOnDemand)
{
    private readonly HashSet<ContentHash> _ids = [];

    public void Add(ContentHash id)
    {
        if (!isOnDemand) _ids.Add(id);
    }

    public bool Remove(ContentHash id) => _ids.Remove(id);

    /// <remarks>If the store does not answer, the object counts as stored. Its actor then reports the failure to the caller, or waits for the store.</remarks>
    public bool Contains(ContentHash id)
    {
        if (!isOnDemand) return _ids.Contains(id);
        try
        {
            return journal.Database?.OutageReason is not null || journal.TryGetSummary(id, out _);
        }
        catch (JournalException)
        {
            return true;
        }
    }
}
