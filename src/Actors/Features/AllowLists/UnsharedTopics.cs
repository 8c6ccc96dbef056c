using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Keeps the mesh informed of the store's <see cref="UnsharedObjects"/>. Only <see cref="AllowListsActor"/> uses this class.</summary>
/// <param name="journal">The store.</param>
/// <param name="mesh">The mesh.</param>
/// <param name="initial">The unshared objects that the mesh knows already.</param>
internal sealed class UnsharedTopics(IJournal journal, IActorRef mesh, IEnumerable<ContentHash> initial)
{
    private readonly HashSet<ContentHash> _reported = [.. initial];

    /// <summary>Marks a new object as unshared. Returns the objects that have changed.</summary>
    public IReadOnlyList<ContentHash> Withhold(ContentHash id) => Report(UnsharedObjects.TryAdd(journal, id) ? [id] : [], isUnshared: _ => true);

    /// <summary>Shares an object. Returns the objects that have changed.</summary>
    public IReadOnlyList<ContentHash> Share(ContentHash id)
    {
        var shared = UnsharedObjects.Share(journal, id);
        return Report(shared.Count == 0 && _reported.Contains(id) ? [id] : shared, isUnshared: _ => false);
    }

    /// <summary>Reads the marks of some objects, which another process may have changed.</summary>
    public void Read(IReadOnlyList<ContentHash> ids)
    {
        if (ids.Count == 0) return;
        var stored = journal.GetSettings([.. ids.Select(id => StoreKeys.Unshared + id)]);
        Report(ids, id => stored.ContainsKey(StoreKeys.Unshared + id));
    }

    /// <summary>Reads all marks, which another process may have changed.</summary>
    public void ReadAll()
    {
        var stored = UnsharedObjects.In(journal);
        Report([.. stored.Except(_reported), .. _reported.Except(stored)], stored.Contains);
    }

    private IReadOnlyList<ContentHash> Report(IReadOnlyList<ContentHash> ids, Predicate<ContentHash> isUnshared)
    {
        _reported.ExceptWith(ids);
        _reported.UnionWith(ids.Where(id => isUnshared(id)));
        if (ids.Count > 0) mesh.Tell(new MeshProtocol.SetUnshared([.. ids.Select(id => (id, isUnshared(id)))]));
        return ids;
    }
}
