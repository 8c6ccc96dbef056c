using System.Runtime.CompilerServices;

namespace Hhs.Model.Types.Sequence;

// Single elements at any version, for patches: a view of the past would cost a walk over all places. The index is made when it is first needed.
internal sealed partial class RunState
{
    private int[] _firstDelete = [];   // by element; 0, which is the create entry, for none
    private readonly Dictionary<int, List<(int From, int To, int Entry)>> _deletedAgain = [];   // by run: ranges that overlap an earlier delete
    private readonly RangeSet _allDeletedAgain = new();
    private ConditionalWeakTable<Sight, Dictionary<int, RangeSet>>? _deletedAgainIn;   // by run: those that a version has, kept while its patch lasts
    private int _deletesIndexed;

    /// <summary>The entry that made a place.</summary>
    public int EntryOf(int place) => Tree.EntryOfRun(Tree.RunOf(place));

    /// <summary>The elements that entries insert, move or delete, each once. Many small entries can name the same long range.</summary>
    public IEnumerable<int> ElementsOf(IEnumerable<int> entries)
    {
        var named = new RangeSet();
        foreach (var (from, to) in entries.SelectMany(RangesNamedBy).SelectMany(range => named.Add(range.From, range.To)))
        {
            for (int element = from; element < to; element++) yield return element;
        }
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

    private IEnumerable<(int From, int To)> RangesNamedBy(int entry)
    {
        if (TryMade(entry, out int first, out int length, out _)) return [(ElementAt(first), ElementAt(first) + length)];
        return RangesOf(_deleteEntry.CountBelow(entry)).ToArray().Chunk(2).Select(range => (range[0], range[1]));
    }

    private bool IsDeletedIn(Sight sight, int element)
    {
        int first = FirstDeleteOf(element);
        if (first == 0) return false;
        if (sight.Has(first)) return true;
        return _allDeletedAgain.Contains(element) && DeletedAgainIn(sight, Tree.RunOf(element)).Contains(element);
    }

    private RangeSet DeletedAgainIn(Sight sight, int run)
    {
        var byRun = (_deletedAgainIn ??= []).GetValue(sight, _ => []);
        if (byRun.TryGetValue(run, out var merged)) return merged;
        byRun.Add(run, merged = new());
        foreach (var (from, to, _) in _deletedAgain[run].Where(range => sight.Has(range.Entry))) merged.Add(from, to);
        return merged;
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
        if (!firsts.ContainsAnyExcept(0))
        {
            firsts.Fill(entry);
            return;
        }
        int run = Tree.RunOf(from);
        if (!_deletedAgain.TryGetValue(run, out var ranges)) _deletedAgain.Add(run, ranges = []);
        ranges.Add((from, to, entry));
        foreach (var (start, end) in _allDeletedAgain.Add(from, to)) _firstDelete.AsSpan(start..end).Replace(0, entry);
    }
}
