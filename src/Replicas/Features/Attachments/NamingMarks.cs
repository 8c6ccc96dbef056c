namespace Hhs.Actors.Journal;

/// <summary>Marks of the objects that may name attachments. Only those are looked into, so a store without attachments pays nothing.</summary>
/// <remarks>A mark is stored before the entry that calls for it: no crash comes between a reference and its mark.</remarks>
internal static class NamingMarks
{
    /// <summary>Whether JSON text, as payloads are stored, can have a reference.</summary>
    public static bool AreCalledFor(ReadOnlySpan<byte> json) => json.IndexOf("\"attachment\":\""u8) >= 0;

    public static bool Has(IJournal journal, ContentHash id) => journal.TryGetSetting(StoreKeys.AttachmentsIn + id, out _);

    public static void Set(IJournal journal, ContentHash id)
    {
        if (!Has(journal, id)) journal.PutSetting(StoreKeys.AttachmentsIn + id, ReadOnlyMemory<byte>.Empty);
    }

    public static void Forget(IJournal journal, ContentHash id) => journal.PutSetting(StoreKeys.AttachmentsIn + id, null);

    public static IReadOnlyList<ContentHash> In(IJournal journal) =>
        [.. journal.Settings(StoreKeys.AttachmentsIn).Select(mark => ContentHash.Parse(mark.Key.AsSpan(StoreKeys.AttachmentsIn.Length)))];
}
