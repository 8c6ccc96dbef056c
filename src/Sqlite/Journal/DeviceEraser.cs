namespace Hhs.Actors.Journal;

/// <summary>Erases deleted data from a device's store without VACUUM, which would need free space of twice the store's size.</summary>
/// <remarks>
/// <para>SQLite overwrites deleted rows with zeros (secure_delete). Two kinds of copies remain: those in the write-ahead log,
/// and those that a row left behind when SQLite moved it to another page of its table.</para>
/// <para>So a scrub rewrites the tables of single rows, and empties the log. The table <c>block</c> needs no rewrite:
/// padding keeps its contents in overflow pages, which belong to one row only.</para>
/// <para>The caller holds the journal's write lock.</para>
/// </remarks>
/// <param name="connections">The store's connections.</param>
/// <param name="write">Runs a write, with the help of the <see cref="DiskReserve"/> if the disk is full.</param>
internal sealed class DeviceEraser(SqliteConnections connections, Action<Action> write)
{
    private SqliteSession Writer => connections.Writer;

    /// <summary>Deletes the blocks of dropped objects. It takes many small commits, because the zeros need room in the log.</summary>
    internal void DeleteDroppedBlocks()
    {
        // The condition keeps a damaged row from deleting the blocks of an object that still exists.
        while (Writer["SELECT id FROM dropped WHERE id NOT IN (SELECT id FROM object)"].First() is { } objectNumber)
        {
            write(() => connections.WithoutFlush(() => connections.Commit(() => DeleteLastBlocks(objectNumber))));
        }
    }

    /// <summary>Erases all remains of deleted entries and settings.</summary>
    internal void Scrub()
    {
        DeleteDroppedBlocks();
        // Nothing tells whether a damaged record belongs to the deleted data.
        write(() => connections.Commit(() => Writer.Execute("UPDATE quarantine SET tags = NULL, body = NULL")));
        EmptyLog();
        Rewrite("quarantine");
        Rewrite("entry");
        Rewrite("payload");
        ScrubSettings();
    }

    /// <summary>Erases the earlier values of settings.</summary>
    internal void ScrubSettings()
    {
        Rewrite("setting");
        EmptyLog();
    }

    // The last blocks go first, because they are usually at the end of the file, which is then cut off without moving any page.
    private void DeleteLastBlocks(long objectNumber)
    {
        long first = RecordCodec.Place(objectNumber, 0), end = RecordCodec.Place(objectNumber + 1, 0);
        var blocks = Writer[
            """
            SELECT place, length(padding) + length(names) + length(links) + length(texts) FROM block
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

    private void EmptyLog() => write(connections.EmptyLog);

    private const int BytesPerCommit = 256 << 10;
    private const int RowsPerInsert = 32;
}
