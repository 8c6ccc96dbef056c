namespace Hhs.Groups;

/// <summary>The seed of a chapter, as far as this device knows it.</summary>
/// <param name="Entry">The id of the true key, or all zeros if the chapter has none.</param>
/// <param name="Bytes">The seed, or null if the chapter has none. An ended chapter without a seed is empty.</param>
/// <param name="Key">The chapter's key, or null likewise.</param>
/// <param name="IsCertain">False if the device has no box in the chapter, so that a further welcome can show an earlier true key.</param>
internal sealed record Seed(ContentHash Entry, byte[]? Bytes, byte[]? Key, bool IsCertain)
{
    /// <summary>The place after the block that has the true key, or null if the chapter has none.</summary>
    public ChapterPlace? Place { get; init; }
}

/// <summary>Finds each chapter's seed: that of its first true key in the sealed order. Source: docs/protocol/groups.md#keys.</summary>
/// <remarks>The diary has the verdict on each checked key, because a check costs one X25519 for each reader.</remarks>
internal sealed class ChapterSeeds(GroupLogs logs, ReceivedSecrets secrets, GroupEnvironment environment)
{
    private readonly Dictionary<ContentHash, (Situation When, Seed? Seed)> _known = [];
    private bool _isComputing;

    /// <summary>Returns a chapter's seed, or null while this device must wait for blocks, a welcome or the group's secret.</summary>
    public Seed? Of(Chapter chapter)
    {
        var log = chapter.End is null ? logs.Chapters.Of(chapter) : logs.Chapters.FindComplete(chapter);
        if (log is null || secrets.GroupSecret is not { } secret) return null;
        var situation = new Situation(chapter.End?.Id, log.Name, log.KeyBlocks.Count, secrets.Version, Roster.Head.Id);
        if (_known.TryGetValue(chapter.Id, out var known) && situation.Keeps(known.When, known.Seed)) return known.Seed;
        _isComputing = false;
        var seed = Find(chapter, log, secret);
        if (!_isComputing) _known[chapter.Id] = (situation, seed);
        return seed;
    }

    /// <summary>Returns true if this device has the whole of an ended chapter, but no box or welcome that opens it.</summary>
    public bool IsWithheld(Chapter chapter) => logs.Chapters.FindComplete(chapter) is not null && Of(chapter) is null && !_isComputing;

    /// <summary>Returns the number of a copy's first block with a key that this device has found true, or 0.</summary>
    public int KeyBlockIn(ChapterLog log) => log.KeyBlocks.FirstOrDefault(number =>
        log.BlockAt(number).Entries.Any(entry => logs.Diary.Find(Note.KeyCheck, entry.Id) is { Length: > HashBytes }));

    /// <summary>Returns the chapter's key that follows from an entry which this device has found true, or null.</summary>
    public byte[]? KeyIn(GroupEntry entry) => entry.Body is ChapterEntry.Key key && logs.Diary.Find(Note.KeyCheck, entry.Id) is { Length: > HashBytes } note
        ? GroupCrypto.ChapterKey(key.ChapterId, note.Span[HashBytes..], secrets.GroupSecret)
        : null;

    /// <summary>Returns every key that this device has ever had for a chapter, also on a branch that was undone.</summary>
    public IEnumerable<byte[]> AllKeysOf(ContentHash chapter) =>
        TrueSeeds().Where(each => each.Chapter == chapter).Select(each => GroupCrypto.ChapterKey(chapter, each.Seed.Span, secrets.GroupSecret));

    /// <summary>Decrypts the transactions among stored entries, of any branch.</summary>
    public IEnumerable<OpenedWrite> Open(IEnumerable<GroupEntry> entries) =>
        from chapter in entries.Where(entry => entry.Body is ChapterEntry.Transaction).GroupBy(entry => ((ChapterEntry)entry.Body).ChapterId)
        from key in AllKeysOf(chapter.Key)
        from write in chapter.Select(entry => OpenedWrite.TryOpen(logs.Group, entry, key)).OfType<OpenedWrite>()
        select write;

    /// <summary>The chapters of which this device has had a seed.</summary>
    public IEnumerable<ContentHash> OpenedChapters => TrueSeeds().Select(each => each.Chapter).Distinct();

    /// <summary>Returns a new key entry for a chapter, or null while X25519 is still being computed.</summary>
    public GroupEntry? TryCreateKey(Chapter chapter, MemberSecret device)
    {
        byte[] seed = GroupCrypto.Labelled("seed").Hash(chapter.Id).ToKey(GroupCrypto.RootOf(device));
        if (BoxesOf(chapter).TryCreate(seed) is not { } key) return null;
        var entry = GroupEntry.Sign(logs.Group, key, device.Signing);
        Record(entry, seed);
        return entry;
    }

    /// <summary>Deletes the seeds of all other chapters.</summary>
    public void KeepOnly(Predicate<ContentHash> isKept)
    {
        foreach (var (key, _) in logs.Diary.All(Note.KeyCheck).Where(note => !isKept(new FieldReader(note.Value).Hash())))
            logs.Diary.Remove(Note.KeyCheck, key);
        CheckAgain();
    }

    /// <summary>Forgets the results, because the device can now read with another key.</summary>
    public void CheckAgain() => _known.Clear();

    private Roster Roster => logs.Roster;

    private IEnumerable<(ContentHash Chapter, ReadOnlyMemory<byte> Seed)> TrueSeeds() =>
        logs.Diary.All(Note.KeyCheck).Where(note => note.Value.Length > HashBytes)
            .Select(note => (new FieldReader(note.Value).Hash(), note.Value[HashBytes..]));

    private Seed? Find(Chapter chapter, ChapterLog log, byte[] secret)
    {
        var blocks = log.KeyBlocks.TakeWhile(number => !(number > chapter.Last?.Count));
        var boxes = new Lazy<KeyBoxes>(() => BoxesOf(chapter), isThreadSafe: false);
        bool isCertain = true;
        foreach (var (entry, place) in blocks.SelectMany(KeysIn))
        {
            if (!logs.Diary.Has(Note.KeyCheck, entry.Id)) Check(entry, chapter, boxes.Value);
            if (_isComputing) return null;
            var verdict = logs.Diary.Find(Note.KeyCheck, entry.Id);
            if (verdict is { Length: > HashBytes } note)
            {
                byte[] seed = note[HashBytes..].ToArray();
                return new(entry.Id, seed, GroupCrypto.ChapterKey(chapter.Id, seed, secret), isCertain) { Place = place };
            }
            isCertain &= verdict is not null;
        }

        // Only a reader with a box may conclude by herself that the present chapter needs a key.
        if (chapter.End is null) return isCertain && FindBox(chapter) is not null ? new(default, null, null, IsCertain: true) : null;
        bool isEmpty = isCertain || secrets.ToldSeedsOf(chapter).Any(told => !told.AsSpan().ContainsAnyExcept((byte)0));
        return isEmpty ? new(default, null, null, isCertain) : null;

        IEnumerable<(GroupEntry, ChapterPlace)> KeysIn(int number)
        {
            var block = log.BlockAt(number);
            return block.Entries.Where(entry => entry.Body is ChapterEntry.Key).Select(entry => (entry, new ChapterPlace(chapter.Id, number, block.Id)));
        }
    }

    // A reader with a box gets a verdict on every key. Without one, a key has a verdict only if a welcome names its seed.
    private void Check(GroupEntry entry, Chapter chapter, KeyBoxes boxes)
    {
        var key = (ChapterEntry.Key)entry.Body;
        var box = FindBox(chapter);
        foreach (byte[] seed in box is var (index, scalar) ? [boxes.Open(key, index, scalar)] : secrets.ToldSeedsOf(chapter))
        {
            bool? isTrue = boxes.IsTrue(key, seed);
            _isComputing = isTrue is null;
            if (isTrue == true) Record(entry, seed);
            if (isTrue != false) return;
        }
        if (box is not null) Record(entry, []);
    }

    private void Record(GroupEntry key, byte[] seed) =>
        logs.Diary.Put(Note.KeyCheck, key.Id, new FieldWriter().Hash(((ChapterEntry)key.Body).ChapterId).Fixed(seed).ToArray());

    private (int Index, byte[] Scalar)? FindBox(Chapter chapter)
    {
        if (secrets.Keys().FirstOrDefault(key => Roster.ReaderAt(key.Signing.KeyId, chapter.Start) is not null) is not { } own) return null;
        return (Roster.ReadersAt(chapter.Start).TakeWhile(reader => reader.Key != own.Signing.KeyId).Count(), own.Derive("x25519"));
    }

    private KeyBoxes BoxesOf(Chapter chapter)
    {
        var points = new FieldWriter();
        foreach (var reader in Roster.ReadersAt(chapter.Start)) points.Fixed(reader.Point.Span);
        return new(chapter.Id, points.ToArray(), environment.Multiply);
    }

    private const int HashBytes = ContentHash.SizeBytes;

    /// <summary>The facts on which the search for a seed depends.</summary>
    private sealed record Situation(ContentHash? End, string Copy, int KeyBlocks, int Welcomes, ContentHash Head)
    {
        public bool Keeps(Situation earlier, Seed? seed) =>
            seed is { Bytes: not null, IsCertain: true } ? (End, Copy) == (earlier.End, earlier.Copy) : this == earlier;
    }
}
