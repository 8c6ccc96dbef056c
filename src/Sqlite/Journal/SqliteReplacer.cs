using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>Removes entries from a stored log. It cuts the log before the first of them, and the later entries that stay are appended again.</summary>
/// <remarks>
/// Entries cannot be deleted in place, because blocks refer to earlier entries by their distance.
/// Removed entries are usually recent, so little is rewritten. The caller holds the journal's write lock.
/// </remarks>
internal sealed class SqliteReplacer(SqliteConnections connections, SqliteCatalog catalog, SqliteEntryLocator locator, SqlitePayloadReader payloads)
{
    /// <summary>The plan for one removal.</summary>
    /// <param name="Before">The object with only the entries before the cut. Its size is not up to date.</param>
    /// <param name="Kept">The entries after the cut that stay, in order.</param>
    internal sealed record Cut(SqliteObject Before, List<JournalEntry> Kept);

    /// <summary>Plans the removal of entries and their descendants. Returns false if the object needs a repair first.</summary>
    /// <param name="o">The object.</param>
    /// <param name="entries">The entries to remove.</param>
    /// <param name="cut">The plan, or null if none of the entries is stored.</param>
    internal bool TryPlan(SqliteObject o, IReadOnlySet<ContentHash> entries, out Cut? cut)
    {
        cut = null;
        if (entries.Min(entry => locator.NumberOf(o, entry)) is not { } firstRemoved) return true;
        using var reader = connections.Rent();
        var index = new SqliteIndex(reader.Session, o.Id, o.Hash);
        if (index.ReadBlocks(below: firstRemoved) is not var (hashes, _)) return false;
        var before = o with
        {
            Entries = hashes.EntriesInBlocks,
            Next = hashes.Count,
            CompactedBelow = hashes.Count,
            Frontier = Position.Of([.. hashes.Tips()]),
        };
        var scan = index.Scan(SqliteRepair.NoKnownDamage, hashes);
        var after = scan.Scan(index.Rows(before.Next)).ToList();
        if (scan.NeedsRepair || index.DamagedBlocks.Count > 0) return false;

        var removed = entries.ToHashSet();
        var kept = new List<JournalEntry>();
        foreach (var (place, (header, tags)) in after)
        {
            if (removed.Overlaps(header.PrevEntryHashes)) removed.Add(header.Hash);
            if (removed.Contains(header.Hash)) continue;
            if (!payloads.TryRead(o, header.Hash, RecordCodec.Number(place), out var payload)) return false;
            kept.Add(new(header, payload, tags));
        }
        cut = new(before, kept);
        return true;
    }

    /// <summary>Deletes all entries after the cut, in the caller's transaction. Returns the shortened object.</summary>
    internal SqliteObject Truncate(Cut cut)
    {
        var o = cut.Before;
        catalog.DeleteEntries(o, from: o.Next);
        locator.ClearRecent();
        locator.Forget(o.Id);
        return o with { Bytes = catalog.Measure(o.Id) };
    }
}
