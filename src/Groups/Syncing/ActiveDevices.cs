namespace Hhs.Groups;

/// <summary>The keys that have taken part in the group by themselves. A manager can add and remove anybody's card without asking.</summary>
internal sealed class ActiveDevices(GroupLogs logs)
{
    /// <summary>Notes a member's node that has opened the group on this relay. The note outlives the chapters that she has written to.</summary>
    public void Add(KeyId node)
    {
        if (!logs.Diary.Has(Note.ActiveDevice, node.Hash)) logs.Diary.Put(Note.ActiveDevice, node.Hash, default);
    }

    public HashSet<KeyId> FindAll() =>
    [
        .. logs.Roster.Line.Select(seal => seal.Author),
        .. logs.Chapters.Stored.Select(logs.Roster.FindChapter).OfType<Chapter>().SelectMany(chapter => logs.Chapters.Of(chapter).Claims.Writers),
        .. logs.Diary.All(Note.ActiveDevice).Select(note => new KeyId(note.Key)),
    ];
}
