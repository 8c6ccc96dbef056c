using System.Buffers;
using Hhs.Model.Dag;
using Hhs.Model.Packing;

namespace Hhs.Actors.Journal;

/// <summary>Renumbers the entries of a stored log without gaps, as the log in memory requires.</summary>
/// <remarks>The stored numbers have gaps where damaged records were removed. Entries that peers sent again have later numbers.</remarks>
internal sealed class LogRenumbering
{
    // Each item has the first number after a gap, and the total count of missing numbers before it.
    private readonly List<(int First, int Missing)> _gaps = [];
    private int _next;

    /// <summary>Returns the block with its predecessor distances reduced by the gaps, or null if its predecessor list is malformed.</summary>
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
