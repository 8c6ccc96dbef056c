using System.Collections;

namespace Hhs.Model;

/// <summary>
/// The visible elements of a list or text at any version, as a flat array.
/// Building the array visits every element that was ever inserted, including deleted elements.
/// </summary>
internal sealed class FlatSnapshot : RunSnapshot
{
    private readonly BitArray _visible;
    private readonly int[] _ranks;    // For each place (a numbered slot that an insert or move created), the number of visible elements before it.
    private readonly int[] _places;   // The places (numbered slots that inserts and moves created) that are visible, in list order.

    public FlatSnapshot(FugueTree tree, BitArray visible)
    {
        _visible = visible;
        _ranks = new int[tree.Count];
        var places = new List<int>();
        foreach (var (first, length, _) in tree.Order.Spans())
        {
            for (int place = first; place < first + length; place++)
            {
                _ranks[place] = places.Count;
                if (visible[place]) places.Add(place);
            }
        }
        _places = [.. places];
    }

    public override int Count => _places.Length;

    public override int PlaceAt(int index) => _places[index];

    public override bool IsVisible(int place) => _visible[place];

    public override int VisibleBefore(int place) => _ranks[place];

    public IEnumerable<(int First, int Length)> VisibleRanges()
    {
        for (int from = 0, to; from < _places.Length; from = to)
        {
            for (to = from + 1; to < _places.Length && _places[to] == _places[to - 1] + 1; to++) { }
            yield return (_places[from], to - from);
        }
    }
}
