using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Finds the private objects that have appeared in a store. Each object's create entry is read only once. Calls must not overlap.</summary>
/// <param name="journal">The store.</param>
/// <param name="withGroups">True to find groups too.</param>
internal sealed class NewPrivateObjects(IJournal journal, bool withGroups = false)
{
    private readonly HashSet<long> _examined = [];
    private long _nextNumber;

    /// <summary>Returns the private objects that no earlier call has returned.</summary>
    /// <remarks>
    /// It lists the whole store, because a low number can appear late.
    /// A store on a database server numbers an object when it is acquired, which can be long before its first entry.
    /// </remarks>
    public IReadOnlyList<ContentHash> FindAll() => FindFrom(0);

    /// <summary>Like <see cref="FindAll"/>, but cheap enough for polling. It leaves out objects with a number below an examined one.</summary>
    public IReadOnlyList<ContentHash> FindLatest() => FindFrom(_nextNumber);

    private List<ContentHash> FindFrom(long number)
    {
        NumberedObject[] unseen = [.. journal.ReplicatedObjectsFrom(number).Where(one => !_examined.Contains(one.Number) && HasCreateEntry(one.ObjectId))];
        List<ContentHash> found = [.. unseen.Select(one => one.ObjectId).Where(IsWanted)];
        // Only now, so that the next call finds the same objects if a read has failed.
        _examined.UnionWith(unseen.Select(one => one.Number));
        if (unseen is [.., var last]) _nextNumber = Math.Max(_nextNumber, last.Number + 1);
        return found;
    }

    private bool IsWanted(ContentHash id) => withGroups ? PrivateObjects.HasMembers(journal, id) : PrivateObjects.IsPrivate(journal, id);

    private bool HasCreateEntry(ContentHash id) => journal.Contains(id, id);
}
