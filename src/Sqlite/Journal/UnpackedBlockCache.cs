using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>A cache of the most recently used decompressed blocks, so that reading a log in order unpacks each block once. Thread-safe.</summary>
internal sealed class UnpackedBlockCache
{
    // The most recently used block is first. The list is also the lock for all fields.
    private readonly List<UnpackedBlock> _blocks = [];
    private readonly HashSet<long> _dropped = [];   // The keys of the blocks that a scan has dropped.
    private long _generation;

    /// <summary>
    /// The number of times that the cache was cleared.
    /// Get it before loading a block from the store and pass it to <see cref="Add"/>, which uses it to reject a stale block.
    /// </summary>
    internal long Generation
    {
        get
        {
            lock (_blocks) return _generation;
        }
    }

    /// <summary>
    /// Reads a payload from a cached block. Returns false if no cached block covers the sequence number <paramref name="number"/>, or if a
    /// different entry has that number.
    /// </summary>
    internal bool TryRead(long objectNumber, long number, ContentHash entry, out ReadOnlyMemory<byte> payload)
    {
        long place = RecordCodec.Place(objectNumber, number);
        payload = default;
        lock (_blocks)
        {
            int at = _blocks.FindIndex(u => u.Contains(place));
            if (at < 0) return false;
            var found = _blocks[at];
            if (at > 0)
            {
                _blocks.RemoveAt(at);
                _blocks.Insert(0, found);
            }
            return found.TryRead(place, entry, out payload);
        }
    }

    /// <summary>
    /// Adds a block to the cache. Does nothing if the cache was cleared since the caller got <paramref name="generation"/>, because the
    /// block may have been removed from the store since.
    /// </summary>
    /// <remarks>
    /// A device reads a large log in order when it starts, and rarely needs those blocks again.
    /// So with <paramref name="dropsScanned"/>, a block replaces the most recently used one if it follows that one in the log.
    /// </remarks>
    internal void Add(UnpackedBlock block, long generation, bool dropsScanned)
    {
        lock (_blocks)
        {
            if (generation != _generation) return;
            if (dropsScanned) DropPrevious(block);
            _blocks.Insert(0, block);
            int bytes = _blocks.Sum(u => u.Bytes);
            while (_blocks.Count > 1 && bytes > BytesMax)
            {
                bytes -= _blocks[^1].Bytes;
                _blocks.RemoveAt(_blocks.Count - 1);
            }
        }
    }

    /// <summary>Empties the cache, after a repair, a drop or a reopening may have removed blocks.</summary>
    internal void Clear()
    {
        lock (_blocks)
        {
            _generation++;
            _blocks.Clear();
            _dropped.Clear();
        }
    }

    // A block that is needed again after it was dropped stays, so that repeated scans do not unpack it again and again.
    private void DropPrevious(UnpackedBlock next)
    {
        if (_blocks.Sum(u => u.Bytes) <= ScannedBytesMax || !_blocks[0].Contains(next.Place - 1)) return;
        if (_dropped.Count == DroppedMax) _dropped.Clear();
        if (_dropped.Add(_blocks[0].Place)) _blocks.RemoveAt(0);
    }

    // Large enough for all blocks of a map with 100,000 items. A map is read in key order, which jumps between blocks, so they must all stay cached.
    private const int BytesMax = 32 << 20;
    private const int ScannedBytesMax = 2 << 20;   // A smaller cache keeps scanned blocks too.
    private const int DroppedMax = 4096;
}
