namespace Hhs.Actors.Journal;

/// <summary>The settings of an object that a drop forgets. Each key is one of <see cref="StoreKeys"/> with the object's id behind it.</summary>
/// <remarks>
/// These stay: <see cref="StoreKeys.Left"/> and <see cref="StoreKeys.FormerHome"/> keep the object away, <see cref="StoreKeys.LinkEnd"/> is about
/// invitations that are still open at peers, and the keeper of attachments clears its own keys. A relay clears <see cref="StoreKeys.Relay"/>.
/// </remarks>
internal static class DroppedKeys
{
    /// <summary>Forgets what stands on the object's entries. Call it before they go: after a crash it would not fit those that come anew.</summary>
    public static void ForgetBeforeEntries(IJournal journal, ContentHash id)
    {
        Forget(journal, id, StoreKeys.Part, StoreKeys.PartBase, StoreKeys.Index);
        foreach (string numbered in (string[])[StoreKeys.PartEntry, StoreKeys.SetAside])
            foreach (var (key, _) in journal.Settings($"{numbered}{id}/")) journal.PutSetting(key, null);
    }

    /// <summary>Forgets the rest. Call it after the entries have gone: without its allow list, an object is offered to everyone.</summary>
    public static void ForgetAfterEntries(IJournal journal, ContentHash id) => Forget(journal, id,
        StoreKeys.JoinedBy, StoreKeys.Link, StoreKeys.LinkRefused, StoreKeys.Invited, StoreKeys.Met,
        StoreKeys.Original, StoreKeys.Quiet, StoreKeys.Heard, StoreKeys.Tended, StoreKeys.Audience);

    private static void Forget(IJournal journal, ContentHash id, params ReadOnlySpan<string> prefixes)
    {
        foreach (string prefix in prefixes) if (journal.TryGetSetting(prefix + id, out _)) journal.PutSetting(prefix + id, null);
    }
}
