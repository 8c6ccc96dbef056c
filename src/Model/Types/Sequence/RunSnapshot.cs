using System.Collections;

namespace Hhs.Model.Types.Sequence;

/// <summary>Elements shown at one version, as a flat list.</summary>
internal sealed class RunSnapshot
{
    private readonly BitArray _shown;
    private readonly int[] _ranks;   // by place: how many are shown before it

    public RunSnapshot(FugueTree tree, BitArray shown)
    {
        _shown = shown;
        _ranks = new int[tree.Count];
        var places = new List<int>();
        foreach (var (first, length, _) in tree.Order.Spans())
        {
            for (int place = first; place < first + length; place++)
            {
                _ranks[place] = places.Count;
                if (shown[place]) places.Add(place);
            }
        }
        Places = [.. places];
    }

    /// <summary>The places shown, in order.</summary>
    public int[] Places { get; }

    // A place that came later is not asked about: it is not known at this version.
    public bool IsShown(int place) => _shown[place];

    public int ShownBefore(int place) => _ranks[place];

    public IEnumerable<(int First, int Length)> Stretches()
    {
        for (int from = 0, to; from < Places.Length; from = to)
        {
            for (to = from + 1; to < Places.Length && Places[to] == Places[to - 1] + 1; to++) { }
            yield return (Places[from], to - from);
        }
    }
}
