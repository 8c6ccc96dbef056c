using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>All that any node holds of a group, also a relay: the roster, the chapters, the bases, and the entries that wait for a seal.</summary>
/// <remarks>Every block enters through this class, whether this node or a peer has sealed it. So both pass the same checks.</remarks>
internal sealed class GroupLogs
{
    private readonly List<ChapterLog> _grown = [];
    private readonly long _recordsAtStart;
    private ContentHash _requestsCheckedAt, _flushedAt;
    private long _blocks, _grownBytes;

    public GroupLogs(IGroupStore store, RosterLog roster, Diary diary, Func<long> seconds)
    {
        (RosterLog, Diary, Files) = (roster, diary, new(store));
        Chapters = new(store, roster, diary);
        DroppedSeals = new(this);
        Requests = new(diary, roster, seconds);
        Entries = new(diary, roster, Chapters);
        _flushedAt = roster.Roster.Head.Id;
        _recordsAtStart = roster.Records + Chapters.CountRecords();
    }

    public ContentHash Group => RosterLog.Group;

    public RosterLog RosterLog { get; }

    public Roster Roster => RosterLog.Roster;

    public Diary Diary { get; }

    public ChapterLogs Chapters { get; }

    public DroppedSeals DroppedSeals { get; }

    public BaseFiles Files { get; }

    public PendingRequests Requests { get; }

    public PendingEntries Entries { get; }

    /// <summary>The number of stored blocks, as a measure of the work that a snapshot saves.</summary>
    public long Records => _recordsAtStart + _blocks;

    /// <summary>Rises with each block and each pending entry.</summary>
    public long Version => _blocks + Requests.List.LastNumber + Entries.List.LastNumber;

    /// <summary>Raised before a seal extends the line.</summary>
    public event Action<JudgedSeal>? Extending;

    /// <summary>Raised after the node has changed to another line, with the old line and the seals that only the new one has.</summary>
    public event Action<Roster, IReadOnlyList<JudgedSeal>>? Switched;

    /// <summary>Raised when the user chooses the sealer's line, before anything has changed.</summary>
    public event Action? Leaving;

    /// <summary>Raised for each welcome that arrives, sealed or not.</summary>
    public event Action<GroupEntry>? Welcomed;

    public void LoadPending()
    {
        Requests.Load();
        Entries.Load();
    }

    /// <summary>Adds a block that <see cref="RosterJudge"/> has accepted as the line's next.</summary>
    public void Extend(Block block, JudgedSeal decision)
    {
        Extending?.Invoke(decision);
        RosterLog.Append(block, decision);
        Requests.List.Remove(decision.Request);
        _blocks++;
        if (decision.EndsChapter) Entries.CheckAgain();
    }

    /// <summary>Changes to another line. The first block follows a seal of the present line, and the removals after that seal are asked for again.</summary>
    public void Switch(IReadOnlyList<(Block Block, JudgedSeal JudgedSeal)> path)
    {
        var old = Roster;
        var lost = old.Line.Skip(path[0].JudgedSeal.Number).Where(decision => decision.IsRemoval).Select(each => RosterLog.RequestAt(each.Number)).ToList();
        foreach (var (block, decision) in path) RosterLog.Append(block, decision);
        _blocks++;
        Chapters.Reload();
        Entries.CheckAgain();
        lost.ForEach(Requests.AddLost);
        Switched?.Invoke(old, [.. path.Select(step => step.JudgedSeal)]);
    }

    public void OnLeaving() => Leaving?.Invoke();

    /// <summary>Starts an empty copy of the present chapter, because its blocks may be of another branch.</summary>
    public void StartPresentAgain()
    {
        if (Chapters.Of(Roster.Present) is { Count: 0, HasOtherRecords: false }) return;
        Chapters.StartAgain(Roster.Present);
        Entries.CheckAgain();
    }

    /// <summary>Adds the next block of a chapter. Returns the reason if it is refused.</summary>
    public Reject? TryAppend(Chapter chapter, Block block)
    {
        var log = Chapters.Of(chapter);
        if (log.WhyNot(block, Roster, chapter) is { } why) return why;
        Entries.SkipVerifying(block);
        if (!block.IsSigned) return BadSignature;
        log.Append(block, Roster);
        if (_grown.LastOrDefault() != log) _grown.Add(log);
        _grownBytes += block.Bytes.Length;
        _blocks++;
        if (chapter.End is null) Entries.OnSealed(block);
        foreach (var entry in block.Entries.Where(entry => entry.Body is ChapterEntry.Welcome)) Welcomed?.Invoke(entry);
        return null;
    }

    /// <summary>Takes an entry that waits for a seal. Returns the reason if it is declined. A known entry is no error.</summary>
    public Reject? TryAddPending(GroupEntry entry, Protocols.PeerId? from)
    {
        if (Entries.List.Has(entry.Id) || Requests.List.Has(entry.Id)) return null;
        bool isOfChapter = entry.Body is ChapterEntry;
        if ((isOfChapter ? Entries.WhyNot(entry, from) : Requests.WhyNot(entry)) is { } why) return why;
        if (!entry.IsSigned) return BadSignature;
        if (isOfChapter) Entries.Add(entry, from);
        else Requests.List.Add(entry, from);
        if (entry.Body is ChapterEntry.Welcome) Welcomed?.Invoke(entry);
        return null;
    }

    /// <summary>Drops the requests that new seals have overtaken. It runs once for many seals.</summary>
    public void CheckRequests()
    {
        if (_requestsCheckedAt == Roster.Head.Id) return;
        _requestsCheckedAt = Roster.Head.Id;
        Requests.CheckAgain();
    }

    /// <summary>Ends a step: hands the notes to the store, and frees the parsed blocks.</summary>
    /// <param name="awaitsBase">True if the device will read the blocks once it has a base. A few then stay, so that they are parsed only once.</param>
    public void Flush(bool awaitsBase = false)
    {
        // After a decision, a start may no longer read the blocks that have made the notes obsolete.
        Diary.Flush(mayDefer: _flushedAt == Roster.Head.Id);
        _flushedAt = Roster.Head.Id;
        if (awaitsBase && _grownBytes <= KeptBytesMax) return;
        _grown.ForEach(log => log.ForgetNewBlocks());
        _grown.Clear();
        _grownBytes = 0;
    }

    public static readonly Reject BadSignature = new(RejectCode.BadSignature, "an entry of the group has a false signature");

    private const int KeptBytesMax = 1 << 20;
}
