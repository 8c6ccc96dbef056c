namespace Hhs.Actors.Objects;

/// <summary>Groups writes into the changes of the history. It splits at pauses, and around each large removal and each undo.</summary>
/// <remarks>After an hour, a change ends at the next pause of one second. After two hours, it ends in any case. Source: docs/history.md.</remarks>
/// <param name="writes">The writes, ordered by time.</param>
internal sealed class ChangeGrouper(EntryStamps.Write[] writes)
{
    private readonly List<Range> _changes = [];
    private readonly Dictionary<ChangeAuthor, long> _latest = [];   // The time of each writer's latest write, by that writer's own clock.

    /// <summary>Returns the index range of each change, oldest first. Call it only once.</summary>
    public List<Range> Group()
    {
        int start = 0;
        for (int i = 0; i < writes.Length; i = Math.Max(i + 1, start))
        {
            var (end, removed) = GroupAt(i);
            bool standsAlone = writes[i].Undo is not null || removed >= LargeRemovalWeight;
            bool isOtherWritersRemoval = removed >= EntryStamps.ItemWeight && i > 0 && writes[i - 1].By != writes[i].By;
            if (!standsAlone && !isOtherWritersRemoval) continue;
            AddByPauses(start, i);
            if (standsAlone) _changes.Add(i..end);
            start = standsAlone ? end : i;
        }
        AddByPauses(start, writes.Length);
        return _changes;
    }

    // Measures the group of writes at an index: one undo, one writer's consecutive removals, or a single other write.
    // A script's removals stay one group even if other people write between them.
    private (int End, long Removed) GroupAt(int start)
    {
        var first = writes[start];
        (int end, long removed) = (start + 1, first.Removed);
        for (int i = end; (removed > 0 || first.Undo is not null) && i < writes.Length && i - end < OthersBetweenMax; i++)
        {
            if (writes[i].By != first.By) continue;
            long gap = Math.Abs(writes[i].Claimed - writes[end - 1].Claimed);
            bool isNear = i == end ? gap < RemovalPause : gap < ScriptPause && first.Claimed != 0;
            if (!isNear || writes[i].Undo != first.Undo || (first.Undo is null && writes[i].Removed == 0)) break;
            (end, removed) = (i + 1, removed + writes[i].Removed);
        }
        return (end, removed);
    }

    // Splits a range of writes at pauses. A write without a time joins a change if a timed write of that change follows it.
    // Other untimed writes could be from any later day, so each writer's consecutive untimed writes form a change of their own.
    private void AddByPauses(int start, int end)
    {
        int untimed = start;   // The index of the first write after the open change.
        long duration = 0;
        for (int i = start; i < end; i++)
        {
            var (time, by) = (writes[i].Claimed, writes[i].By);
            if (time == 0) continue;
            // Two clocks can differ by more than a pause, so the writer's own last time counts as well.
            long gap = untimed == start ? Pause : Math.Min(Math.Abs(time - writes[untimed - 1].Claimed), Math.Abs(time - _latest.GetValueOrDefault(by)));
            duration += gap;
            if (gap >= Pause || duration >= (gap < ScriptPause ? 2 * MaxDuration : MaxDuration)) CloseBefore(i);
            (_latest[by], untimed) = (time, i + 1);
        }
        CloseBefore(end);

        void CloseBefore(int next)
        {
            for (int i = untimed; i <= next; i++)
            {
                if (i == start || (i > untimed && i < next && writes[i].By == writes[i - 1].By)) continue;
                _changes.Add(start..i);
                start = i;
            }
            duration = 0;
        }
    }

    /// <summary>The idle time that ends a change, in milliseconds.</summary>
    public const long Pause = 5 * 60_000;

    private const long MaxDuration = 60 * 60_000, RemovalPause = 30_000, ScriptPause = 1_000;
    private const int LargeRemovalWeight = 3 * EntryStamps.ItemWeight;
    private const int OthersBetweenMax = 100;   // Without this limit, many writers within one second would cost O(n²).
}
