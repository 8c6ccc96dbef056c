using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>Erases deleted data from a store's files, at a cost that depends only on that data.</summary>
/// <remarks>
/// <para>SQLite overwrites deleted rows with zeros (secure_delete), so only the copies in the write-ahead log remain to be erased.</para>
/// <para>Before version 3.55, SQLite left a copy behind when it moved a row to another page. A store with such remains must be rewritten:
/// once, or at each scrub if the app still brings an older SQLite. A device rewrites only its tables of single rows, which needs little free space.
/// Padding keeps the contents of its table <c>block</c> in overflow pages, which belong to one row only.</para>
/// <para>The caller holds the journal's write lock.</para>
/// </remarks>
/// <param name="connections">The store's connections.</param>
/// <param name="diskSpace">Rewrites the whole store.</param>
/// <param name="write">Runs a write, with the help of the <see cref="DiskReserve"/> if the disk is full.</param>
internal sealed class SqliteEraser(SqliteConnections connections, SqliteDiskSpace diskSpace, Action<Action> write)
{
    /// <summary>Whether something was deleted since the log was last emptied.</summary>
    internal bool IsDue { get; set; }

    private SqliteSession Writer => connections.Writer;

    /// <summary>Deletes a few blocks of a dropped object, because the zeros need room in the log. Returns false if none is left.</summary>
    /// <param name="only">The object's number, or null for all dropped objects.</param>
    internal bool DeleteSomeBlocks(long? only)
    {
        if (NextDropped(only) is not { } objectNumber) return false;
        IsDue = true;
        write(() => connections.WithoutFlush(() => connections.Commit(() => DeleteLastBlocks(objectNumber))));
        return NextDropped(only) is not null;
    }

    /// <summary>Erases the remains of all that is deleted so far. Returns false if a reader still needs the log.</summary>
    internal bool TryEmptyLog()
    {
        write(() => IsDue = !Writer.TryEmptyLog());
        return !IsDue;
    }

    /// <summary>Erases the remains that earlier releases have left. That is done once, and only if this SQLite leaves no new ones.</summary>
    internal void Upgrade()
    {
        if (!Writer.WipesMovedRows || SqliteSchema.IsWiped(Writer)) return;
        RewriteStore(RowTables);
        write(() => connections.Commit(() => SqliteSchema.MarkAsWiped(Writer)));
    }

    /// <summary>Erases the remains that <see cref="TryEmptyLog"/> does not reach. Call that afterwards.</summary>
    /// <param name="onlySettings">Whether the remains of entries may stay.</param>
    internal void PrepareScrub(bool onlySettings)
    {
        // Nothing tells whether a damaged record belongs to the deleted data.
        if (Writer.IsDeviceStore && !onlySettings) write(() => connections.Commit(() => Writer.Execute("UPDATE quarantine SET tags = NULL, body = NULL")));
        if (Writer.WipesMovedRows) Upgrade();
        else RewriteStore(onlySettings ? ["setting"] : RowTables);
    }

    private void RewriteStore(string[] tablesOfDevice)
    {
        // The rewrite needs the log's room.
        write(Writer.EmptyLog);
        IsDue = true;
        if (Writer.IsDeviceStore) Array.ForEach(tablesOfDevice, Rewrite);
        else diskSpace.Rewrite();
    }

    // The condition keeps a damaged row from deleting the blocks of an object that still exists.
    private long? NextDropped(long? only) => !SqliteSchema.ListsDropped(Writer) ? null
        : Writer["SELECT id FROM dropped WHERE id BETWEEN ? AND ? AND id NOT IN (SELECT id FROM object)"].Bind(only ?? 0).Bind(only ?? long.MaxValue).First();

    // The last blocks go first, because they are usually at the end of the file, which is then cut off without moving any page.
    private void DeleteLastBlocks(long objectNumber)
    {
        long first = RecordCodec.Place(objectNumber, 0), end = RecordCodec.Place(objectNumber + 1, 0);
        string padding = Writer.IsDeviceStore ? "length(padding)" : "0";
        var blocks = Writer[
            $"""
            SELECT place, {padding} + length(names) + length(links) + length(texts) FROM block
            WHERE place >= ? AND place < ? ORDER BY place DESC
            """].Bind(first).Bind(end);
        long from = end, bytes = 0;
        while (bytes < BytesPerCommit && blocks.Step()) (from, bytes) = (blocks.Integer(0), bytes + blocks.Integer(1));
        blocks.Reset();
        // A damaged key must not lead into the blocks of another object, or into an endless loop.
        Writer["DELETE FROM block WHERE place >= ? AND place < ?"].Bind(Math.Max(from, first)).Bind(end).Run();
        bool isDone = bytes < BytesPerCommit || Writer.QueryNumber("SELECT changes()") == 0;
        if (isDone) Writer["DELETE FROM dropped WHERE id = ?"].Bind(objectNumber).Run();
    }

    // A store of many small collections is mostly rows, so their copy goes to the disk. Only a full disk makes it use memory.
    private void Rewrite(string table) => write(() =>
    {
        try
        {
            connections.Commit(() => RewriteThrough("main.kept", table));
        }
        catch (JournalException e) when (e.Fault == JournalFault.Full)
        {
            connections.Commit(() => RewriteThrough("temp.kept", table));
        }
    });

    // INSERT and DROP keep each page that they overwrite in memory, until the statement ends.
    // So the rows return a few at a time, and the copy is emptied before it is dropped.
    private void RewriteThrough(string copy, string table)
    {
        Writer.Execute($"CREATE TABLE {copy} AS SELECT * FROM {table}; DELETE FROM {table}");
        long rows = Writer.QueryNumber($"SELECT MAX(rowid) FROM {copy}");
        for (long done = 0; done < rows; done += RowsPerInsert)
        {
            Writer[$"INSERT INTO {table} SELECT * FROM {copy} WHERE rowid > ? AND rowid <= ?"].Bind(done).Bind(done + RowsPerInsert).Run();
        }
        Writer.Execute($"DELETE FROM {copy}; DROP TABLE {copy}");
    }

    private static readonly string[] RowTables = ["quarantine", "entry", "payload", "setting"];
    private const int BytesPerCommit = 256 << 10;
    private const int RowsPerInsert = 32;
}
