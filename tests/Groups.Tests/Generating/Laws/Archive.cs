using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>All that any party has written in one history, on every branch. The laws read it, and so do the hostile parties.</summary>
internal sealed class Archive
{
    private readonly OrderedDictionary<ContentHash, Line> _lines = [];
    private readonly OrderedDictionary<ContentHash, Block> _chapterBlocks = [];
    private readonly OrderedDictionary<ContentHash, GroupEntry> _entries = [];
    private readonly Dictionary<Line, TimeSpan> _sealedAt = [];
    private readonly TestNetwork _network;

    public Archive(TestNetwork network)
    {
        (_network, Group, GroupSecret) = (network, network.Create.Hash, network.GroupSecret);
        _lines.Add(Group, new(network.Ann.Replica.RosterLog.Create, network.Ann.Roster.Line[0]));
    }

    public ContentHash Group { get; }

    public byte[] GroupSecret { get; }

    public IReadOnlyList<Line> Lines => _lines.Values;

    public IReadOnlyList<Block> ChapterBlocks => _chapterBlocks.Values;

    /// <summary>The requests, keys, welcomes and transactions.</summary>
    public IReadOnlyList<GroupEntry> Entries => _entries.Values;

    /// <summary>The pieces of bases, by their hashes.</summary>
    public Dictionary<ContentHash, byte[]> Pieces { get; } = [];

    /// <summary>The entries of hostile parties, and of devices that they have misled.</summary>
    public HashSet<ContentHash> Untrusted { get; } = [];

    /// <summary>The seed of each key entry, or null for a false one.</summary>
    public Dictionary<ContentHash, byte[]?> Seeds { get; } = [];

    public Line this[ContentHash seal] => _lines[seal];

    /// <summary>Returns the line that a roster's block makes, or null if the product refuses the block.</summary>
    public Line? TryExtend(Block block)
    {
        if (_lines.TryGetValue(block.Id, out var known)) return known;
        if (!_lines.TryGetValue(((LineSeal)block.Seal.Body).After, out var before)) return null;
        if (RosterJudge.JudgeBlock(before.Roster, block).JudgedSeal is not { } decision) return null;
        var line = _lines[block.Id] = before.Extend(block, decision);
        _sealedAt[line] = _network.Elapsed;
        RosterAudit.Check(line);
        return line;
    }

    /// <summary>Returns the true time since a seal was written.</summary>
    public TimeSpan AgeOf(Line line) => _network.Elapsed - _sealedAt[line];

    /// <summary>Returns true if the entry is new.</summary>
    public bool Add(GroupEntry entry) => _entries.TryAdd(entry.Id, entry);

    public void AddChapterBlock(Block block) => _chapterBlocks.TryAdd(block.Id, block);

    public IEnumerable<GroupEntry> EntriesOf<T>(Line chapter) where T : ChapterEntry => Entries.Where(entry => (entry.Body as T)?.ChapterId == chapter.Id);

    /// <summary>Returns the places after each seal of a chapter, on all branches, and first its beginning.</summary>
    public List<ChapterPlace> PlacesIn(Line chapter) => [ChapterPlace.StartOf(chapter.Id), .. ChapterBlocks.Select(PlaceAfter).Where(place => place.ChapterId == chapter.Id)];

    /// <summary>Returns a chapter's blocks up to a place. The first ones are missing if a seal names an invented one.</summary>
    public List<Block> BlocksUpTo(ChapterPlace place)
    {
        List<Block> blocks = [];
        for (var tip = place.Tip; _chapterBlocks.TryGetValue(tip, out var block); tip = ((ChapterSeal)block.Seal.Body).After.Tip) blocks.Insert(0, block);
        return blocks;
    }

    public byte[] ChapterKey(Line chapter, byte[] seed) => GroupCrypto.ChapterKey(chapter.Id, seed, GroupSecret);

    /// <summary>Returns the seeds of a chapter's true keys, on all branches.</summary>
    public IEnumerable<byte[]> SeedsOf(Line chapter) => EntriesOf<ChapterEntry.Key>(chapter).Select(key => Seeds.GetValueOrDefault(key.Id)).OfType<byte[]>();

    public static KeyBoxes BoxesFor(Line chapter, IEnumerable<KeyId> readers) =>
        new(chapter.Id, [.. readers.SelectMany(reader => TestPerson.SecretOf(reader).Boxes.Bytes[..GroupCrypto.KeyBytes])], KeyBoxes.MultiplyNow);

    public static ChapterPlace PlaceAfter(Block block)
    {
        var after = ((ChapterSeal)block.Seal.Body).After;
        return new(after.ChapterId, after.Count + 1, block.Id);
    }
}
