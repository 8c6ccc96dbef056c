namespace Hhs.Groups;

/// <summary>The marks of the latest edits that pages have written to texts. They are stored with the writes, so an edit counts once across a start.</summary>
internal sealed class EditMarks(Diary diary)
{
    private Queue<ContentHash> Oldest => field ??= new(diary.All(Note.EditMark).Select(note => note.Key));

    public bool Has(string mark) => diary.Has(Note.EditMark, KeyOf(mark));

    /// <summary>Returns true if the edit with a mark was made on a version.</summary>
    public bool WasOn(string mark, Position? version) => diary.Find(Note.EditMark, KeyOf(mark))?.Span.SequenceEqual(BytesOf(version)) == true;

    public void Add(string mark, Position? version)
    {
        Oldest.Enqueue(KeyOf(mark));
        diary.Put(Note.EditMark, KeyOf(mark), BytesOf(version));
        if (Oldest.Count > Capacity) diary.Remove(Note.EditMark, Oldest.Dequeue());
    }

    private static ContentHash KeyOf(string mark) => ContentHash.Of(new FieldWriter().Text(mark).Written);

    private static byte[] BytesOf(Position? version) => [.. (version ?? Position.Empty).SelectMany(head => head.ToBytes())];

    private const int Capacity = 256;
}
