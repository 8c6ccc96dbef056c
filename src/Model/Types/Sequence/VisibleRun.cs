using Hhs.Model.Types.Sequence;

namespace Hhs.Model;

/// <summary>A range of elements that one entry inserted consecutively and that are still adjacent in a view.</summary>
/// <param name="Entry">The number of the insert entry.</param>
/// <param name="Offset">The first element's offset within the insert.</param>
/// <param name="First">The number of the first element's tree node.</param>
/// <param name="Length">The number of elements.</param>
internal readonly record struct VisibleRun(int Entry, int Offset, int First, int Length)
{
    /// <summary>
    /// Returns the visible elements of a view in order, grouped into as few ranges as possible. Each range comes from one insert.
    /// A moved element is identified by the entry that inserted it, not by the move.
    /// </summary>
    public static IEnumerable<VisibleRun> Of(RunView view)
    {
        var tree = view.State.Tree;
        var current = default(VisibleRun);
        int run = 0;
        foreach (var (first, length) in view.VisibleRanges())
        {
            for (int place = first, count; place < first + length; place += count)
            {
                int element = view.State.ElementAt(place);
                // Find the insert that created this element.
                // Neighbouring elements usually come from consecutive inserts, so try the next insert before doing a binary search.
                if (run + 1 < tree.RunCount && tree.FirstOfRun(run + 1) == element) run++;
                else run = tree.RunOf(element);
                count = element == place ? Math.Min(first + length, tree.EndOfRun(run)) - place : 1;
                // Join two ranges that continue the same insert.
                // For example, someone types "ab", inserts "x" in the middle, and deletes the "x". VisibleRanges then reports "a" and "b" separately.
                if (current.Length > 0 && element == current.First + current.Length && element > tree.FirstOfRun(run))
                {
                    current = current with { Length = current.Length + count };
                    continue;
                }
                if (current.Length > 0) yield return current;
                current = new(tree.EntryOfRun(run), element - tree.FirstOfRun(run), element, count);
            }
        }
        if (current.Length > 0) yield return current;
    }
}
