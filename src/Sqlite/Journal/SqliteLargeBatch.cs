using Hhs.Actors.Journal;

namespace Hhs.Sqlite;

/// <summary>Writes a large batch of entries directly as compressed blocks, which costs less than writing rows and compacting them later.</summary>
/// <remarks>Attachments are always written this way. A block stores their raw bytes, whereas a row would store Base64, which is a third larger.</remarks>
internal sealed class SqliteLargeBatch
{
    private readonly SqliteCompactor _compactor;
    private readonly List<BlockRecordData> _records;
    private readonly int _blockBytes;

    // The entries are spread evenly over the blocks, so that the last block is not tiny.
    private readonly int _entriesPerBlock;
    private int _bytes;

    /// <summary>
    /// Begins a batch of <paramref name="entries"/> new entries.
    /// <paramref name="tail"/> holds the object's existing uncompacted entries, which are written into the blocks before the new ones.
    /// </summary>
    internal SqliteLargeBatch(SqliteCompactor compactor, SqliteOptions options, List<BlockRecordData> tail, int entries)
    {
        (_compactor, _records, _blockBytes) = (compactor, tail, options.BlockBytes);
        int blocks = (tail.Count + entries + options.BlockEntries - 1) / options.BlockEntries;
        _entriesPerBlock = (tail.Count + entries + blocks - 1) / blocks;
        foreach (var record in tail) _bytes += Size(record);
    }

    /// <summary>Adds an entry, after writing the current block if that is full.</summary>
    internal void Add(SqliteObject o, JournalEntry entry, ReadOnlySpan<byte> prev)
    {
        var record = new BlockRecordData(entry.Entry, prev.ToArray(), entry.Tags, entry.Payload);
        bool isFull = _records.Count >= _entriesPerBlock || (_records.Count > 0 && _bytes + Size(record) > _blockBytes);
        if (isFull) WriteBlock(o);
        _records.Add(record);
        _bytes += Size(record);
    }

    /// <summary>Writes the last block, and returns the object with all of its entries marked as compacted.</summary>
    internal SqliteObject Finish(SqliteObject o)
    {
        if (_records.Count > 0) WriteBlock(o);
        return o with { CompactedBelow = o.Next };
    }

    private void WriteBlock(SqliteObject o)
    {
        _compactor.WriteBlock(o, o.Next - _records.Count, _records);
        _records.Clear();
        _bytes = 0;
    }

    private static int Size(BlockRecordData record) => record.Prev.Length + record.Tags.Length + record.Payload.Length;
}
