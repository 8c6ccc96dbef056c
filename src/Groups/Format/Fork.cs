namespace Hhs.Groups;

/// <summary>Two seals of one sealer that cannot both hold. A stored repair has them as its proof.</summary>
/// <remarks>Source: docs/protocol/groups.md#stored-repairs.</remarks>
/// <param name="One">A seal.</param>
/// <param name="Other">The seal that contradicts it.</param>
/// <param name="Start">The reign of two roster seals, or else the chapter. Either is the id of a roster seal.</param>
/// <param name="IsInChapter">True if the seals disagree about a chapter.</param>
/// <param name="Agreed">The number of the roster's or the chapter's seals that a repair must keep.</param>
internal sealed record Fork(GroupEntry One, GroupEntry Other, ContentHash Start, bool IsInChapter, int Agreed)
{
    public bool IsSigned => One.IsSigned && Other.IsSigned;

    /// <summary>Returns the fork of two seals, or null if they do not contradict each other.</summary>
    public static Fork? Of(GroupEntry one, GroupEntry other)
    {
        if (one.Author != other.Author || one.Id == other.Id) return null;
        return (one.Body, other.Body) switch
        {
            (RosterSeal a, RosterSeal b) when a.Reign == b.Reign && a.Number == b.Number => new(one, other, a.Reign, false, a.Number - 1),
            (ChapterSeal a, ChapterSeal b) when a.After.ChapterId == b.After.ChapterId && a.Number == b.Number =>
                new(one, other, a.After.ChapterId, true, a.After.Count),
            (RosterSeal { Ending: { } last }, ChapterSeal b) when IsLeftOut(b, other.Id, last) =>
                new(one, other, last.ChapterId, true, Math.Min(last.Count, b.After.Count)),
            _ => null,
        };
    }

    /// <summary>Returns null after an error, which the reader then has.</summary>
    public static Fork? Read(FieldReader reader, ContentHash group)
    {
        var (one, other) = (ReadSeal(reader, group), ReadSeal(reader, group));
        var fork = one is null || other is null ? null : Of(one, other);
        reader.Require(fork is not null, "the seals do not contradict each other");
        return fork;
    }

    public FieldWriter Write(FieldWriter writer) => writer.Bytes(One.Bytes.Span).Bytes(Other.Bytes.Span);

    private static bool IsLeftOut(ChapterSeal seal, ContentHash id, ChapterPlace last) =>
        seal.After.ChapterId == last.ChapterId && seal.Number >= last.Count && id != last.Tip;

    // The kind is checked first, because takeovers inside takeovers would nest without end.
    private static GroupEntry? ReadSeal(FieldReader reader, ContentHash group)
    {
        var bytes = reader.Bytes();
        bool isSeal = bytes.Span is [(byte)EntryKind.RosterSeal or (byte)EntryKind.ChapterSeal, ..];
        return isSeal ? GroupEntry.TryRead(group, bytes, out _) : null;
    }
}
