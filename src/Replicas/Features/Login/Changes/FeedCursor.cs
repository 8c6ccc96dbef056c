using System.Globalization;
using System.Text;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>A position in the log of one collection, in the order in which the server stored the entries.</summary>
/// <remarks>
/// A count alone is not enough, because a restored server can reach the same count with other entries.
/// Apps store the text form in their databases, so later releases must be able to read it.
/// </remarks>
/// <param name="ObjectId">The object that had the collection's name.</param>
/// <param name="Entries">The number of entries that the feed has read.</param>
/// <param name="ItemsOfLast">If a batch ended inside the last of those entries, the number of that entry's items that were read; otherwise 0.</param>
/// <param name="Last">The last of those entries.</param>
/// <param name="Heads">A hash of the heads of those entries, which identifies all of them.</param>
internal sealed record FeedCursor(ContentHash ObjectId, int Entries, int ItemsOfLast, ContentHash Last, ContentHash Heads)
{
    /// <summary>Returns the cursor at a version that consists of the log's first entries.</summary>
    public static FeedCursor At(DagLog log, DagVersion version, int itemsOfLast = 0)
    {
        int last = version.Tips[^1];
        return new(log.HashOf(0), last + 1, itemsOfLast, log.HashOf(last), HashOf(log.PositionOf(version)));
    }

    /// <summary>Parses the text form, or returns null if the text is not a cursor.</summary>
    public static FeedCursor? Parse(string text)
    {
        if (text.Split('.', 7) is not [Format, var idText, var entriesText, var itemsText, var lastText, var headsText]) return null;
        if (!int.TryParse(entriesText, NumberStyles.None, CultureInfo.InvariantCulture, out int entries) || entries == 0) return null;
        if (!int.TryParse(itemsText, NumberStyles.None, CultureInfo.InvariantCulture, out int items)) return null;
        if (!ContentHash.TryParse(idText, out var id) || !ContentHash.TryParse(lastText, out var last)) return null;
        return ContentHash.TryParse(headsText, out var heads) ? new(id, entries, items, last, heads) : null;
    }

    /// <summary>Returns true if the log's first <paramref name="stored"/> entries begin with the entries that this cursor has passed.</summary>
    public bool Fits(DagLog log, int stored) => Entries <= stored && this == At(log, log.VersionWithout([], Entries), ItemsOfLast);

    /// <summary>Finds the version that this cursor has passed, in a log that got its entries back in another order. Returns null if that fails.</summary>
    /// <remarks>The cursor has only a hash of its heads. They are searched where they usually are: among the heads of a prefix of the log.</remarks>
    public DagVersion? FindVersion(DagLog log, int stored)
    {
        if (ItemsOfLast > 0 || Entries > stored || ObjectId != log.HashOf(0) || !log.TryIndex(Last, out int last) || last >= stored) return null;
        var prefix = log.VersionWithout([], Math.Max(Entries, last + 1));
        for (int count = prefix.Tips[^1] + 1, end = Math.Min(stored, count + SearchEntriesMax); ; count++)
        {
            int[] otherHeads = [.. prefix.Tips.ToArray().Where(tip => tip != last).TakeLast(SearchHeadsMax)];
            var candidates = SubsetsOf(otherHeads).Select(others => (int[])[.. others, last]);
            if (candidates.FirstOrDefault(tips => HashOf(Position.Of([.. tips.Select(log.HashOf)])) == Heads) is { } found) return log.MinimalVersionOf(found);
            if (count == end) return null;
            prefix = log.MinimalVersionOf([.. prefix.Tips, count]);
        }
    }

    /// <summary>Returns true if the store's summary proves that nothing follows this cursor.</summary>
    public bool IsAtEndOf(ObjectSummary stored) => ItemsOfLast == 0 && stored.Frontier is { } heads && HashOf(heads) == Heads;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Format}.{ObjectId}.{Entries}.{ItemsOfLast}.{Last}.{Heads}");

    private static ContentHash HashOf(Position heads) => ContentHash.Of(Encoding.ASCII.GetBytes(string.Concat(heads)));

    private static IEnumerable<IEnumerable<int>> SubsetsOf(int[] items) =>
        Enumerable.Range(0, 1 << items.Length).Select(bits => items.Where((_, index) => (bits & (1 << index)) != 0));

    private const string Format = "1";
    private const int SearchEntriesMax = 500, SearchHeadsMax = 6;
}
