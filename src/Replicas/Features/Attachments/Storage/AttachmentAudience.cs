using Hhs.Actors.Journal;

namespace Hhs.Actors.Attachments;

/// <summary>Allow lists for attachments: a peer gets a file only if it may download an object that names it. Source: docs/attachments-storage.md.</summary>
/// <remarks>The store is asked, and not the keeper: each node of a cluster serves files, and only one of them looks into objects.</remarks>
internal static class AttachmentAudience
{
    public static bool HasAllowLists(IJournal journal) => journal.Settings(StoreKeys.Audience).Count > 0;

    /// <param name="journal">The store.</param>
    /// <param name="id">The attachment.</param>
    /// <param name="isVisited">Whether this device has chosen the peer for a transfer.</param>
    /// <param name="mayDownload">Whether an object is open to the peer.</param>
    public static bool Admits(IJournal journal, ContentHash id, bool isVisited, Func<ContentHash, bool> mayDownload)
    {
        if (new KeptRecords(journal).Find(id) is { By.Count: > 0 } record) return record.By.Any(mayDownload) || !HasAllowLists(journal);
        // Any object may be about to name it. A relay cannot tell which of the hosted ones does.
        return isVisited || journal.TryGetSetting(StoreKeys.Relay + id, out _) || !HasAllowLists(journal);
    }
}
