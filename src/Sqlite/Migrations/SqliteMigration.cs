using System.Diagnostics;
using System.Globalization;

namespace Hhs.Sqlite;

/// <summary>
/// Data migration that runs when a SQLite store is opened.
/// Older releases stored every entry as its own row, and this compacts those rows into compressed blocks.
/// </summary>
/// <remarks>An interrupted migration continues at the next opening. It runs after <see cref="SqliteSchema"/> has migrated the tables.</remarks>
internal sealed class SqliteMigration(SqliteConnections connections, SqliteCatalog catalog, SqliteCompactor compactor, SqliteOptions options)
{
    /// <summary>Compacts all full blocks of these objects, and logs the progress if that takes long.</summary>
    internal void CompactAll(IReadOnlyList<ContentHash> objectIds)
    {
        long total = objectIds.Sum(id => catalog[id].Next), done = 0;
        var sinceReport = Stopwatch.StartNew();
        bool hasReported = false;
        connections.WithoutFlush(() =>
        {
            foreach (var id in objectIds)
            {
                var o = catalog[id];
                for (long before = -1; HasFullBlock(o) && o.CompactedBelow != before;)
                {
                    before = o.CompactedBelow;
                    o = CommitBlocks(o);
                    catalog.Put(o);
                    if (sinceReport.Elapsed < options.ProgressInterval) continue;
                    options.Log?.Invoke(string.Create(
                        CultureInfo.InvariantCulture,
                        $"The store is from an older release and is being made smaller: {100 * (done + o.CompactedBelow) / total} %"));
                    sinceReport.Restart();
                    hasReported = true;
                }
                done += o.Next;
            }
        });
        connections.Writer["UPDATE object SET folded = 0 WHERE folded IS NULL"].Run();
        if (hasReported) options.Log?.Invoke("The store has been made smaller");
    }

    // Compacts several blocks in one transaction, and returns the updated object.
    private SqliteObject CommitBlocks(SqliteObject o)
    {
        connections.Writer.InTransaction(() =>
        {
            for (int i = 0; i < BlocksPerCommit && HasFullBlock(o); i++) o = compactor.CompactOldest(o, allowPartial: false);
        });
        return o;
    }

    private bool HasFullBlock(SqliteObject o) => o.Uncompacted >= options.BlockEntries;

    private const int BlocksPerCommit = 16;
}
