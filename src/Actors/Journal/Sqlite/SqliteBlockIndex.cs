using System.Buffers.Binary;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>An in-memory index that finds entries in blocks by their hash, with one table for each queried object. Thread-safe.</summary>
/// <remarks>
/// Blocks have no such index on disk, because it would be as large as all their other data except the hashes.
/// It is rarely needed: reading a log uses none, and new entries build on recent ones.
/// So a table is built on first use, such as when a peer announces heads of a passivated object, or a branch starts from an old entry.
/// A table takes about 12 to 24 bytes for each entry. Above <see cref="BytesMax"/>, the least recently used tables are evicted.
/// </remarks>
internal sealed class SqliteBlockIndex
{
    private readonly LinkedList<Table> _leastRecentlyUsed = [];
    private readonly Dictionary<long, LinkedListNode<Table>> _tables = [];

    /// <summary>Returns the arrival number of an entry, or null if the connection sees it in none of the object's blocks.</summary>
    /// <param name="session">The connection to query.</param>
    /// <param name="objectNumber">The object's number in the tables.</param>
    /// <param name="entry">The entry's hash.</param>
    /// <param name="below">Blocks that begin at or after this arrival number are ignored.</param>
    /// <param name="isRecent">Whether the entry is likely to be in the last block, which is then searched first.</param>
    internal long? Find(SqliteSession session, long objectNumber, ContentHash entry, long below = RecordCodec.NumbersMax, bool isRecent = true)
    {
        long last = RecordCodec.Place(objectNumber, 0) + below - 1;
        // A hit in the last block is common, and avoids building the table.
        if (isRecent && FindInBlock(session, objectNumber, last, entry, place: null) is { } recent) return recent;
        foreach (long number in Candidates(session, objectNumber, entry, below))
        {
            if (IsAt(session, objectNumber, number, entry)) return number;
        }
        return null;
    }

    /// <summary>Returns whether a block of the object has the entry at that arrival number.</summary>
    internal static bool IsAt(SqliteSession session, long objectNumber, long number, ContentHash entry)
    {
        long place = RecordCodec.Place(objectNumber, number);
        return FindInBlock(session, objectNumber, place, entry, place) is not null;
    }

    // Searches the last block that begins at or before "from": only at "place" if that is given, and otherwise everywhere.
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

    // Returns the arrival numbers at which the entry may be. False positives are rare.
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

    /// <summary>An open-addressing hash table. A slot holds a 32-bit fingerprint of the entry's hash and the arrival number, or 0 if it is empty.</summary>
    private sealed class Table(long objectNumber)
    {
        private ulong[] _slots = new ulong[64];
        private int _count;
        private long _covered;   // The table contains all records below this arrival number, whether they were rows or in blocks.

        internal long ObjectNumber => objectNumber;

        internal long Bytes => _slots.LongLength * sizeof(ulong);

        // Adds the blocks that are not indexed yet. Rows between them are added too, because they may be compacted later.
        // Until then, callers find those entries in the row tables.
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
                // The fingerprint contains the bits that select the slot, so the full hash is not needed.
                if (slot == 0) continue;
                int at = (int)((slot >> 33) & (ulong)(size - 1));
                while (_slots[at] != 0) at = (at + 1) & (size - 1);
                _slots[at] = slot;
            }
        }

        // Any bits of a digest are evenly distributed. The lowest bit is set, so that a used slot is never 0.
        private static uint FingerprintOf(ReadOnlySpan<byte> digest) => BinaryPrimitives.ReadUInt32LittleEndian(digest) | 1;

        private int SlotOf(ReadOnlySpan<byte> digest) => (int)((FingerprintOf(digest) >> 1) & (uint)(_slots.Length - 1));
    }

    private const long BytesMax = 64 << 20;
}
