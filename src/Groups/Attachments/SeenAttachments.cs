using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>The attachments that a device has seen in transactions and bases. It remembers them, so that they can be deleted after their items.</summary>
internal sealed class SeenAttachments(GroupLogs logs, GroupReader reader, Outbox outbox, GroupEnvironment environment)
{
    public List<ContentHash> All => logs.Diary.All(Note.SeenAttachment).ConvertAll(note => note.Key);

    public static IEnumerable<ContentHash> In(OpenedWrite write) => In(write.Plain.Json.Span);

    public static IEnumerable<ContentHash> In(ReadOnlySpan<byte> json)
    {
        if (!ReferenceMarkers.MayContainReference(json)) return [];
        var finder = new ReferenceFinder([]);
        finder.SearchPayload(json);
        return finder.References.Select(file => file.Id);
    }

    public void OnJudged(OpenedWrite write) => Add(In(write));

    /// <summary>Notes the attachments of the items that the device begins with. It will not see the transactions that wrote them.</summary>
    public void OnBegun(GroupState start) => Add(In(start.Items));

    /// <summary>Returns the attachments of the final items and of the outbox. The device must have a state.</summary>
    public HashSet<ContentHash> FindLive() => [.. In(reader.Final!.State.Items), .. outbox.After(0).SelectMany(In)];

    /// <summary>Notes that attachments were deleted here. Each is remembered until the next drop, because a relay may still ask.</summary>
    public void OnDeleted(IEnumerable<ContentHash> files)
    {
        foreach (var file in files)
        {
            if (logs.Diary.Find(Note.SeenAttachment, file) is { IsEmpty: true }) logs.Diary.Put(Note.SeenAttachment, file, Deleted);
            else logs.Diary.Remove(Note.SeenAttachment, file);
        }
    }

    private void Add(IEnumerable<ContentHash> files)
    {
        foreach (var file in files.Where(file => logs.Diary.Find(Note.SeenAttachment, file) is not { IsEmpty: true }))
        {
            logs.Diary.Put(Note.SeenAttachment, file, default);
            environment.Attachments?.Allow(file);   // This device may be a relay too.
        }
    }

    private static IEnumerable<ContentHash> In(GroupItems items) =>
        items.Stored.SelectMany(map => map.Items.Containing(ReferenceMarkers.MayContainReference)).SelectMany(item => In(item.Text));

    private static readonly byte[] Deleted = [1];
}
