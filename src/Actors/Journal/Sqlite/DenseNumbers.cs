using System.Buffers;
using Hhs.Model.Dag;
using Hhs.Model.Packing;

namespace Hhs.Actors.Journal;

/// <summary>Numbers the entries of a stored log without gaps, as the log in memory does.</summary>
/// <remarks>The store has gaps where damaged records were. Entries that peers supplied again came behind them.</remarks>
internal sealed class DenseNumbers
{
    private readonly List<(int First, int Missing)> _gaps = [];   // from this number on, so many are missing before
    private int _next;

    /// <summary>The block with its predecessors as far back as they are without the gaps; null if they are no such list.</summary>
    internal LogBlock? Renumber(int first, LogBlock block)
    {
        if (first > _next) _gaps.Add((first, (_gaps.Count == 0 ? 0 : _gaps[^1].Missing) + first - _next));
        _next = first + block.Count;
        if (_gaps.Count == 0) return block;

        var prev = block.Prev.Span;
        var dense = new ArrayBufferWriter<byte>(prev.Length);
        int at = 0;
        for (int number = first; number < _next; number++)
        {
            if (!Varint.TryRead(prev, ref at, out long links)) return null;
            Put(dense, links);
            for (; links > 0; links--)
            {
                if (!Varint.TryRead(prev, ref at, out long distance)) return null;
                int to = number - (int)distance;
                Put(dense, distance - (MissingBefore(number) - MissingBefore(to)));
            }
        }
        return block with { Prev = dense.WrittenMemory };
    }

    private int MissingBefore(int number)
    {
        for (int i = _gaps.Count - 1; i >= 0; i--) if (_gaps[i].First <= number) return _gaps[i].Missing;
        return 0;
    }

    private static void Put(ArrayBufferWriter<byte> to, long number) => to.Advance(Varint.Write(number, to.GetSpan(Varint.BytesMax)));
}
