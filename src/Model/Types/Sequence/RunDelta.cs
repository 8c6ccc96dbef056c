using Hhs.Model.Types.Sequence;

namespace Hhs.Model;

/// <summary>
/// One change to a list or text. At <c>Index</c> in the old version, <c>Removed</c> elements are taken out and new elements are put in.
/// <c>Places</c> has the tree node numbers of the new elements.
/// </summary>
internal sealed record RunSplice(int Index, int Removed, IReadOnlyList<int> Places);

/// <summary>Computes the difference between two views of a list or text from the entries between their versions.</summary>
internal static class RunDelta
{
    public static IReadOnlyList<RunSplice> Between(RunView start, RunView end, DagVersion bound)
    {
        var state = end.State;
        HashSet<int> spots = [];
        foreach (int element in state.AffectedElements(start.At, end.At, bound))
        {
            spots.Add(start.SpotOf(element));
            spots.Add(end.SpotOf(element));
        }
        var changed = spots.Where(place => start.ContainsVisible(place) != end.ContainsVisible(place)).OrderBy(state.Tree.Order.RankOf);
        var splices = new List<RunSplice>();
        int added = 0, removed = 0, index = 0, length = 0;
        var places = new List<int>();
        foreach (int place in changed)
        {
            int at = start.ContainsPlace(place) ? start.VisibleBefore(place) : end.VisibleBefore(place) - added + removed;
            if (at != index + length)
            {
                Flush();
                index = at;
            }
            if (end.ContainsVisible(place))
            {
                places.Add(place);
                added++;
            }
            else
            {
                length++;
                removed++;
            }
        }
        Flush();
        return splices;

        void Flush()
        {
            if (length > 0 || places.Count > 0) splices.Add(new(index, length, [.. places]));
            (length, index) = (0, index + length);
            places.Clear();
        }
    }
}
