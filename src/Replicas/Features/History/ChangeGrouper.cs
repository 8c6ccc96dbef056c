namespace Hhs.Replicas;

/// <summary>
/// Groups an object's writes into changes, the units that the history shows to users. A change has one writer, and a pause ends it.
/// Each large removal and each undo is a change of its own.
/// </summary>
/// <remarks>
/// A change that has lasted an hour ends at the next pause of one second. After two hours, it ends in any case. Source: docs/data/history.md.
/// </remarks>
/// <param name="writes">The writes, ordered by time.</param>
internal sealed class ChangeGrouper(EntryStamps.Write[] writes)
{
    private readonly List<Range> _changes = [];

    /// <summary>Returns the index range of each change, oldest first. Call it only once.</summary>
    public List<Range> Group()
    {
        int start = 0;
        for (int i = 0; i < writes.Length; i = Math.Max(i + 1, start))
        {
            var (end, removed) = GroupAt(i);
            if (writes[i].Undo is null && removed < LargeRemovalWeight) continue;
            foreach (var run in RunsOfWriters(start, i)) AddByPauses(run);
            _changes.AddRange(RunsOfWriters(i, end));
            start = end;
        }
        foreach (var run in RunsOfWriters(start, writes.Length)) AddByPauses(run);
        return _changes;
    }

    // A revert takes back a whole change, so a change must not contain another person's write.
    private IEnumerable<Range> RunsOfWriters(int start, int end)
    {
        for (int i = start + 1; i <= end; i++)
        {
            if (i < end && writes[i].HasWriterOf(writes[start])) continue;
            yield return start..i;
            start = i;
        }
    }

    // Finds the run of writes that begins at `start`. Returns the group's end index and how much content it removed.
    // The writes of one undo form a group, and so do consecutive removals by one writer. Any other write stands alone.
    // Other people's writes do not end a group if its writes are less than a second apart, as from a script.
    private (int End, long Removed) GroupAt(int start)
    {
        var first = writes[start];
        (int end, long removed) = (start + 1, first.Removed);
        for (int i = end; (removed > 0 || first.Undo is not null) && i < writes.Length && i - end < OthersBetweenMax; i++)
        {
            if (!writes[i].HasWriterOf(first)) continue;
            long gap = Math.Abs(writes[i].Claimed - writes[end - 1].Claimed);
            bool isNear = i == end ? gap < RemovalPause : gap < ScriptPause && first.Claimed != 0;
            if (!isNear || writes[i].Undo != first.Undo || (first.Undo is null && writes[i].Removed == 0)) break;
            (end, removed) = (i + 1, removed + writes[i].Removed);
        }
        return (end, removed);
    }

    // Splits one writer's writes into changes, ending a change at each pause. Some writes have no timestamp.
    // If such a write lies between two timestamped writes of one change, it joins that change. The remaining ones could date from any day.
    // They form separate changes.
    private void AddByPauses(Range run)
    {
        var (start, end) = (run.Start.Value, run.End.Value);
        int untimed = start;   // The index just after the latest write that has a timestamp. The writes from here up to the current one have none.
        long duration = 0;
        for (int i = start; i < end; i++)
        {
            if (writes[i].Claimed == 0) continue;
            long gap = untimed == start ? Pause : Math.Abs(writes[i].Claimed - writes[untimed - 1].Claimed);
            duration += gap;
            if (gap >= Pause || duration >= (gap < ScriptPause ? 2 * MaxDuration : MaxDuration)) CloseBefore(i);
            untimed = i + 1;
        }
        CloseBefore(end);

        void CloseBefore(int next)
        {
            if (start < untimed) _changes.Add(start..untimed);
            if (untimed < next) _changes.Add(untimed..next);
            (start, duration) = (next, 0);
        }
    }

    /// <summary>The idle time that ends a change, in milliseconds.</summary>
    public const long Pause = 5 * 60_000;

    private const long MaxDuration = 60 * 60_000, RemovalPause = 30_000, ScriptPause = 1_000;
    private const int LargeRemovalWeight = 3 * EntryStamps.ItemWeight;
    // The maximum number of other people's writes to skip when looking for a writer's next removal.
    // Without this limit, many writers within one second would make grouping take O(n²) time.
    private const int OthersBetweenMax = 100;
}
