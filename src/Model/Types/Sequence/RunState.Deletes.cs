namespace Hhs.Model.Types.Sequence;

// Single elements at any version, for patches: a view of the past would cost a walk over all places. The index is made when it is first needed.
internal sealed partial class RunState
{
    private int[] _firstDelete = [];   // by element; 0, which is the create entry, for none
    private readonly Dictionary<int, List<(int From, int To, int Entry)>> _deletedAgain = [];   // by run: ranges that overlap an earlier delete
    private int _deletesIndexed;

    /// <summary>The entry that made a place.</summary>
    public int EntryOf(int place) => Tree.EntryOfRun(Tree.RunOf(place));

    /// <summary>The elements that an entry inserts, moves or deletes.</summary>
    public IEnumerable<int> ElementsOf(int entry)
    {
        if (TryMade(entry, out int first, out int length, out bool isMove)) return Enumerable.Range(isMove ? ElementAt(first) : first, length);
        return RangesOf(_deleteEntry.CountBelow(entry)).ToArray().Chunk(2).SelectMany(range => Enumerable.Range(range[0], range[1] - range[0]));
    }

    /// <summary>The delete of an element that came here first; 0 if there is none.</summary>
    public int FirstDeleteOf(int element)
    {
        if (_deletesIndexed < _deleteEntry.Count) IndexDeletes();
        return element < _firstDelete.Length ? _firstDelete[element] : 0;
    }

    /// <summary>The place at which a version shows an element; -1 if it does not.</summary>
    public int SpotIn(Sight sight, int element)
    {
        if (!sight.Has(EntryOf(element)) || IsDeletedIn(sight, element)) return -1;
        if (!_spotsOf.ContainsKey(element)) return element;
        var moves = Moves(element, sight.At, sight.Counts);
        return moves.Count > 0 && Tree.TryRun(moves[Conflict.Shown], out int run) ? Tree.FirstOfRun(run) : element;
    }

    /// <summary>Whether a place is shown at every version that has it.</summary>
    public bool IsUntouched(int place) => FirstDeleteOf(place) == 0 && !_elementOf.ContainsKey(place) && !_spotsOf.ContainsKey(place);

    private bool IsDeletedIn(Sight sight, int element)
    {
        int first = FirstDeleteOf(element);
        if (first == 0) return false;
        if (sight.Has(first)) return true;
        if (_deletedAgain.Count == 0 || !_deletedAgain.TryGetValue(Tree.RunOf(element), out var ranges)) return false;
        foreach (var (from, to, entry) in ranges)
        {
            if (from <= element && element < to && sight.Has(entry)) return true;
        }
        return false;
    }

    private void IndexDeletes()
    {
        if (Tree.Count > _firstDelete.Length) Array.Resize(ref _firstDelete, Tree.Count + (Tree.Count / 4));
        for (; _deletesIndexed < _deleteEntry.Count; _deletesIndexed++)
        {
            var ranges = RangesOf(_deletesIndexed);
            for (int i = 0; i < ranges.Length; i += 2) IndexDelete(ranges[i], ranges[i + 1], _deleteEntry[_deletesIndexed]);
        }
    }

    private void IndexDelete(int from, int to, int entry)
    {
        var firsts = _firstDelete.AsSpan(from, to - from);
        if (firsts.ContainsAnyExcept(0))
        {
            int run = Tree.RunOf(from);
            if (!_deletedAgain.TryGetValue(run, out var ranges)) _deletedAgain.Add(run, ranges = []);
            ranges.Add((from, to, entry));
        }
        firsts.Replace(0, entry);
    }
}
