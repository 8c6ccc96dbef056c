using System.Runtime.CompilerServices;

namespace Hhs.Groups;

/// <summary>Answers a <see cref="FeedQuery"/> by reading the kept chapters again, as far as <see cref="GroupReader"/> has read them.</summary>
/// <remarks>
/// A query reads one slice, so the group goes on between two of them. Nothing is kept for a caller, who may continue on another node.
/// The states at the ends of recent slices only spare work. Source: docs/protocol/groups.md#the-feed.
/// </remarks>
internal sealed class FeedReader
{
    private readonly GroupParts _parts;
    private readonly RecentCache<ChapterPlace, StrongBox<TimeSpan>> _awaited = new(AwaitedMax);
    private RecentCache<ChapterPlace, Checkpoint> _checkpoints = new(CheckpointsMax);

    public FeedReader(GroupParts parts)
    {
        _parts = parts;
        parts.Reader.Replaced += (_, _) => Forget();
    }

    /// <summary>Lets go of all states. Call it when chapters were dropped.</summary>
    public void Forget() => _checkpoints = new(CheckpointsMax);

    public FeedPage Read(FeedQuery query)
    {
        var (after, only) = (query.After is null ? null : FeedPosition.TryParse(query.After), query.Only);
        if (_parts.Loader.FirstChapter is not { } first || !HasRead(_parts.Reader.Final?.Place)) return ReadWithoutChapters(query);
        if (after is null || Roster.FindChapter(after.Place.ChapterId)?.Index < first.Index) return ReadFrom(first, after, only);
        if (HasRead(after.Place)) return ReadAfter(after, only);

        // The position is undone, or comes from a device that is ahead of this one.
        bool isUndone = _parts.Reader.IsCurrent && _parts.Sync.IsLevelWithSealer && !MayArrive(after.Place);
        return isUndone ? GapAt(Present(), only) : new([], query.After, FeedNext.AfterSync);
    }

    private Roster Roster => _parts.Logs.Roster;

    private FinalState Final => _parts.Reader.Final!;

    private bool HasRead(ChapterPlace? place) =>
        place is not null && Roster.FindChapter(place.ChapterId) is { } chapter && _parts.Logs.Chapters.Reaches(chapter, place)
        && OrderOf(place) <= OrderOf(Final.Place);

    // A device counts as level while a block is on its way, which another device may have read already.
    private bool MayArrive(ChapterPlace place)
    {
        if (Roster.FindChapter(place.ChapterId) is not null && OrderOf(place) <= OrderOf(Final.Place)) return false;
        if (_awaited.Find(place) is not { } deadline) _awaited.Set(place, deadline = new(_parts.Environment.Elapsed() + ArrivalTimeout));
        return _parts.Environment.Elapsed() < deadline.Value;
    }

    // The device still shows a state that it is about to replace. A feed waits for the next one, but a history must not look empty.
    private FeedPage ReadWithoutChapters(FeedQuery query) => query.Only is null || _parts.Reader.Final is null
        ? new([], query.After, FeedNext.AfterChange)
        : GapAt(Present(), query.Only) with { Next = FeedNext.AfterChange };

    // Reading continues with the oldest kept state. If no number has risen since the position, nothing was missed.
    private FeedPage ReadFrom(Chapter first, FeedPosition? dropped, FeedItem? only)
    {
        if (FindCheckpoint(OrderOf(ChapterPlace.StartOf(first.Id))) is not { } oldest) return GapAt(Present(), only);
        return oldest.Sum == (dropped?.Sum ?? 0) ? new([], $"{oldest.Position}", FeedNext.Now) : GapAt(oldest, only);
    }

    private FeedPage ReadAfter(FeedPosition after, FeedItem? only)
    {
        long order = OrderOf(after.Place);
        if (FindCheckpoint(after.Entry < FeedPosition.WholeBlock && after.Place.Count > 0 ? order - 1 : order) is not { } start) return GapAt(Present(), only);
        var (replay, slice) = (new FinalState(start.Place.ChapterId, start.State) { Place = start.Place }, new FeedSlice(Roster, after, start.Sum, only));
        while (replay.Place != Final.Place && !slice.IsFull) ReadNext(replay, slice, order);

        // The reader's own state is equal, and shares its memory with the group.
        bool isLast = replay.Place == Final.Place;
        var reached = Keep(new(replay.Place, isLast ? Final.State : replay.State, slice.Sum));
        if (OrderOf(reached.Place) < order) return new([], $"{after}", FeedNext.Now);

        // The same blocks have other writes if a later welcome has shown that their chapter had another key.
        if (slice.SumAtStart != after.Sum) return GapAt(Present(), only);
        return new([.. slice.Writes], $"{slice.CutAt ?? reached.Position}", isLast && slice.CutAt is null ? FeedNext.AfterChange : FeedNext.Now);
    }

    private void ReadNext(FinalState replay, FeedSlice slice, long startOrder)
    {
        var chapter = Roster.FindChapter(replay.Place.ChapterId)!;
        if (_parts.Reader.KeyOf(chapter) is not var (key, keyBlock) || replay.Place.Count == _parts.Logs.Chapters.CountOf(chapter))
        {
            replay.Enter(Roster.Chapters[chapter.Index + 1]);
            return;
        }
        var block = _parts.Logs.Chapters.Of(chapter).BlockAt(replay.Place.Count + 1);
        slice.Read(replay, block, keyBlock, entry => OpenedWrite.TryOpen(_parts.Logs.Group, entry, key), (OrderOf(replay.Place) + 1).CompareTo(startOrder));
    }

    // Returns the latest known state that is not after a place. Returns null if that is the origin, and its file is damaged.
    private Checkpoint? FindCheckpoint(long order)
    {
        var best = _checkpoints.Values.Where(each => OrderOf(each.Place) <= order).MaxBy(each => OrderOf(each.Place));
        var (origin, present) = (_parts.Loader.Origin!, ChapterPlace.StartOf(Final.Place.ChapterId));
        if (IsBetter(Final.Place)) return Keep(Present());
        if (IsBetter(present)) return Keep(Checkpoint.Of(present, Final.Start));
        if (best is not null) return Keep(best);
        return origin.TryLoad(_parts.Logs.Files) is { } state ? Keep(Checkpoint.Of(ChapterPlace.StartOf(origin.Chapter), state)) : null;

        bool IsBetter(ChapterPlace place) => OrderOf(place) <= order && (best is null || OrderOf(place) > OrderOf(best.Place));
    }

    private Checkpoint Present() => Checkpoint.Of(Final.Place, Final.State);

    private Checkpoint Keep(Checkpoint checkpoint)
    {
        _checkpoints.Set(checkpoint.Place, checkpoint);
        return checkpoint;
    }

    private FeedPage GapAt(Checkpoint state, FeedItem? only)
    {
        var gap = FeedWrite.Gap(Keep(state).Position, state.State.Items, only);
        return new(only is null ? [gap] : ItemHistory.Unfold(gap, KeptHistoryOf(only, state.State.Items)), gap.Position, FeedNext.Now);
    }

    // Later rules may have deleted the history.
    private KeptHistory KeptHistoryOf(FeedItem item, GroupItems items)
    {
        bool isKept = Final.State.Items.Rules.Maps.GetValueOrDefault(item.Map)?.KeepsHistory == true;
        return isKept && items[item.Map] is { } map ? KeptHistory.Of(map, item.Key) : KeptHistory.None;
    }

    // A place of a chapter that the line has lost comes before all others.
    private long OrderOf(ChapterPlace place) => ((long)(Roster.FindChapter(place.ChapterId)?.Index ?? -1) << 32) + place.Count;

    private const int CheckpointsMax = 16, AwaitedMax = 256;

    private static readonly TimeSpan ArrivalTimeout = TimeSpan.FromSeconds(5);

    private sealed record Checkpoint(ChapterPlace Place, GroupState State, UInt128 Sum)
    {
        public FeedPosition Position => FeedPosition.After(Place, Sum);

        public static Checkpoint Of(ChapterPlace place, GroupState state) => new(place, state, FeedPosition.SumOf(state));
    }
}
