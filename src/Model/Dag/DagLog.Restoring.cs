using Hhs.Model.Packing;

namespace Hhs.Model.Dag;

/// <summary>Restoring a log from a store: at once and without its tags. As in one that is downloaded, they wait for the first question about them.</summary>
public sealed partial class DagLog
{
    private readonly int _restored;
    private readonly Func<ContentHash, Position, ContentHash> _payloadHashOf = (_, _) => throw new InvalidOperationException("no entry was restored");
    private UnreadTags? _unread = new([]);

    /// <summary>An empty log.</summary>
    public DagLog() => _hashes = new();

    /// <summary>A log with the entries of a store, which has checked that they are as they were stored.</summary>
    /// <param name="start">The entries from the first one on.</param>
    /// <param name="payloadHashOf">Hashes the payload of an entry, told its predecessors: few ask for that. Called on other threads, too.</param>
    /// <exception cref="ArgumentException">An entry is there twice.</exception>
    /// <exception cref="InvalidDataException">The blocks do not fit together.</exception>
    internal DagLog(LogStart start, Func<ContentHash, Position, ContentHash> payloadHashOf)
    {
        _restored = start.Count;
        _hashes = new(start.Names, _restored);
        if (_restored == 0) return;
        _payloadHashOf = payloadHashOf;
        _prev.Reserve(start.Names.Length);
        bool[] isBuiltOn = new bool[_restored];
        var prev = new List<int>();
        int entry = 0;
        foreach (var block in start.Blocks)
        {
            var numbers = block.Prev.Span;
            for (int end = entry + block.Count; entry < end;)
            {
                int run = entry == 0 ? 0 : Math.Min(RunLength(numbers), end - entry);
                if (run > 0)
                {
                    PlaceRun(entry, run);
                    isBuiltOn.AsSpan(entry - 1, run).Fill(true);
                    numbers = numbers[(2 * run)..];
                    entry += run;
                    continue;
                }
                if (!TryTakePrev(ref numbers, entry, prev)) throw new InvalidDataException("the object's index is unreadable, so the store is damaged");
                var before = System.Runtime.InteropServices.CollectionsMarshal.AsSpan(prev);
                Place(entry++, before);
                foreach (int p in before) isBuiltOn[p] = true;
            }
        }
        for (entry = 0; entry < _restored; entry++)
        {
            int next = isBuiltOn.AsSpan(entry).IndexOf(false);
            if (next < 0) break;
            _tips.Add(entry += next, []);
        }
        _unread = new(start.Blocks);
    }

    // How many of the next entries have one predecessor each, the entry before: two ones an entry.
    private static int RunLength(ReadOnlySpan<byte> numbers)
    {
        int other = numbers.IndexOfAnyExcept((byte)1);
        return (other < 0 ? numbers.Length : other) / 2;
    }

    // As Place would, one after the other, for entries that each build on the one before: that came last, so it is the end of its chain.
    private void PlaceRun(int first, int count)
    {
        int chain = _chainOf[first - 1];
        _clocks.AddThatOf(first - 1, count);
        _prev.AddRun(first - 1, count);
        _positionOf.AddRun(_positionOf[first - 1] + 1, 1, count);
        _chainOf.AddRun(chain, 0, count);
        _chains.AppendRun(chain, first, count);
    }

    private static bool TryTakePrev(ref ReadOnlySpan<byte> from, int entry, List<int> prev)
    {
        prev.Clear();
        if (!Varint.TryTake(ref from, out int count)) return false;
        for (; count > 0; count--)
        {
            if (!Varint.TryTake(ref from, out int distance) || distance < 1 || distance > entry) return false;
            prev.Add(entry - distance);
        }
        return true;
    }

    /// <summary>The entries that bear each term of a filter, the rarest term first; false when some term is on none.</summary>
    internal bool TryFind(TagFilter filter, out Postings[] terms)
    {
        terms = [];
        return Unread?.TryFind(filter, PlaceOf, out terms) ?? Index.TryFind(filter, out terms);
    }

    // Null once the tags are in the index.
    private UnreadTags? Unread
    {
        get
        {
            if (_unread?.IsWornOut == true) ReadTags();
            return _unread;
        }
    }

    private (int Chain, int Position) PlaceOf(int entry) => (_chainOf[entry], _positionOf[entry]);

    private void ReadTags()
    {
        _unread!.AddTo(_tags, PlaceOf);
        _unread = null;
    }
}
