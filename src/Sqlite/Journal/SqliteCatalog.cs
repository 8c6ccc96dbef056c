using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>The objects of a SQLite store with their counts, heads and sizes: the table <c>object</c> and its cache in memory.</summary>
/// <remarks>
/// Any thread may read. Changes need the journal's write lock.
/// The methods that write rows leave the cache unchanged, so that the caller can <see cref="Put"/> the object after the commit.
/// A large store opens with only some of its objects in the cache, and the others are read when they are first used.
/// </remarks>
internal sealed class SqliteCatalog(SqliteConnections connections)
{
    private readonly ConcurrentDictionary<ContentHash, SqliteObject> _objects = [];

    // Keeps a thread that has read a row from caching it after the object was dropped.
    private readonly Lock _readLock = new();
    private long _lastObjectNumber;
    private volatile bool _isComplete;

    private SqliteSession Writer => connections.Writer;

    /// <summary>Whether all objects are in the cache.</summary>
    internal bool IsComplete => _isComplete;

    /// <summary>A snapshot of the cached objects, in no particular order.</summary>
    internal ICollection<SqliteObject> Cached => _objects.Values;

    /// <summary>
    /// Enumerates the cached objects without taking the dictionary's locks, so the result is not a snapshot.
    /// Use it at start-up, where taking those locks would make .NET set up its diagnostic events for locks.
    /// </summary>
    internal IEnumerable<KeyValuePair<ContentHash, SqliteObject>> CachedWithoutLocking => _objects;

    internal SqliteObject this[ContentHash objectId] => _objects[objectId];

    internal bool TryGet(ContentHash objectId, [MaybeNullWhen(false)] out SqliteObject o)
    {
        // The flag is read first, because another thread may complete the cache between the two reads.
        bool isComplete = _isComplete;
        if (_objects.TryGetValue(objectId, out o)) return true;
        o = isComplete ? null : ReadIntoCache(objectId);
        return o is not null;
    }

    /// <summary>Adds or replaces the object in memory, where readers see it.</summary>
    internal void Put(SqliteObject o) => _objects[o.Hash] = o;

    /// <summary>Removes the object from memory. Returns false if it is unknown.</summary>
    internal bool TryRemove(ContentHash objectId, [MaybeNullWhen(false)] out SqliteObject o)
    {
        lock (_readLock) return _objects.TryRemove(objectId, out o);
    }

    /// <summary>Lists the objects that have entries, from a number on.</summary>
    internal List<NumberedObject> ListFrom(long number)
    {
        List<NumberedObject> found = [];
        using var reader = connections.Rent();
        var rows = reader.Session["SELECT id, hash FROM object WHERE id >= ? AND entries > 0 ORDER BY id"].Bind(number);
        while (rows.Step())
        {
            if (rows.Blob(1) is { Length: ContentHash.SizeBytes } hash) found.Add(new(rows.Integer(0), ContentHash.FromDigest(hash)));
        }
        return found;
    }

    /// <summary>Reads the newest objects into the cache, and all that need maintenance.</summary>
    /// <param name="newest">How many object numbers to read, counted from the highest.</param>
    /// <param name="blockEntries">The number of uncompacted entries that fill a block.</param>
    /// <param name="backlogMax">The most uncompacted entries that an object has in normal operation.</param>
    internal Findings Load(long newest, long blockEntries, long backlogMax)
    {
        long highest = Writer.QueryNumber("SELECT COALESCE(MAX(id), 0) FROM object");
        _lastObjectNumber = Math.Max(_lastObjectNumber, highest);
        if (SqliteSchema.ListsDropped(Writer)) _lastObjectNumber = Math.Max(_lastObjectNumber, Writer.QueryNumber("SELECT MAX(id) FROM dropped"));

        var found = new Findings([], [], []);
        // The scan reads each page once, and would otherwise fill the page cache.
        bool isLarge = highest > newest;
        if (isLarge) Writer.Execute($"PRAGMA cache_size = -{ScanCacheKibibytes}");
        var rows = Writer[$"{Select} WHERE id > ? OR frontier IS NULL OR bytes IS NULL OR folded IS NULL OR next - folded >= ? ORDER BY id"]
            .Bind(highest - newest).Bind(blockEntries);
        while (rows.Step())
        {
            // Skip an object whose stored id is damaged, because no caller could request it. Its records stay in the file for manual recovery.
            if (ReadRow(rows, out bool areHeadsIntact) is not { } o) continue;
            Put(o);
            if (!areHeadsIntact) found.Untrusted.Add(o);
            // Compact the object at opening if it was written by a release that had no compaction (column 5 is null), or if an interrupted
            // compaction left a large backlog.
            if (rows.IsNull(5) || o.Uncompacted > backlogMax) found.Uncompacted.Add(o.Hash);
            if (rows.IsNull(6)) found.Unmeasured.Add(o.Hash);
        }
        if (isLarge) Writer.Execute($"PRAGMA cache_size = -{SqliteConnections.WriterCacheKibibytes}");
        else _isComplete = true;
        return found;
    }

    /// <summary>Measures and saves the sizes of objects, which older releases did not store.</summary>
    internal void StoreSizes(List<ContentHash> unmeasured)
    {
        if (unmeasured.Count == 0) return;
        Writer.InTransaction(() =>
        {
            foreach (var id in unmeasured)
            {
                var measured = _objects[id] with { Bytes = Measure(_objects[id].Id) };
                WriteSize(measured);
                Put(measured);
            }
        });
    }

    // Damaged heads count as unknown here. They are recomputed when all objects are listed or verified.
    private SqliteObject? ReadIntoCache(ContentHash objectId)
    {
        using var locked = _readLock.EnterScope();
        using var reader = connections.RentForOneQuery();
        var row = reader.Session[$"{Select} WHERE hash = ?"].Bind(objectId.ToBytes());
        var o = row.Step() ? ReadRow(row, out _) : null;
        row.Reset();
        return o is null ? null : _objects.GetOrAdd(objectId, o);
    }

    private static SqliteObject? ReadRow(SqliteStatement row, out bool areHeadsIntact)
    {
        areHeadsIntact = false;
        if (row.Blob(1) is not { Length: ContentHash.SizeBytes } hash) return null;
        var id = ContentHash.FromDigest(hash);
        areHeadsIntact = FrontierCodec.TryRead(id, row.Integer(2), row.Blob(4), out var frontier);
        return new(row.Integer(0), id, row.Integer(2), row.Integer(3), frontier) { CompactedBelow = row.Integer(5), Bytes = row.Integer(6) };
    }

    /// <summary>
    /// Checks, when the store is reopened, that the database behind <paramref name="session"/> still contains every entry that this journal has committed.
    /// </summary>
    /// <remarks>
    /// Only the entry count and heads of each cached object are checked.
    /// An entry is stored only after its predecessors, so a store that has the heads has the whole object.
    /// For an object with too many heads to record, only the count is checked.
    /// </remarks>
    internal bool IsContainedIn(SqliteSession session)
    {
        if (SqliteSchema.VersionOf(session, connections.Path) != SqliteSchema.Version) return false;
        var names = new SqliteBlockIndex();
        foreach (var o in _objects.Values)
        {
            var row = session["SELECT id, entries FROM object WHERE hash = ?"].Bind(o.Hash.ToBytes());
            bool exists = row.Step();
            var (id, entries) = exists ? (row.Integer(0), row.Integer(1)) : default;
            row.Reset();
            if (entries < o.Entries) return false;
            if (!(o.Frontier ?? Position.Empty).All(head => SqliteEntryLocator.Contains(session, names, id, head))) return false;
        }
        return true;
    }

    /// <summary>Inserts the row of a new, empty object.</summary>
    internal SqliteObject Insert(ContentHash objectId)
    {
        // Never reuse the number of a dropped object, because a read that began before the drop would confuse the two.
        long id = ++_lastObjectNumber;
        Writer["INSERT INTO object (id, hash, entries, next) VALUES (?, ?, 0, 0)"].Bind(id).Bind(objectId.ToBytes()).Run();
        return new(id, objectId, 0, 0, Position.Empty);
    }

    /// <summary>Deletes the object's row and all of its entries. It leaves the blocks to <see cref="SqliteEraser"/>, which takes many commits.</summary>
    internal void DeleteRows(SqliteObject o)
    {
        DeleteUncompacted(o, from: 0);
        if (o.CompactedBelow > 0 && SqliteSchema.ListsDropped(Writer)) Writer["INSERT OR IGNORE INTO dropped VALUES (?)"].Bind(o.Id).Run();
        else DeleteRange("block", o, from: 0);
        Writer["DELETE FROM object WHERE id = ?"].Bind(o.Id).Run();
    }

    /// <summary>Deletes the object's entries from a sequence number on. That number must not lie inside a block.</summary>
    internal void DeleteEntries(SqliteObject o, long from)
    {
        DeleteUncompacted(o, from);
        DeleteRange("block", o, from);
    }

    private void DeleteUncompacted(SqliteObject o, long from)
    {
        DeleteRange("entry", o, from);
        DeleteRange("payload", o, from);
        Writer["DELETE FROM entry_name WHERE object = ? AND place >= ?"].Bind(o.Id).Bind(RecordCodec.Place(o.Id, from)).Run();
    }

    private void DeleteRange(string table, SqliteObject o, long from) =>
        Writer[$"DELETE FROM {table} WHERE place >= ? AND place < ?"].Bind(RecordCodec.Place(o.Id, from)).Bind(RecordCodec.Place(o.Id + 1, 0)).Run();

    internal void WriteCounts(SqliteObject o) =>
        Writer["UPDATE object SET entries = ?, next = ?, frontier = ?, folded = ? WHERE id = ?"]
            .Bind(o.Entries).Bind(o.Next).Bind(FrontierCodec.Write(o.Hash, o.Entries, o.Frontier)).Bind(o.CompactedBelow).Bind(o.Id).Run();

    internal void WriteSize(SqliteObject o) => Writer["UPDATE object SET bytes = ? WHERE id = ?"].Bind(o.Bytes).Bind(o.Id).Run();

    internal void WriteCompactedBelow(SqliteObject o) =>
        Writer["UPDATE object SET folded = ? WHERE id = ?"].Bind(o.CompactedBelow).Bind(o.Id).Run();

    /// <summary>Computes an object's size in bytes from its rows and blocks.</summary>
    internal long Measure(long objectNumber)
    {
        long bytes = 0;
        (string Expression, string Table)[] sizes =
        [
            ($"LENGTH(prev) + LENGTH(tags) + {JournalEntry.OverheadBytes}", "entry"),
            ("LENGTH(body)", "payload"),
            ("bytes", "block"),
        ];
        foreach (var (expression, table) in sizes)
        {
            var row = Writer[$"SELECT COALESCE(SUM({expression}), 0) FROM {table} WHERE place >= ? AND place < ?"]
                .Bind(RecordCodec.Place(objectNumber, 0)).Bind(RecordCodec.Place(objectNumber + 1, 0));
            bytes += row.First() ?? 0;
        }
        return bytes;
    }

    private const int ScanCacheKibibytes = 256;
    private const string Select = "SELECT id, hash, entries, next, frontier, folded, bytes FROM object";

    /// <summary>The objects that need maintenance.</summary>
    /// <param name="Untrusted">Their stored heads are missing or damaged.</param>
    /// <param name="Uncompacted">They must be compacted at opening.</param>
    /// <param name="Unmeasured">They have no stored size.</param>
    internal sealed record Findings(List<SqliteObject> Untrusted, List<ContentHash> Uncompacted, List<ContentHash> Unmeasured);
}
