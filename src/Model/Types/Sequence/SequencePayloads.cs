namespace Hhs.Model.Types.Sequence;

/// <summary>Builds the payloads that create and change a list.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public static class SequencePayloads
{
    /// <summary>The maximum number of items in one insert.</summary>
    internal const int ItemsMax = 1024;

    /// <summary>Returns the payload that creates an empty list.</summary>
    public static Literal.Map Create(string seed) => NativeCreate.Of(SequenceType.Id, seed);

    /// <summary>Returns the operation that inserts items at an index of a view.</summary>
    /// <exception cref="ArgumentException">There are no items or too many, or the index is out of range.</exception>
    public static Literal.Map Insert(SequenceView view, int index, params ReadOnlySpan<Literal> items)
    {
        if (items.Length is 0 or > ItemsMax) throw new ArgumentException($"1 to {ItemsMax} items at a time", nameof(items));
        return Insert(view.AnchorAt(index), "items", new Literal.Array(items.ToArray()));
    }

    /// <summary>Returns the operation that inserts items directly after an element, whatever its current index is.</summary>
    /// <remarks>
    /// If the element was inserted together with others, it must be the last of them. Otherwise the returned operation is rejected when it is written.
    /// </remarks>
    /// <exception cref="ArgumentException">There are no items or too many.</exception>
    internal static Literal.Map InsertBehind(ElementId element, params ReadOnlySpan<Literal> items)
    {
        if (items.Length is 0 or > ItemsMax) throw new ArgumentException($"1 to {ItemsMax} items at a time", nameof(items));
        return Insert(new TreeAnchor(element, TreeSide.Right), "items", new Literal.Array(items.ToArray()));
    }

    /// <summary>Returns the operations that delete a range of a view. Several operations are needed if the elements come from many inserts.</summary>
    /// <exception cref="ArgumentException">The range is empty or outside the view.</exception>
    public static IReadOnlyList<Literal.Map> Delete(RunView view, int index, int count)
    {
        if (count < 1 || index < 0 || index > view.Count - count)
            throw new ArgumentOutOfRangeException(nameof(index), $"the range is empty or out of bounds: the length is {view.Count}, and indices start at 0");
        return Delete(view.Ranges(index, count));
    }

    /// <summary>Returns the operations that delete the elements with the given ids. Duplicate ids are allowed.</summary>
    public static IReadOnlyList<Literal.Map> Delete(IEnumerable<ElementId> elements) => Delete(elements.Select(e => new ElementRange(e.Entry, e.Offset, 1)));

    // Sorts the ranges, merges those that touch or overlap, and splits the result into payloads within the limits.
    private static List<Literal.Map> Delete(IEnumerable<ElementRange> elements)
    {
        ElementRange[] ranges = [.. elements];
        Array.Sort(ranges, static (x, y) => x.Entry.CompareTo(y.Entry) is var order and not 0 ? order : x.Offset.CompareTo(y.Offset));
        var payloads = new List<Literal.Map>();
        var entries = new List<KeyValuePair<string, Literal>>();
        var numbers = new List<Literal>();
        for (int next = 0; next < ranges.Length;)
        {
            var (entry, offset, count) = ranges[next++];
            int end = offset + count;
            for (; next < ranges.Length && ranges[next].Entry == entry && ranges[next].Offset <= end; next++)
                end = Math.Max(end, ranges[next].Offset + ranges[next].Count);
            numbers.Add((double)offset);
            numbers.Add((double)(end - offset));
            if (next < ranges.Length && ranges[next].Entry == entry && numbers.Count < 2 * RunOperation.RangesOfEntryMax) continue;
            string key = entry.ToString();
            if (entries.Count == RunOperation.DeletedEntriesMax || (entries.Count > 0 && entries[^1].Key == key)) Flush();
            entries.Add(new(key, new Literal.Array([.. numbers])));
            numbers.Clear();
        }
        if (entries.Count > 0) Flush();
        return payloads;

        void Flush()
        {
            payloads.Add(Literal.Map.Of(("action", "delete"), ("elements", Literal.Map.FromPairs([.. entries]))));
            entries.Clear();
        }
    }

    /// <summary>Merges several delete operations into as few payloads as possible.</summary>
    internal static IReadOnlyList<Literal.Map> MergeDeletes(IEnumerable<Literal.Map> deletes) => Delete(deletes.SelectMany(RangesOf));

    private static IEnumerable<ElementRange> RangesOf(Literal.Map delete) =>
        RunOperation.TryRead(delete, "") is RunOperation.Delete { Ranges: var ranges } ? ranges : throw new ArgumentException("not a delete", nameof(delete));

    /// <summary>
    /// Returns the operation that moves the element at <paramref name="from"/> before the element at <paramref name="before"/>.
    /// Pass <see cref="RunView.Count"/> to move it to the end.
    /// </summary>
    public static Literal.Map Move(SequenceView view, int from, int before) => Move(view.ElementAt(from), view.AnchorAt(before));

    /// <summary>Returns the operation that moves an element to the given position in the list's tree.</summary>
    public static Literal.Map Move(ElementId element, TreeAnchor to) =>
        Anchored(to, ("action", "move"), ("element", element.ToLiteral()));

    internal static Literal.Map Insert(TreeAnchor anchor, string field, Literal run) => Anchored(anchor, ("action", "insert"), (field, run));

    private static Literal.Map Anchored(TreeAnchor anchor, params ReadOnlySpan<(string, Literal)> fields)
    {
        var payload = Literal.Map.Of([.. fields, ("side", anchor.Side == TreeSide.Left ? "L" : "R")]);
        return anchor.Parent is { } parent ? payload.With("parent", parent.ToLiteral()) : payload;
    }
}
