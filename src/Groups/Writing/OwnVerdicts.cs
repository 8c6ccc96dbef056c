using Hhs.Actors.Journal;

namespace Hhs.Groups;

/// <summary>Tells whether a final write of this device counts, without judging the group's writes again, and also after its chapter is dropped.</summary>
/// <remarks>
/// A sealed write that has left the outbox counts unless the <see cref="Review"/> has its refusal. Before a drop, one archived note takes
/// the beginning of each such id with its verdict, and nothing of its contents. Source: docs/protocol/groups.md#forgetting.
/// </remarks>
internal sealed class OwnVerdicts
{
    private readonly GroupLogs _logs;
    private readonly OwnKeys _own;
    private readonly ChapterSeeds _seeds;
    private readonly GroupReader _reader;
    private readonly Review _review;
    private readonly Outbox _outbox;
    private readonly Dictionary<ContentHash, Marks> _sealed = [];
    private bool _hasReadChapters;   // A start from a snapshot skips blocks, so the first miss reads their own writes.

    public OwnVerdicts(GroupLogs logs, OwnKeys own, ChapterSeeds seeds, GroupReader reader, Review review, Outbox outbox)
    {
        (_logs, _own, _seeds, _reader, _review, _outbox) = (logs, own, seeds, reader, review, outbox);
        reader.Judged += (write, _, _, _) =>
        {
            if (own.Find(write.Device) is not null) _sealed[write.Id] = MarksOf(write);
        };
    }

    /// <summary>Returns null if the write is pending, is another device's, or is older than the note reaches.</summary>
    public OwnVerdict? Find(ContentHash id)
    {
        if (_outbox.Find(id) is not null || (FindDropped(id) ?? FindKept(id)) is not { } marks) return null;
        return new(marks.HasFlag(Marks.Amendment) ? "rules" : "transact", Counts: !marks.HasFlag(Marks.Refused));
    }

    /// <summary>Notes the verdicts in the chapters before a given one. Call it while their blocks, seeds and refusals are still here.</summary>
    public void BeforeDrop(Chapter firstKept)
    {
        List<byte> added = [];
        foreach (var write in SealedIn(chapter => chapter.Index < firstKept.Index))
            added.AddRange([.. PrefixOf(write.Id), (byte)WithVerdict(write.Id, MarksOf(write))]);
        _sealed.Clear();
        _hasReadChapters = false;
        byte[] all = [.. Dropped, .. added];
        if (all.Length == 0) return;
        _logs.Diary.Archive.Compact();
        _logs.Diary.Archive.Put(Note.DroppedVerdicts, default, all[Math.Max(0, all.Length - (DroppedMax * (PrefixBytes + 1)))..]);
    }

    private ReadOnlySpan<byte> Dropped => _logs.Diary.Archive.Find(Note.DroppedVerdicts).GetValueOrDefault().Span;

    private Marks? FindDropped(ContentHash id) =>
        Dropped.IndexOf(PrefixOf(id)) is >= 0 and var at && at % (PrefixBytes + 1) == 0 ? (Marks)Dropped[at + PrefixBytes] : null;

    private Marks? FindKept(ContentHash id)
    {
        if (!_hasReadChapters && !_sealed.ContainsKey(id))
        {
            foreach (var write in SealedIn(_ => true)) _sealed[write.Id] = MarksOf(write);
            _hasReadChapters = true;
        }
        return _sealed.TryGetValue(id, out var marks) ? WithVerdict(id, marks) : null;
    }

    // A block can be stored before the device has read it, and a write in it has no verdict until then.
    private IEnumerable<OpenedWrite> SealedIn(Func<Chapter, bool> isWanted) => _seeds.OpenedChapters.Select(_logs.Roster.FindChapter).OfType<Chapter>()
        .Where(isWanted).OrderBy(chapter => chapter.Index).SelectMany(ReadableIn)
        .Where(write => write.Number <= _reader.Final?.NumberOf(write.Device) && _outbox.Find(write.Id) is null);

    // A damaged old block must not hold up an erasure.
    private List<OpenedWrite> ReadableIn(Chapter chapter)
    {
        try
        {
            var blocks = Enumerable.Range(1, _logs.Chapters.CountOf(chapter)).Select(_logs.Chapters.Of(chapter).BlockAt);
            return [.. _seeds.Open(blocks.SelectMany(block => block.Entries).Where(entry => _own.Find(entry.Author) is not null))];
        }
        catch (Exception damage) when (damage is InvalidDataException or JournalException { Fault: JournalFault.DamagedRecord })
        {
            return [];
        }
    }

    private Marks WithVerdict(ContentHash id, Marks marks) => _review.WasRefused(id) ? marks | Marks.Refused : marks;

    private static Marks MarksOf(OpenedWrite write) => write.Transaction.Text("action") == "rules" ? Marks.Amendment : Marks.None;

    private static byte[] PrefixOf(ContentHash id) => id.ToBytes()[..PrefixBytes];

    private const int PrefixBytes = 8;
    private const int DroppedMax = 65_536;   // The note must fit into one record of the diary.

    // The numbers are stored.
    [Flags]
    private enum Marks { None = 0, Refused = 1, Amendment = 2 }
}
