using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Packing;

namespace Hhs.Model.States;

/// <summary>Range of a collection's items.</summary>
internal abstract record StateRange
{
    private StateRange() { }   // closed: the three below are all there are

    /// <summary>Those with keys from one up to another, both included.</summary>
    public sealed record Keys(ReadOnlyMemory<byte> From, ReadOnlyMemory<byte> UpTo) : StateRange;

    /// <summary>The last ones, by the elements that they count as.</summary>
    public sealed record Last(int Count) : StateRange;

    /// <summary>Those with the elements from an index on.</summary>
    public sealed record Places(int Skip, int Take) : StateRange;

    /// <summary>All of them.</summary>
    public static readonly StateRange All = new Places(0, int.MaxValue);

    /// <summary>Writes the range: a byte for the kind, and what it has.</summary>
    public void WriteTo(JsonBuffer to)
    {
        switch (this)
        {
            case Keys(var from, var upTo):
                to.Add(0);
                to.AddCounted(from.Span);
                to.AddCounted(upTo.Span);
                break;
            case Last(var count):
                to.Add(1);
                Varint.Write(count, to);
                break;
            case Places(var skip, var take):
                to.Add(2);
                Varint.Write(skip, to);
                Varint.Write(take, to);
                break;
            default: throw new UnreachableException(ToString());
        }
    }

    /// <summary>Takes a range from the front of bytes of anybody; false if there is none, or it is out of bounds.</summary>
    public static bool TryTake(ref ReadOnlyMemory<byte> from, [NotNullWhen(true)] out StateRange? range)
    {
        range = null;
        if (from.Length == 0) return false;
        byte kind = from.Span[0];
        from = from[1..];
        if (kind == 0) range = TreeItem.TryTakeKey(ref from, out var first) && TreeItem.TryTakeKey(ref from, out var last) ? new Keys(first, last) : null;
        else if (!RangeProof.TryTakeCount(ref from, out int number)) return false;
        else if (kind == 1) range = new Last(number);
        else if (kind == 2 && RangeProof.TryTakeCount(ref from, out int take)) range = new Places(number, take);
        return range is not null;
    }
}
