namespace Hhs.Groups;

/// <summary>The final state that a device has shown on a branch which it may have left. It is kept until the device has read the new line.</summary>
/// <param name="State">The state.</param>
/// <param name="Place">The last block that the device has read.</param>
/// <param name="At">The roster seal at which it has read that block.</param>
/// <param name="FirstChapter">The chapter of its <see cref="Origin"/>. It no longer has the writes before that.</param>
internal sealed record LeftBranch(GroupState State, ChapterPlace Place, ContentHash At, ContentHash FirstChapter)
{
    /// <summary>True if the device was apart, so the line is known to lack some of its seals.</summary>
    public bool WasApart { get; init; }

    /// <summary>The file of the state, or null while that is only in memory.</summary>
    public ContentHash? File { get; private set; }

    /// <summary>Returns the stored branches, except those whose file is damaged.</summary>
    public static IEnumerable<LeftBranch> In(GroupLogs logs)
    {
        foreach (var (_, note) in logs.Diary.All(Note.LeftState))
        {
            var reader = new FieldReader(note);
            var (place, saved) = (ChapterPlace.Read(reader), new Origin(reader.Hash(), reader.Hash(), reader.Hash(), reader.Bytes().ToArray(), default));
            if (saved.TryLoad(logs.Files) is { } state)
                yield return new(state, place, reader.Hash(), saved.Chapter) { WasApart = reader.Flag(), File = saved.File };
        }
    }

    public void Save(GroupLogs logs, IRandomSource random)
    {
        var saved = Origin.Of(State, FirstChapter, logs.Files, random);
        var note = Place.Write(new()).Hash(FirstChapter).Hash(saved.File).Hash(saved.Digest).Bytes(saved.Key).Hash(At).Flag(WasApart);
        logs.Diary.Put(Note.LeftState, Place.Tip, note.ToArray());
        File = saved.File;
    }

    /// <summary>Returns the blocks of this branch that the line lacks. The device must have read the line up to <paramref name="current"/>.</summary>
    public IEnumerable<Block> BlocksLeft(GroupLogs logs, GroupState current)
    {
        bool hasForked = WasApart || !logs.Roster.Has(At) || State.Numbers.Any(device => device.Value > current.Numbers[device.Key]);
        return EndsIn(logs.RosterLog.LineTo(At)).SelectMany(end => BlocksLeftBefore(end, logs, hasForked));
    }

    /// <summary>Returns the last place that the device has read in each chapter, given the roster up to <see cref="At"/>.</summary>
    public IEnumerable<ChapterPlace> EndsIn(Roster? branch)
    {
        var chapters = branch?.Chapters.SkipWhile(chapter => chapter.Id != FirstChapter) ?? [];
        return chapters.TakeWhile(chapter => chapter.Id != Place.ChapterId).Select(chapter => chapter.Last).OfType<ChapterPlace>().Append(Place);
    }

    private static IEnumerable<Block> BlocksLeftBefore(ChapterPlace end, GroupLogs logs, bool hasForked)
    {
        var chapter = logs.Roster.FindChapter(end.ChapterId);
        if (chapter?.Last == end || logs.Chapters.CopiesOf(end.ChapterId).FirstOrDefault(copy => copy.Stores(end)) is not { } read) return [];
        var blocks = Enumerable.Range(1, end.Count).Reverse().Select(number => (Number: number, Block: read.BlockAt(number)));
        if (chapter is null) return blocks.Select(each => each.Block);

        // The device has skipped the rest of this chapter. Without a sign of a fork, it was only behind.
        if (chapter.Last is { } last && logs.Chapters.FindComplete(chapter) is null)
            return hasForked || end.Count >= last.Count || logs.DroppedSeals.Contradict(chapter, end) ? blocks.Select(each => each.Block) : [];
        return blocks.TakeWhile(each => !logs.Chapters.Reaches(chapter, new(chapter.Id, each.Number, each.Block.Id))).Select(each => each.Block);
    }
}
