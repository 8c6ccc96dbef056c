namespace Hhs.Model;

/// <summary>Finds out whether a history contains an entry, without computing the history's vector clock.</summary>
/// <remarks>
/// The search is depth-first, and ends at clocks that are in memory and at entries that are older than the wanted one.
/// Each visited history remembers its answer. So asking all entries of a log for the same ancestor takes linear time in total.
/// </remarks>
internal sealed class AncestorSearch(DagLog log, EntryClocks clocks)
{
    private readonly Stack<(LazyClock History, int Next)> _path = new();

    public bool Includes(LazyClock start, int wanted)
    {
        _path.Clear();
        var (history, next) = (start, start.Tips.Length - 1);
        while (true)
        {
            start.SearchSteps++;
            if (next < 0 || (history.Tips[next] < wanted && !SharedMerges.AreAmong(history.Tips)))
            {
                history.Remember(wanted, isIncluded: false);
                if (_path.Count == 0) return false;
                (history, next) = _path.Pop();
                continue;
            }
            int tip = history.Tips[next--];
            bool? isFound = KnownAnswer(tip, wanted);
            if (isFound == true) break;
            if (isFound == false) continue;
            _path.Push((history, next));
            history = clocks.LazyOf(tip)!;
            next = history.Tips.Length - 1;
        }
        history.Remember(wanted, isIncluded: true);
        while (_path.TryPop(out var later)) later.History.Remember(wanted, isIncluded: true);
        return true;
    }

    private bool? KnownAnswer(int tip, int wanted)
    {
        if (log.NewestOf(tip) < wanted) return false;
        if (tip >= 0 && log.ChainOf(tip) == log.ChainOf(wanted)) return true;
        return clocks.LazyOf(tip) is { Cached: null } lazy ? lazy.Recall(wanted) : log.Includes(clocks[tip], wanted);
    }
}
