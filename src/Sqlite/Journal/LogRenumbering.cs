using System.Buffers;

namespace Hhs.Sqlite;

/// <summary>Converts the sequence numbers of a stored log into consecutive numbers, as the log in memory requires.</summary>
/// <remarks>
/// The stored numbers have gaps where damaged entries were removed.
/// A gap is never filled: if a peer supplies such an entry again, it gets a new number at the end.
/// </remarks>
internal sealed class LogRenumbering
{
    // One item for each gap in the stored sequence numbers. First is the first number after the gap.
    // Missing is the total count of missing numbers below First.
    private readonly List<(int First, int Missing)> _gaps = [];
    private int _next;

    /// <summary>
    /// Returns the block with its predecessor references adjusted to consecutive numbering.
    /// A reference is a distance back in the log, so it shrinks by the missing numbers that it spans. Returns null if the references are malformed.
    /// </summary>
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
