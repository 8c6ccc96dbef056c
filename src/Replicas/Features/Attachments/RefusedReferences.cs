using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>The settings that remember the attachments of refused or wiped writes, whose entries are no longer in any log.</summary>
internal static class RefusedReferences
{
    /// <summary>The prefix of the settings that hold refused writes as JSON. Their attachments are kept, because the user may write them again.</summary>
    public const string WritesPrefix = LoginDeviceKeys.Refused;

    /// <summary>The prefix of the settings that list the attachments which the server lacks for saved writes. They are kept even after a wipe.</summary>
    public const string MissingPrefix = LoginDeviceKeys.MissingFiles;

    /// <summary>
    /// Returns the name of the setting which says that a refused write has referred to an attachment. Its value is the object's id.
    /// Without it, the attachment of a dismissed write would look like a new one that the app is about to use.
    /// </summary>
    public static string MarkerOf(ContentHash attachment) => MarkerPrefix + attachment;

    public static bool IsMarked(IJournal journal, ContentHash attachment) => journal.TryGetSetting(MarkerOf(attachment), out _);

    /// <summary>Returns the attachments of an object's refused writes, including the dismissed ones.</summary>
    public static IEnumerable<ContentHash> MarkedBy(IJournal journal, ContentHash objectId) => journal.Settings(MarkerPrefix)
        .Where(marker => marker.Value.Span.SequenceEqual(objectId.ToBytes()))
        .Select(marker => ContentHash.Parse(marker.Key.AsSpan(MarkerPrefix.Length)));

    private const string MarkerPrefix = LoginDeviceKeys.RefusedFile;
}
