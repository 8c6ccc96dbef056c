using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Deletes an object's settings when the object is deleted. Each key is a prefix from <see cref="StoreKeys"/> followed by the object's id.</summary>
/// <remarks>
/// Three settings are kept on purpose. <see cref="StoreKeys.DroppedPrivate"/> and <see cref="StoreKeys.FormerHome"/> prevent the object
/// from being fetched again. <see cref="StoreKeys.LinkEnd"/> holds the expiry times of invitations that are still valid at peers.
/// Some others are deleted elsewhere: the attachment manager deletes its own keys, and a relay deletes <see cref="StoreKeys.Relay"/>.
/// </remarks>
internal static class ObjectSettingsCleanup
{
    /// <summary>
    /// Deletes the settings that are derived from the object's entries. Call it before deleting the entries.
    /// Otherwise a crash in between would leave those settings behind, and they would be wrongly applied if the object is fetched again.
    /// </summary>
    public static void DeleteBeforeEntries(IJournal journal, ContentHash id)
    {
        journal.Persistent?.Snapshots?.Delete(id);
        Delete(journal, id, StoreKeys.Part, StoreKeys.PartBase, StoreKeys.Index, StoreKeys.Delivered, StoreKeys.FinalityChecked, StoreKeys.GivenUp);
        foreach (string prefix in (string[])[StoreKeys.PartEntry, StoreKeys.SetAside, StoreKeys.Result, StoreKeys.Allowance])
            foreach (var (key, _) in journal.Settings($"{prefix}{id}/")) journal.PutSetting(key, null);
    }

    /// <summary>
    /// Deletes the object's remaining settings, including its allow list. Call it after deleting the entries.
    /// Otherwise the entries would exist for a moment without an allow list, and any peer could fetch them.
    /// </summary>
    public static void DeleteAfterEntries(IJournal journal, ContentHash id) => Delete(journal, id,
        StoreKeys.JoinedBy, StoreKeys.Link, StoreKeys.LinkRefused, StoreKeys.LinkRefusalReported, StoreKeys.MissedRole,
        StoreKeys.ReportedRollbacks, StoreKeys.Unshared, StoreKeys.RelayDatabase,
        StoreKeys.Invited, StoreKeys.MetPeers, StoreKeys.AppliedAtOnce, StoreKeys.GroupFounded, StoreKeys.OwnPin, StoreKeys.ReceivedPin,
        StoreKeys.Original, StoreKeys.AttachmentPieces, StoreKeys.AppliedDevices, StoreKeys.UpkeepDone, StoreKeys.UpgradeDraft, StoreKeys.Audience);

    private static void Delete(IJournal journal, ContentHash id, params ReadOnlySpan<string> prefixes)
    {
        foreach (string prefix in prefixes) if (journal.TryGetSetting(prefix + id, out _)) journal.PutSetting(prefix + id, null);
    }
}
