using Hhs.Actors.Journal;

namespace Hhs.Groups;

/// <summary>Remembers the seals of dropped chapters, so that a device which comes late can still learn that its blocks are of another branch.</summary>
/// <remarks>
/// A chapter's list has the beginning of each id, which is enough to find accidents. It is named by the last seal, which the roster has.
/// Source: docs/protocol/groups.md#forks.
/// </remarks>
internal sealed class DroppedSeals(GroupLogs logs)
{
    private (Chapter? First, List<Chapter> Chapters) _missing;

    /// <summary>Lists the seals of the chapters before a given one, and deletes the oldest lists. Call it while the blocks are still here.</summary>
    public void BeforeDrop(Chapter firstKept)
    {
        // An erasure leaves no older record in the store.
        Archive.Compact();
        var kept = KeptBefore(firstKept).Select(chapter => chapter.Last!.Tip);
        foreach (var last in Archive.All(Note.SealList).Select(note => note.Key).Except(kept)) Archive.Remove(Note.SealList, last);
        foreach (var chapter in MissingBefore(firstKept).IntersectBy(logs.Chapters.Stored, chapter => chapter.Id).ToList()) TryAdd(chapter, ListOf(chapter));
    }

    /// <summary>Returns the chapters before a given one whose lists this node would keep, but lacks. The newest comes first.</summary>
    public IReadOnlyList<Chapter> MissingBefore(Chapter first)
    {
        if (_missing.First != first) _missing = (first, [.. KeptBefore(first).Where(IsMissing)]);
        return _missing.Chapters;
    }

    public bool IsMissing(Chapter chapter) => chapter.Last is { Count: > 1 } last && Find(last.Tip) is null;

    public ReadOnlyMemory<byte>? Find(ContentHash lastSeal) => Archive.Find(Note.SealList, lastSeal);

    /// <summary>Stores an ended chapter's list. Returns false if it has the wrong length.</summary>
    public bool TryAdd(Chapter chapter, ReadOnlyMemory<byte> list)
    {
        if (list.Length != CountOf(chapter) * PrefixBytes) return false;
        Archive.Put(Note.SealList, chapter.Last!.Tip, list.ToArray());
        _missing = default;
        return true;
    }

    /// <summary>Returns true if a place before a chapter's end is known to be on another branch. This node does not have the chapter whole.</summary>
    /// <remarks>Without a list, the only sign is a peer's block that did not fit, and has started a new copy.</remarks>
    public bool Contradict(Chapter chapter, ChapterPlace place)
    {
        if (place.Count == 0) return false;
        var list = Find(chapter.Last!.Tip) ?? default;
        return !(Contains(list.Span, chapter.Last, place) ?? logs.Chapters.Of(chapter).Reaches(place));
    }

    /// <summary>Returns whether an ended chapter's list has the seal of a place, or null if the list does not reach that place.</summary>
    public static bool? Contains(ReadOnlySpan<byte> list, ChapterPlace last, ChapterPlace place)
    {
        int back = last.Count - place.Count;
        if (back <= 0 || back > list.Length / PrefixBytes) return null;
        return list[^(back * PrefixBytes)..].StartsWith(PrefixOf(place.Tip));
    }

    private Diary Archive => logs.Diary.Archive;

    private IEnumerable<Chapter> KeptBefore(Chapter first)
    {
        for (int index = first.Index - 1, seals = 0; index >= Math.Max(0, first.Index - ChaptersMax) && seals < SealsMax; index--)
        {
            var chapter = logs.Roster.Chapters[index];
            seals += CountOf(chapter);
            yield return chapter;
        }
    }

    // A damaged old block must not hold up an erasure.
    private byte[] ListOf(Chapter chapter)
    {
        try
        {
            if (logs.Chapters.FindComplete(chapter) is not { } log) return [];
            return [.. Enumerable.Range(chapter.Last!.Count - CountOf(chapter), CountOf(chapter)).SelectMany(number => PrefixOf(log.SealAt(number).Id))];
        }
        catch (Exception damage) when (damage is InvalidDataException or JournalException { Fault: JournalFault.DamagedRecord })
        {
            return [];
        }
    }

    private static int CountOf(Chapter chapter) => Math.Clamp(chapter.Last!.Count - 1, 0, SealsMax);

    private static byte[] PrefixOf(ContentHash id) => id.ToBytes()[..PrefixBytes];

    // A list must fit into one piece.
    private const int PrefixBytes = 4, SealsMax = 65_536, ChaptersMax = 256;
}
