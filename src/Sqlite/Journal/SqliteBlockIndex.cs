using System.Buffers.Binary;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>
/// An in-memory index that finds an entry by its hash in the store's compressed blocks. It has one hash table for each queried object. Thread-safe.
/// </summary>
/// <remarks>
/// There is no such index on disk, because it would take much space and is rarely needed: a log is read in order, and new entries usually
/// refer to recent ones.
/// So an object's table is built on first use, such as when a peer announces heads of a passivated object, or a new entry has an old predecessor.
/// A table takes about 12 to 24 bytes for each entry. Above <see cref="BytesMax"/>, the least recently used tables are evicted.
/// </remarks>
internal sealed class SqliteBlockIndex
{
    private readonly LinkedList<Table> _leastRecentlyUsed = [];
    private readonly Dictionary<long, LinkedListNode<Table>> _tables = [];

    /// <summary>Looks for an entry in the object's compressed blocks. Returns its sequence number, or null if it is not there.</summary>
    /// <param name="session">The connection to query.</param>
    /// <param name="objectNumber">The object's number in the tables.</param>
    /// <param name="entry">The entry's hash.</param>
    /// <param name="below">Blocks that begin at or after this sequence number are ignored.</param>
    /// <param name="isRecent">Whether the entry is likely to be in the last block, which is then searched first.</param>
    internal long? Find(SqliteSession session, long objectNumber, ContentHash entry, long below = RecordCodec.NumbersMax, bool isRecent = true)
    {
        long last = RecordCodec.Place(objectNumber, 0) + below - 1;
        // Search the newest block first. The entry is often there, and then the object's hash table need not be built.
        if (isRecent && FindInBlock(session, objectNumber, last, entry, place: null) is { } recent) return recent;
        foreach (long number in Candidates(session, objectNumber, entry, below))
        {
            if (IsAt(session, objectNumber, number, entry)) return number;
        }
        return null;
    }

    /// <summary>Returns whether the entry is stored in one of the object's compressed blocks under the sequence number <paramref name="number"/>.</summary>
    internal static bool IsAt(SqliteSession session, long objectNumber, long number, ContentHash entry)
    {
        long place = RecordCodec.Place(objectNumber, number);
        return FindInBlock(session, objectNumber, place, entry, place) is not null;
    }

    // Returns the entry's sequence number, or null if the entry is not found.
    // It searches one block only: the last one that begins at or before the storage key `from`.
    // If `place` is given, the entry must have exactly that storage key.
    private static long? FindInBlock(SqliteSession session, long objectNumber, long from, ContentHash entry, long? place)
    {
        var row = session["SELECT place, names FROM block WHERE place <= ? AND place >= ? ORDER BY place DESC LIMIT 1"]
            .Bind(from).Bind(RecordCodec.Place(objectNumber, 0));
        if (!row.Step()) return null;
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        entry.CopyTo(digest);
        long first = row.Integer(0);
        var names = row.Blob(1);
        int found = -1;
        if (place is { } one)
        {
            long at = (one - first) * ContentHash.SizeBytes;
            if (at + ContentHash.SizeBytes <= names.Length && names.Slice((int)at, ContentHash.SizeBytes).SequenceEqual(digest)) found = (int)at;
        }
        else
        {
            for (int at = 0; found < 0 && at + ContentHash.SizeBytes <= names.Length; at += ContentHash.SizeBytes)
                if (names.Slice(at, ContentHash.SizeBytes).SequenceEqual(digest)) found = at;
        }
        row.Reset();
        return found < 0 ? null : RecordCodec.Number(first) + (found / ContentHash.SizeBytes);
    }

    // Returns the sequence numbers of the entries whose hash fingerprint matches `entry`. The caller must verify them, although false positives are rare.
    private long[] Candidates(SqliteSession session, long objectNumber, ContentHash entry, long below)
    {
        Table table;
        lock (_tables)
        {
            if (_tables.TryGetValue(objectNumber, out var node)) _leastRecentlyUsed.Remove(node);
            else _tables.Add(objectNumber, node = new(new(objectNumber)));
            _leastRecentlyUsed.AddLast(node);
            table = node.Value;
        }
        long[] found;
        lock (table)
        {
            table.Extend(session, below);
            found = table.Find(entry);
        }
        EvictOldTables(table);
        return found;
    }

    /// <summary>Discards the table of an object.</summary>
    internal void Forget(long objectNumber)
    {
        lock (_tables) if (_tables.Remove(objectNumber, out var node)) _leastRecentlyUsed.Remove(node);
    }

    private void EvictOldTables(Table keep)
    {
        lock (_tables)
        {
            for (long bytes = _leastRecentlyUsed.Sum(t => t.Bytes); bytes > BytesMax
                && _leastRecentlyUsed.First is { } oldest && oldest.Value != keep; bytes -= oldest.Value.Bytes)
            {
                _leastRecentlyUsed.RemoveFirst();
                _tables.Remove(oldest.Value.ObjectNumber);
            }
        }
    }

    /// <summary>
    /// An open-addressing hash table from entry hashes to sequence numbers.
    /// A slot holds a 32-bit fingerprint of the hash and the sequence number, or 0 if it is empty.
    /// </summary>
    private sealed class Table(long objectNumber)
    {
        private ulong[] _slots = new ulong[64];
        private int _count;
        private long _covered;   // All entries with a lower sequence number have been added to this hash table, whether they were compacted or not.

        internal long ObjectNumber => objectNumber;

        internal long Bytes => _slots.LongLength * sizeof(ulong);

        // Indexes the blocks that were added since the last call.
        // Uncompacted entries can lie between those blocks, and may move into a block later.
        // They are indexed now too, because this range is never scanned again.
        internal void Extend(SqliteSession session, long below)
        {
            if (below <= _covered) return;
            long start = RecordCodec.Place(objectNumber, _covered), end = objectNumber << 32 | (below - 1);
            var last = session["SELECT place, length(names) / 32 FROM block WHERE place >= ? AND place <= ? ORDER BY place DESC LIMIT 1"].Bind(start).Bind(end);
            if (!last.Step()) return;
            long covered = RecordCodec.Number(last.Integer(0)) + last.Integer(1);
            last.Reset();
            Reserve(covered - _covered);
            var blocks = session["SELECT place, names FROM block WHERE place >= ? AND place <= ? ORDER BY place"].Bind(start).Bind(end);
            while (blocks.Step())
            {
                long number = RecordCodec.Number(blocks.Integer(0));
                for (var names = blocks.Blob(1); names.Length >= ContentHash.SizeBytes; names = names[ContentHash.SizeBytes..]) Add(names, number++);
            }
            var rows = session["SELECT place, hash FROM entry WHERE place >= ? AND place < ? /* before a block */"]
                .Bind(start).Bind(RecordCodec.Place(objectNumber, covered));
            while (rows.Step()) if (rows.Blob(1) is { Length: ContentHash.SizeBytes } entry) Add(entry, RecordCodec.Number(rows.Integer(0)));
            _covered = covered;
        }

        internal long[] Find(ContentHash entry)
        {
            Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
            entry.CopyTo(digest);
            uint fingerprint = FingerprintOf(digest);
            List<long>? found = null;
            for (int at = SlotOf(digest); _slots[at] != 0; at = (at + 1) & (_slots.Length - 1))
            {
                if ((uint)(_slots[at] >> 32) == fingerprint) (found ??= []).Add((uint)_slots[at]);
            }
            return found is null ? [] : [.. found];
        }

        private void Add(ReadOnlySpan<byte> digest, long number)
        {
            int at = SlotOf(digest);
            while (_slots[at] != 0) at = (at + 1) & (_slots.Length - 1);
            _slots[at] = ((ulong)FingerprintOf(digest) << 32) | (uint)number;
            _count++;
        }

        private void Reserve(long more)
        {
            int size = _slots.Length;
            while ((_count + more) * 4 > size * 3L) size = checked(size * 2);
            if (size == _slots.Length) return;
            var old = _slots;
            _slots = new ulong[size];
            foreach (ulong slot in old)
            {
                // Rehash each used slot. Its stored fingerprint contains the bits that select the new slot, so the entry's full hash is not needed.
                if (slot == 0) continue;
                int at = (int)((slot >> 33) & (ulong)(size - 1));
                while (_slots[at] != 0) at = (at + 1) & (size - 1);
                _slots[at] = slot;
            }
        }

        // The first 32 bits of the digest serve as the fingerprint, since a digest is evenly distributed.
        // The lowest bit is set, because 0 marks an empty slot.
        private static uint FingerprintOf(ReadOnlySpan<byte> digest) => BinaryPrimitives.ReadUInt32LittleEndian(digest) | 1;

        private int SlotOf(ReadOnlySpan<byte> digest) => (int)((FingerprintOf(digest) >> 1) & (uint)(_slots.Length - 1));
    }

    private const long BytesMax = 64 << 20;
}
