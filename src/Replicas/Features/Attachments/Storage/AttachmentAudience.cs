using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Allow-list check for attachments: a peer gets a file only if it may download an object that refers to the file.</summary>
/// <remarks>
/// The check reads the store instead of asking the attachment manager, because every node of a cluster serves files, but only one scans objects.
/// Source: docs/data/attachments.md#automatic-downloads.
/// </remarks>
internal static class AttachmentAudience
{
    public static bool HasAllowLists(IJournal journal) => journal.Settings(StoreKeys.Audience).Count > 0;

    /// <summary>Returns whether a peer may download an attachment.</summary>
    /// <param name="journal">The store.</param>
    /// <param name="id">The attachment.</param>
    /// <param name="isChosenPeer">Whether this device has itself chosen the peer for a transfer.</param>
    /// <param name="mayDownload">Returns whether the peer may download a given object.</param>
    public static bool MayDownload(IJournal journal, ContentHash id, bool isChosenPeer, Func<ContentHash, bool> mayDownload)
    {
        if (new AttachmentRecords(journal).Find(id) is { Referrers.Count: > 0 } record) return record.Referrers.Any(mayDownload) || !HasAllowLists(journal);
        // No object is known to refer to the attachment yet, so its allow list is unknown.
        // By default, serve it only to a peer that this device chose.
        // A relay serves its hosted files to any peer, because it cannot tell which object they belong to.
        // A device without allow lists serves any peer too.
        return isChosenPeer || journal.TryGetSetting(StoreKeys.Relay + id, out _) || !HasAllowLists(journal);
    }
}
