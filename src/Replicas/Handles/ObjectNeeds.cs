using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Finds the objects without which a peer cannot validate an object, such as its permissions.</summary>
internal static class ObjectNeeds
{
    /// <summary>Returns the given objects, followed by the stored objects that they depend on, directly or through others.</summary>
    public static IReadOnlyList<ContentHash> WithDependencies(IEnumerable<ContentHash> ids, IJournal journal)
    {
        var seen = new HashSet<ContentHash>();
        List<ContentHash> all = [.. ids.Where(seen.Add)];
        for (int i = 0; i < all.Count; i++)
            all.AddRange(NamedBy(all[i], journal).Where(other => journal.Contains(other, other) && seen.Add(other)));
        return all;
    }

    private static IEnumerable<ContentHash> NamedBy(ContentHash id, IJournal journal)
    {
        try
        {
            return journal.Contains(id, id) ? ReplicaStorage.References(id, journal) : [];
        }
        catch (InvalidDataException)
        {
            return [];   // The object's index is damaged. Loading the object reports that.
        }
    }
}
