using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model;

/// <summary>A range of items in a snapshot collection.</summary>
internal closed record StateRange
{
    /// <summary>The items whose keys are between two inclusive bounds.</summary>
    public sealed record Keys(ReadOnlyMemory<byte> From, ReadOnlyMemory<byte> UpTo) : StateRange;

    /// <summary>A range at the end of a collection: the items that hold its last <c>Count</c> elements. An item of text can hold several elements.</summary>
    public sealed record Last(int Count) : StateRange;

    /// <summary>
    /// A range by position: the items that hold <c>Take</c> elements, starting at the element index <c>Skip</c>. An item of text can hold several elements.
    /// </summary>
    public sealed record Places(int Skip, int Take) : StateRange;

    /// <summary>The range of all items.</summary>
    public static readonly StateRange All = new Places(0, int.MaxValue);

    /// <summary>Serializes the range as one byte for its kind, followed by its bounds.</summary>
    public void WriteTo(JsonBuffer to)
    {
        switch (this)
        {
            case Keys(var from, var upTo):
                to.Add(0);
                to.AddLengthPrefixed(from.Span);
                to.AddLengthPrefixed(upTo.Span);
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

    /// <summary>Reads a range from the start of untrusted bytes and advances past it. Returns false if the range is malformed or exceeds a limit.</summary>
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
