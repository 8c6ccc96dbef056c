using Hhs.Model.Settling;

namespace Hhs.Groups;

/// <summary>Reads the sealed chapters of the line, as far as blocks and seeds have arrived. All that it has read is final.</summary>
/// <remarks>
/// It goes back only for an owner's takeover, on its user's word, or if a later welcome has shown that a chapter had another seed.
/// Until the new line can be read, the device keeps showing the old state. Source: docs/protocol/groups.md#chapters.
/// </remarks>
internal sealed class GroupReader(GroupLogs logs, ChapterSeeds seeds, BaseLoader loader, BaseChecker bases)
{
    private (ContentHash Chapter, byte[]? Key) _lastKey;

    /// <summary>The state so far, or null if the device has none yet.</summary>
    public FinalState? Final { get; private set; }

    /// <summary>True if the device has read all that it has of the present chapter.</summary>
    public bool IsCurrent { get; private set; }

    /// <summary>True if the line lacks blocks that the device has read, and it may not go back.</summary>
    public bool IsCutOff { get; private set; }

    public SealerChosen Choice { get; } = new(logs.Diary);

    /// <summary>True if the user has asked for the newest base. It may lack writes of this device's state, which may be false.</summary>
    public bool AcceptsAnyBase { get; set; }

    /// <summary>The present chapter's seed, if <see cref="IsCurrent"/>.</summary>
    public Seed? PresentSeed { get; private set; }

    /// <summary>The newest roster seal of the chapter that is being read. A takeover by this device follows it.</summary>
    public ContentHash At { get; set; }

    /// <summary>The key entries with which chapters were read on the word of a welcome, by chapter.</summary>
    public Dictionary<ContentHash, ContentHash> Guesses { get; } = [];

    /// <summary>The entries and items that this instance has read, as a measure of the work that a snapshot saves.</summary>
    public long Work { get; private set; }

    /// <summary>Returns a transaction that was decrypted before its seal came, or null.</summary>
    public Func<ContentHash, OpenedWrite?> FindOpened { get; set; } = _ => null;

    public event OnJudged? Judged;

    /// <summary>Raised when the state is replaced. The argument is true if blocks that were read may be undone.</summary>
    public event Action<FinalState, bool>? Replaced;

    /// <summary>Raised after <see cref="Replaced"/>, if the state is that of a base. The second argument is the origin that the base replaces.</summary>
    public event Action<FinalState, Origin?>? BaseLoaded;

    /// <summary>The chapter that is being read, or null if the line lacks it.</summary>
    public Chapter? Chapter => Final is null ? null : Roster.FindChapter(Final.Place.ChapterId);

    public void Replace(FinalState state, bool isRewind)
    {
        Final = state;
        if (isRewind) logs.Diary.Remove(Note.ReadUpTo);
        Replaced?.Invoke(state, isRewind);
    }

    public void Advance()
    {
        (IsCurrent, PresentSeed, IsCutOff) = (false, null, false);
        if (loader.FirstChapter is null) LoadBase();
        if (Final is null) LoadOrigin();
        if (Final is null) return;
        if (MustReadAgain() && loader.TryLoadOrigin() is { } origin) Restart(origin, isRewind: true);
        while (Chapter is { } chapter && TryFinish(chapter)) Final.Enter(Roster.Chapters[chapter.Index + 1]);
        if (IsCurrent) Choice.End();
        if (loader.MustSkip || !IsLockedOut()) return;
        loader.MustSkip = true;
        Advance();
    }

    /// <summary>Deletes the notes about all other chapters.</summary>
    public void KeepOnly(Predicate<ContentHash> isKept)
    {
        foreach (var chapter in Guesses.Keys.Where(chapter => !isKept(chapter)).ToList()) Guesses.Remove(chapter);
        if (Bookmark.In(logs.Diary) is { } mark && !isKept(mark.Place.ChapterId)) logs.Diary.Remove(Note.ReadUpTo);
    }

    /// <summary>Returns the key with which a chapter was read and the number of its block, or null if the chapter is empty.</summary>
    /// <remarks>An ended chapter has no seed until it is whole, although the device may have read its first blocks.</remarks>
    public (byte[] Key, int Block)? KeyOf(Chapter chapter)
    {
        if (seeds.Of(chapter) is { Key: { } key, Place: { } place }) return (key, place.Count);
        return Bookmark.In(logs.Diary) is { } mark && mark.Place.ChapterId == chapter.Id ? (mark.Key, seeds.KeyBlockIn(logs.Chapters.Of(chapter))) : null;
    }

    /// <summary>Reads the kept chapters again, and returns their writes with the verdicts, the oldest first.</summary>
    public IEnumerable<(OpenedWrite Write, int At, SettledVerdict Verdict)> History()
    {
        if (loader.FirstChapter is not { } first || loader.Origin!.TryLoad(logs.Files) is not { } start) yield break;
        var (replay, found) = (new FinalState(first.Id, start), new List<(OpenedWrite, int, SettledVerdict)>());
        foreach (var chapter in Roster.Chapters.Skip(first.Index).TakeWhile(each => each.Index <= Chapter?.Index))
        {
            if (seeds.Of(chapter) is not { Key: { } key, Place.Count: var keyBlock }) continue;
            replay.Enter(chapter);
            for (int number = 1; number <= logs.Chapters.CountOf(chapter); number++)
            {
                var block = logs.Chapters.Of(chapter).BlockAt(number);
                replay.Read(block, Roster, keyBlock, entry => OpenedWrite.TryOpen(logs.Group, entry, key), Add);
                foreach (var write in found) yield return write;
                found.Clear();
            }
        }

        void Add(OpenedWrite write, int at, SettledVerdict verdict, GroupItems after) => found.Add((write, at, verdict));
    }

    private Roster Roster => logs.Roster;

    private void LoadBase()
    {
        var former = loader.Origin;
        var kept = Chapter is { } chapter && !MayGoBack(chapter) && !AcceptsAnyBase ? Final!.State : null;
        if (kept is not null && LacksPlace(Chapter!)) return;
        if (loader.TryLoadNewest(kept) is not { } loaded)
        {
            IsCutOff = kept is not null && loader.LacksWritesOf(kept);
            return;
        }
        AcceptsAnyBase = false;
        Restart(loaded, isRewind: Final is not null);
        BaseLoaded?.Invoke(loaded, former);
    }

    // The line may lack the origin's chapter. An owner can then still take over from there, if the line's base never comes.
    private void LoadOrigin()
    {
        if (loader is not { Origin: not null, MustSkip: false } || loader.TryLoadOrigin() is not { } saved) return;
        At = saved.Place.ChapterId;
        Restart(saved, isRewind: false);
    }

    // The sealer alone cannot undo a final write, nor can a stored repair.
    private bool MayGoBack(Chapter chapter) => Choice.IsMade || Roster.Find(Roster.Term.Id)!.Number >= chapter.End?.Number;

    // Returns true if the line is known to lack the last block that the device has read.
    private bool LacksPlace(Chapter chapter)
    {
        var place = Final!.Place;
        if (chapter.Last is not { } last) return logs.Chapters.Of(chapter) is var log && log.Tip != place && !log.Reaches(place);
        if (place.Count >= last.Count) return place != last;
        if (logs.Chapters.FindComplete(chapter) is { } whole) return !whole.Reaches(place);
        return loader.MustSkip && logs.DroppedSeals.Contradict(chapter, place);
    }

    private void Restart(FinalState state, bool isRewind)
    {
        Guesses.Clear();
        if (isRewind) bases.CheckAgainFrom(Roster.FindChapter(state.Place.ChapterId)!);
        Work += state.State.Items.Maps.Sum(map => state.State.Items[map.Name]!.Count);
        Replace(state, isRewind);
    }

    private bool MustReadAgain()
    {
        if (loader.FirstChapter is not { } first || Choice.AwaitsLine) return false;
        if (Chapter is null) return Roster.Chapters.Skip(first.Index).SkipLast(1).All(chapter => logs.Chapters.FindComplete(chapter) is not null);
        return Guesses.Any(guess => Roster.FindChapter(guess.Key) is { } chapter && seeds.Of(chapter) is { } seed && seed.Entry != guess.Value);
    }

    // A member who returns gets no seeds from before her new base, so she goes on from there.
    private bool IsLockedOut()
    {
        if (Chapter is not { End: { } end } chapter || Roster.Bases is not [.., var newest] || newest.Number < end.Number) return false;
        return seeds.IsWithheld(chapter) && seeds.Of(Roster.ChapterAt(newest.Number))?.Key is not null;
    }

    // Reads one chapter as far as possible. Returns true if it has ended, and is read whole.
    private bool TryFinish(Chapter chapter)
    {
        MoveAt(chapter);
        if (chapter.End is not null || logs.Chapters.HasCopies(chapter)) KeepPlace(chapter);
        bool lacksPlace = LacksPlace(chapter);
        if (Choice.AwaitsLine && (chapter.End is null || lacksPlace)) return false;
        if (lacksPlace && !MayGoBack(chapter))
        {
            IsCutOff = true;
            return false;
        }

        var log = chapter.End is null ? logs.Chapters.Of(chapter) : logs.Chapters.FindComplete(chapter);
        if (log is null || chapter.Format > GroupLimits.Format) return false;
        if (lacksPlace)
        {
            Replace(new(chapter.Id, Final!.Start), isRewind: true);
            MoveAt(chapter);
        }

        if (seeds.Of(chapter) is not { } seed) return false;
        logs.Chapters.Keep(log);
        if (!seed.IsCertain) Guesses[chapter.Id] = seed.Entry;
        bases.Check(chapter, Final!.Start, seed.Key);
        if (seed.Key is { } key) ReadBlocks(log, logs.Chapters.CountOf(chapter), key, seed.Place!.Count);
        if (chapter.End is null) (IsCurrent, PresentSeed) = (true, seed);
        if (Bookmark.In(logs.Diary)?.Place.ChapterId == chapter.Id) logs.Diary.Remove(Note.ReadUpTo);
        return chapter.End is not null;
    }

    // Blocks that were read on another line may name seals that this one lacks. A takeover from them must follow that line.
    private void MoveAt(Chapter chapter)
    {
        var newest = Roster.Line[(chapter.End?.Number ?? Roster.Line.Count) - 1].Id;
        if (At != newest && logs.Chapters.CopiesOf(chapter.Id).Any(copy => copy.Reaches(Final!.Place))) At = newest;
    }

    // An ended chapter is read only when it is whole, and only up to its last seal. A restart must not hide the writes that were final before.
    private void KeepPlace(Chapter ended)
    {
        var place = Final!.Place;
        if (Bookmark.In(logs.Diary) is not { } mark || mark.Place.ChapterId != ended.Id)
        {
            if (place.Count > 0 && _lastKey.Chapter == ended.Id) new Bookmark(place, _lastKey.Key!, Guesses.GetValueOrDefault(ended.Id)).Save(logs.Diary);
            return;
        }
        if (place.Count >= mark.Place.Count || logs.Chapters.CopiesOf(ended.Id).FirstOrDefault(copy => copy.Reaches(mark.Place)) is not { } log) return;
        if (mark.Guess != default) Guesses[ended.Id] = mark.Guess;
        ReadBlocks(log, mark.Place.Count, mark.Key, seeds.KeyBlockIn(log));
    }

    private void ReadBlocks(ChapterLog log, int count, byte[] key, int keyBlock)
    {
        _lastKey = (Final!.Place.ChapterId, key);
        while (Final.Place.Count < count)
        {
            var block = log.BlockAt(Final.Place.Count + 1);
            Final.Read(block, Roster, keyBlock, Open, Judged!);
            Work += block.Entries.Count;
        }

        OpenedWrite? Open(GroupEntry entry) => FindOpened(entry.Id) ?? OpenedWrite.TryOpen(logs.Group, entry, key);
    }
}
