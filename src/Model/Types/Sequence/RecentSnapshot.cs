using Hhs.Model.Types.Sequence;

namespace Hhs.Model;

/// <summary>The visible elements of a list or text at a recent version, stored as a few differences from the latest version.</summary>
/// <remarks>
/// To report what a keystroke changed, the text is compared with the version just before that keystroke.
/// Building a <c>FlatSnapshot</c> of that version would visit the whole text each time.
/// </remarks>
internal sealed class RecentSnapshot : RunSnapshot
{
    private readonly RunState _state;
    private readonly SpanTree _currentOrder;
    private readonly DagVersion _applied;
    // The tree nodes whose visibility differs between this snapshot and the latest version, in list order.
    private readonly int[] _places;
    private readonly HashSet<int> _differing;
    private IntList _ranks;           // For each node in _places, its index among all nodes, visible or hidden.
    private IntList _indices;         // For each node in _places, the number of visible elements before it in this snapshot.
    // An index at the latest version, plus a shift, gives the index in this snapshot.
    // _shifts[i] is the shift for the elements just before _places[i]. The last shift is for the end of the list.
    private IntList _shifts;

    private RecentSnapshot(RunState state, IEnumerable<int> places)
    {
        (_state, _currentOrder, _applied) = (state, state.Tree.Order, state.Applied);
        _places = [.. places.OrderBy(_currentOrder.RankOf)];
        _differing = [.. _places];
        int shift = 0;
        foreach (int place in _places)
        {
            _ranks.Add(_currentOrder.RankOf(place));
            _indices.Add(_currentOrder.VisibleBefore(place) + shift);
            _shifts.Add(shift);
            shift += _currentOrder.IsVisible(place) ? -1 : 1;
        }
        _shifts.Add(shift);
    }

    /// <summary>
    /// Returns a snapshot of the view's version. Returns null if too many elements have changed since that version, or if permissions have changed.
    /// </summary>
    public static RecentSnapshot? TryCreate(RunView view)
    {
        var (state, log) = (view.Runs.State, view.Runs.Scope.Log);
        if (state.HavePermissionsChanged(view.At, state.Applied) || state.HavePermissionsChanged(view.From, state.Applied)) return null;
        int[] elements = [.. state.ElementsOf(log.EntriesBetween(view.At, state.Applied, view.Runs.OperationFilter)).Take(ElementsMax + 1)];
        if (elements.Length > ElementsMax) return null;
        var sight = new PatchVersion(log, view.At, view.From, view.Counts);
        var places = new List<int>();
        foreach (int element in elements)
        {
            int placeInView = state.SpotIn(sight, element), currentPlace = state.SpotOf(element, state.Applied, null);
            if (!state.Tree.Order.IsVisible(currentPlace)) currentPlace = -1;
            if (placeInView == currentPlace) continue;
            if (placeInView >= 0) places.Add(placeInView);
            if (currentPlace >= 0) places.Add(currentPlace);
        }
        return new(state, places);
    }

    public override int Count => _currentOrder.VisibleCount + _shifts[_places.Length];

    public override bool IsStale => !ReferenceEquals(_state.Applied, _applied);

    public override int PlaceAt(int index)
    {
        int last = _indices.CountBelow(index + 1) - 1;
        if (last >= 0 && _indices[last] == index && IsVisible(_places[last])) return _places[last];
        return _currentOrder.VisibleAt(index - _shifts[last + 1]);
    }

    public override bool IsVisible(int place) => _currentOrder.IsVisible(place) != _differing.Contains(place);

    public override int VisibleBefore(int place) => _currentOrder.VisibleBefore(place) + _shifts[_ranks.CountBelow(_currentOrder.RankOf(place))];

    private const int ElementsMax = 256;
}
