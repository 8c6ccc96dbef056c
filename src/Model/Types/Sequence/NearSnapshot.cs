namespace Hhs.Model.Types.Sequence;

/// <summary>The visible elements of a list or text at a recent version, stored as a few corrections to the current order.</summary>
/// <remarks>Each typed character needs a view of the version before it. Building a flat snapshot for that would visit the whole text.</remarks>
internal sealed class NearSnapshot : RunSnapshot
{
    private readonly RunState _state;
    private readonly SpanTree _live;
    private readonly DagVersion _applied;
    private readonly int[] _places;   // The places whose visibility differs from the current order, in list order.
    private readonly HashSet<int> _differing;
    private IntList _ranks;           // For each differing place, the number of visible and hidden places before it.
    private IntList _indices;         // For each differing place, the number of places before it that are visible in this snapshot.
    // For each differing place and for the end, how many more places before it are visible in this snapshot than in the current order.
    private IntList _shifts;

    private NearSnapshot(RunState state, IEnumerable<int> places)
    {
        (_state, _live, _applied) = (state, state.Tree.Order, state.Applied);
        _places = [.. places.OrderBy(_live.Before)];
        _differing = [.. _places];
        int shift = 0;
        foreach (int place in _places)
        {
            _ranks.Add(_live.Before(place));
            _indices.Add(_live.ShownBefore(place) + shift);
            _shifts.Add(shift);
            shift += _live.IsShown(place) ? -1 : 1;
        }
        _shifts.Add(shift);
    }

    /// <summary>Returns the snapshot for a view. Returns null if too many elements have changed since its version, or if permissions have changed.</summary>
    public static NearSnapshot? TryOf(RunView view)
    {
        var (state, log) = (view.Runs.State, view.Runs.Scope.Log);
        if (state.HasOtherAuthority(view.At, state.Applied) || state.HasOtherAuthority(view.From, state.Applied)) return null;
        int[] elements = [.. state.ElementsOf(log.EntriesBetween(view.At, state.Applied, view.Runs.OperationFilter)).Take(ElementsMax + 1)];
        if (elements.Length > ElementsMax) return null;
        var sight = new Sight(log, view.At, view.From, view.Counts);
        var places = new List<int>();
        foreach (int element in elements)
        {
            int then = state.SpotIn(sight, element), now = state.SpotOf(element, state.Applied, null);
            if (!state.Tree.Order.IsShown(now)) now = -1;
            if (then == now) continue;
            if (then >= 0) places.Add(then);
            if (now >= 0) places.Add(now);
        }
        return new(state, places);
    }

    public override int Count => _live.ShownCount + _shifts[_places.Length];

    public override bool IsStale => !ReferenceEquals(_state.Applied, _applied);

    public override int PlaceAt(int index)
    {
        int last = _indices.CountBelow(index + 1) - 1;
        if (last >= 0 && _indices[last] == index && IsShown(_places[last])) return _places[last];
        return _live.ShownAt(index - _shifts[last + 1]);
    }

    public override bool IsShown(int place) => _live.IsShown(place) != _differing.Contains(place);

    public override int ShownBefore(int place) => _live.ShownBefore(place) + _shifts[_ranks.CountBelow(_live.Before(place))];

    private const int ElementsMax = 256;
}
