using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Types.Sequence;

namespace Hhs.Model;

/// <summary>A parsed operation on a list or text. It names elements by their ids, which have not yet been looked up in the list.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
internal closed record RunOperation
{
    /// <summary>Inserts a run of consecutive elements.</summary>
    public sealed record Insert(TreeAnchor Anchor) : RunOperation;

    /// <summary>Deletes elements.</summary>
    public sealed record Delete(IReadOnlyList<ElementRange> Ranges) : RunOperation;

    /// <summary>Moves one element.</summary>
    public sealed record Move(ElementId Element, TreeAnchor Anchor) : RunOperation;

    /// <summary>
    /// Parses a payload. Returns null if it is malformed or is not an insert, delete or move. The list or text validates the inserted elements separately.
    /// </summary>
    /// <param name="payload">The payload, without author and signature.</param>
    /// <param name="runField">The field that holds the inserted elements: <c>items</c> or <c>text</c>.</param>
    public static RunOperation? TryRead(Literal.Map payload, string runField)
    {
        switch (payload.Text("action"))
        {
            case "insert":
                if (!TryReadAnchor(payload, out var place) || !payload.Has(runField)) return null;
                int fields = place.Parent is null ? 3 : 4;
                return payload.Count == fields ? new Insert(place) : null;
            case "delete":
                return payload.Count == 2 && TryReadRanges(payload["elements"], out var ranges) ? new Delete(ranges) : null;
            case "move":
                if (!TryReadAnchor(payload, out place) || payload.Count != (place.Parent is null ? 3 : 4)) return null;
                return ElementId.TryRead(payload["element"], out var element) ? new Move(element, place) : null;
            default:
                return null;
        }
    }

    private static bool TryReadAnchor(Literal.Map payload, out TreeAnchor anchor)
    {
        anchor = default;
        ElementId? parent = null;
        if (payload.TryGet("parent", out var literal))
        {
            if (!ElementId.TryRead(literal, out var id)) return false;
            parent = id;
        }
        string? side = payload.Text("side");
        if (side is not ("L" or "R")) return false;
        if (parent is null && side == "L") return false;
        anchor = new(parent, side == "L" ? TreeSide.Left : TreeSide.Right);
        return true;
    }

    private static bool TryReadRanges(Literal? literal, [NotNullWhen(true)] out IReadOnlyList<ElementRange>? ranges)
    {
        ranges = null;
        if (literal is not Literal.Map { Count: > 0 and <= DeletedEntriesMax } map) return false;
        var read = new List<ElementRange>(map.Count);
        foreach (var (key, value) in map.Entries)
        {
            if (!ContentHash.TryParse(key, out var entry) || value is not Literal.Array { Items.Length: > 0 and <= 2 * RangesOfEntryMax } numbers) return false;
            if (numbers.Items.Length % 2 != 0) return false;
            int end = 0;
            for (int i = 0; i < numbers.Items.Length; i += 2)
            {
                // Ranges must ascend and must not touch, so that each set of elements has only one encoding.
                int lowest = i == 0 ? 0 : end + 1;
                if (!PayloadValue.TryReadInteger(numbers.Items[i], lowest, RunLengthMax, out int offset)) return false;
                if (!PayloadValue.TryReadInteger(numbers.Items[i + 1], 1, RunLengthMax, out int count)) return false;
                end = offset + count;
                read.Add(new(entry, offset, count));
            }
        }
        ranges = read;
        return true;
    }

    /// <summary>The maximum number of insert entries that one delete can refer to.</summary>
    public const int DeletedEntriesMax = 1024;

    /// <summary>The maximum number of separate ranges that one delete operation can remove from the elements of a single insert.</summary>
    public const int RangesOfEntryMax = 64;

    /// <summary>The maximum number of elements in one insert, for both lists and texts.</summary>
    public const int RunLengthMax = 65_536;
}

/// <summary>Consecutive elements of one insert.</summary>
internal readonly record struct ElementRange(ContentHash Entry, int Offset, int Count);
