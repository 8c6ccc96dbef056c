using Hhs.Actors.Journal;

namespace Hhs.Actors.Attachments;

/// <summary>The settings that remember the attachments of refused writes, whose entries are no longer in any log.</summary>
internal static class RefusedReferences
{
    /// <summary>The prefix of the settings that hold refused writes as JSON. Their attachments are kept, because the user may write them again.</summary>
    public const string WritesPrefix = StoreKeys.Login + "refused/";

    /// <summary>
    /// Returns the name of the setting which says that a refused write has referred to an attachment.
    /// Without it, the attachment of a dismissed write would look like a new one that the app is about to use.
    /// </summary>
    public static string MarkerOf(ContentHash attachment) => $"{StoreKeys.Login}refused-file/{attachment}";

    public static bool IsMarked(IJournal journal, ContentHash attachment) => journal.TryGetSetting(MarkerOf(attachment), out _);
}
