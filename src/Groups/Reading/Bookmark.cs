namespace Hhs.Groups;

/// <summary>How far a device had read a chapter when it ended. After a restart, the device shows these writes again, even if it lacks the rest.</summary>
/// <param name="Place">The last block that was read.</param>
/// <param name="Key">The key with which it was read.</param>
/// <param name="Guess">The chapter's entry in <see cref="GroupReader.Guesses"/>, or all zeros.</param>
internal sealed record Bookmark(ChapterPlace Place, byte[] Key, ContentHash Guess)
{
    public static Bookmark? In(Diary diary)
    {
        if (diary.Find(Note.ReadUpTo) is not { } note) return null;
        var reader = new FieldReader(note);
        return new(ChapterPlace.Read(reader), reader.Bytes().ToArray(), reader.Hash());
    }

    public void Save(Diary diary) => diary.Put(Note.ReadUpTo, default, Place.Write(new()).Bytes(Key).Hash(Guess).ToArray());
}
