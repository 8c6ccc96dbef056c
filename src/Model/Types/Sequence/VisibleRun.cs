namespace Hhs.Model.Types.Sequence;

/// <summary>A range of elements that one entry inserted consecutively and that are still adjacent in a view.</summary>
/// <param name="Entry">The number of the insert entry.</param>
/// <param name="Offset">The first element's offset within the insert.</param>
/// <param name="First">The first element's place in the tree.</param>
/// <param name="Length">The number of elements.</param>
internal readonly record struct VisibleRun(int Entry, int Offset, int First, int Length)
{
    /// <summary>
    /// Returns the visible elements of a view in order, in as few runs as possible. A moved element appears under the id of its original insert.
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
                // Adjacent elements were usually inserted one after another, so try the next run before searching.
                if (run + 1 < tree.RunCount && tree.FirstOfRun(run + 1) == element) run++;
                else run = tree.RunOf(element);
                count = element == place ? Math.Min(first + length, tree.EndOfRun(run)) - place : 1;
                // Join ranges of the same insert. A range is split wherever something was inserted, even if that was deleted later.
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
