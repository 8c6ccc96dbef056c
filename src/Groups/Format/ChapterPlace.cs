namespace Hhs.Groups;

/// <summary>A place in a chapter: after its first <c>Count</c> seals, of which <c>Tip</c> is the last.</summary>
/// <param name="ChapterId">The chapter's id, which is that of the roster seal that began it.</param>
/// <param name="Count">The number of seals.</param>
/// <param name="Tip">The id of the last seal, or of the chapter if there is none.</param>
internal sealed record ChapterPlace(ContentHash ChapterId, int Count, ContentHash Tip)
{
    public static ChapterPlace StartOf(ContentHash chapter) => new(chapter, 0, chapter);

    public static ChapterPlace Read(FieldReader reader)
    {
        var place = new ChapterPlace(reader.Hash(), reader.Int(), reader.Hash());
        reader.Require(place.Count > 0 || place.Tip == place.ChapterId, "a chapter without seals has no last seal");
        return place;
    }

    public static ChapterPlace? ReadOptional(FieldReader reader) => reader.Flag() ? Read(reader) : null;

    public static void WriteOptional(FieldWriter writer, ChapterPlace? place)
    {
        writer.Flag(place is not null);
        place?.Write(writer);
    }

    public FieldWriter Write(FieldWriter writer) => writer.Hash(ChapterId).Int(Count).Hash(Tip);
}
