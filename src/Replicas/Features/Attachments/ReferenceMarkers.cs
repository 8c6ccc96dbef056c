using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>
/// Flags in the store (markers) that say which objects may refer to attachments.
/// Only flagged objects are scanned for references, so a store without attachments needs no scans.
/// </summary>
/// <remarks>A marker is stored before the entry that contains the reference, so a crash cannot leave a reference without a marker.</remarks>
internal static class ReferenceMarkers
{
    /// <summary>Returns whether a payload's stored JSON text may contain an attachment reference.</summary>
    public static bool MayContainReference(ReadOnlySpan<byte> json) => json.IndexOf("\"attachment\":\""u8) >= 0;

    /// <summary>Works like <see cref="MayContainReference"/> for JSON in any spelling. Only an escape by number can hide a letter.</summary>
    public static bool MaySpellReference(ReadOnlySpan<byte> json) => json.IndexOf("attachment"u8) >= 0 || json.IndexOf("\\u"u8) >= 0;

    public static bool Has(IJournal journal, ContentHash id) => journal.TryGetSetting(StoreKeys.AttachmentsIn + id, out _);

    public static void Set(IJournal journal, ContentHash id)
    {
        if (!Has(journal, id)) journal.PutSetting(StoreKeys.AttachmentsIn + id, ReadOnlyMemory<byte>.Empty);
    }

    public static void Remove(IJournal journal, ContentHash id) => journal.PutSetting(StoreKeys.AttachmentsIn + id, null);

    public static IReadOnlyList<ContentHash> MarkedObjects(IJournal journal) =>
        [.. journal.Settings(StoreKeys.AttachmentsIn).Select(mark => ContentHash.Parse(mark.Key.AsSpan(StoreKeys.AttachmentsIn.Length)))];
}
