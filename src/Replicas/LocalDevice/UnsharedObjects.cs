using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Stores which unencrypted objects the user has not shared yet.</summary>
/// <remarks>
/// An id is enough to read such an object, so the device reveals the id to no peer, relay or tracker. A peer that already has the id may ask for it.
/// Objects of earlier releases have no mark, because their stores do not say whether they were shared. Source: docs/peer-to-peer/sharing.md.
/// </remarks>
internal static class UnsharedObjects
{
    public static bool Contains(IJournal journal, ContentHash id) => journal.TryGetSetting(StoreKeys.Unshared + id, out _);

    public static HashSet<ContentHash> In(IJournal journal) => [.. journal.SettingsById(StoreKeys.Unshared).Select(setting => setting.Id)];

    /// <summary>Returns whether a new object begins unshared. A seed of the user's own is meant for several devices, so it shares the object.</summary>
    /// <param name="create">The stored create payload. That of a private object shows no seed.</param>
    public static bool BeginsUnshared(Literal.Map create) => SystemRandom.IsRandomSeed(create.Text("seed")) && !GroupType.IsCreate(create);

    /// <summary>Marks an object that is about to be stored. Returns false if it is stored already, or an allow list names its peers.</summary>
    public static bool TryAdd(IJournal journal, ContentHash id)
    {
        if (journal.Contains(id, id) || journal.TryGetSetting(StoreKeys.Audience + id, out _)) return false;
        journal.PutSetting(StoreKeys.Unshared + id, ReadOnlyMemory<byte>.Empty);
        return true;
    }

    /// <summary>Shares an object, and the objects that peers need to validate it. Returns those that were unshared.</summary>
    public static IReadOnlyList<ContentHash> Share(IJournal journal, ContentHash id)
    {
        if (!Contains(journal, id)) return [];
        // The object itself comes last, so that a repeated call finishes an interrupted one.
        ContentHash[] shared = [.. ObjectNeeds.WithDependencies([id], journal).Where(each => Contains(journal, each)).Reverse()];
        foreach (var each in shared) journal.PutSetting(StoreKeys.Unshared + each, null);
        return shared;
    }

    /// <summary>Returns the permissions object that a create payload names, or null.</summary>
    public static ContentHash? PermissionsOf(Literal.Map create) => ContentHash.TryParse(create.Text("capabilityRef") ?? "", out var id) ? id : null;
}
