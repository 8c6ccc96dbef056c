using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>The objects of a SQLite store with their counts, heads and sizes: the table <c>object</c> and its copy in memory.</summary>
/// <remarks>
/// Any thread may read the copy. Changes need the journal's write lock.
/// The methods that write rows leave the copy unchanged, so that the caller can <see cref="Put"/> the object after the commit.
/// </remarks>
internal sealed class SqliteCatalog(SqliteConnections connections)
{
    private readonly ConcurrentDictionary<ContentHash, SqliteObject> _objects = [];
    private long _lastObjectNumber;

    private SqliteSession Writer => connections.Writer;

    /// <summary>A snapshot of all objects, in no particular order.</summary>
    internal ICollection<SqliteObject> All => _objects.Values;

    /// <summary>
    /// Enumerates all objects without taking the dictionary's locks, so the result is not a snapshot.
    /// Use it at start-up, where taking those locks would make .NET set up its diagnostic events for locks.
    /// </summary>
    internal IEnumerable<KeyValuePair<ContentHash, SqliteObject>> AllWithoutLocking => _objects;

    internal SqliteObject this[ContentHash objectId] => _objects[objectId];

    internal bool TryGet(ContentHash objectId, [MaybeNullWhen(false)] out SqliteObject o) => _objects.TryGetValue(objectId, out o);

    /// <summary>Adds or replaces the object in memory, where readers see it.</summary>
    internal void Put(SqliteObject o) => _objects[o.Hash] = o;

    /// <summary>Removes the object from memory. Returns false if it is unknown.</summary>
    internal bool TryRemove(ContentHash objectId, [MaybeNullWhen(false)] out SqliteObject o) => _objects.TryRemove(objectId, out o);

    /// <summary>Reads all objects into memory, without their sizes.</summary>
    /// <param name="backlogMax">The most uncompacted entries that an object has in normal operation.</param>
    /// <returns>The objects whose stored heads are missing or damaged, and the objects that must be compacted at opening.</returns>
    internal (List<SqliteObject> Untrusted, List<ContentHash> Uncompacted) Load(long backlogMax)
    {
        var (untrusted, uncompacted) = (new List<SqliteObject>(), new List<ContentHash>());
        var rows = Writer["SELECT id, hash, entries, next, frontier, folded FROM object ORDER BY id"];
        while (rows.Step())
        {
            // Skip an object whose stored id is damaged, because no caller could request it. Its records stay in the file for manual recovery.
            if (rows.Blob(1) is not { Length: ContentHash.SizeBytes } hash) continue;
            var id = ContentHash.FromDigest(hash);
            bool trusted = FrontierCodec.TryRead(id, rows.Integer(2), rows.Blob(4), out var frontier);
            var o = new SqliteObject(rows.Integer(0), id, rows.Integer(2), rows.Integer(3), frontier) { CompactedBelow = rows.Integer(5) };
            Put(o);
            if (!trusted) untrusted.Add(o);
            // Compact the object at opening if it was written by a release that had no compaction (column 5 is null), or if an interrupted
            // compaction left a large backlog.
            if (rows.IsNull(5) || o.Uncompacted > backlogMax) uncompacted.Add(id);
        }
        return (untrusted, uncompacted);
    }

    /// <summary>Reads the sizes of the loaded objects. Older releases stored no sizes, so those are measured once and saved.</summary>
    internal void LoadSizes()
    {
        _lastObjectNumber = Math.Max(_lastObjectNumber, Writer.QueryNumber("SELECT COALESCE(MAX(id), 0) FROM object"));
        if (Writer.IsDeviceStore) _lastObjectNumber = Math.Max(_lastObjectNumber, Writer.QueryNumber("SELECT MAX(id) FROM dropped"));
        var sizes = new Dictionary<long, long?>();
        var rows = Writer["SELECT id, bytes FROM object"];
        while (rows.Step()) sizes[rows.Integer(0)] = rows.IsNull(1) ? null : rows.Integer(1);
        var unmeasured = new List<SqliteObject>();
        foreach (var (_, o) in _objects)
        {
            if (sizes[o.Id] is { } bytes) Put(o with { Bytes = bytes });
            else unmeasured.Add(o);
        }
        if (unmeasured.Count == 0) return;
        Writer.InTransaction(() =>
        {
            foreach (var o in unmeasured)
            {
                var measured = o with { Bytes = Measure(o.Id) };
                WriteSize(measured);
                Put(measured);
            }
        });
    }

    /// <summary>
    /// Checks, when the store is reopened, that the database behind <paramref name="session"/> still contains every entry that this journal has committed.
    /// </summary>
    /// <remarks>
    /// Only each object's entry count and heads are checked.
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

    /// <summary>Deletes the object's row and all of its entries. A device's store leaves the blocks to <see cref="DeviceEraser"/>.</summary>
    internal void DeleteRows(SqliteObject o)
    {
        DeleteUncompacted(o, from: 0);
        if (Writer.IsDeviceStore) Writer["INSERT OR IGNORE INTO dropped VALUES (?)"].Bind(o.Id).Run();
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
}
