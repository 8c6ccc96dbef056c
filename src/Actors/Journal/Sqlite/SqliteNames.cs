using System.Buffers.Binary;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>Finds names in the blocks of objects: for each object that was asked about, a table in memory of where its names may be.</summary>
/// <remarks>
/// Blocks have no index of names on the disk, which would take as much as all else but the names. Who reads a log needs none, and what is written builds
/// on what came lately. So a table is made, from the names, for the first question that only it can answer: what a peer announces of an object that sleeps,
/// or a branch that began long ago. Tables take some 12 to 24 bytes a name, and the least recently used go beyond <see cref="BytesMax"/>.
/// Safe for use from several threads.
/// </remarks>
internal sealed class SqliteNames
{
    private readonly LinkedList<Table> _byUse = [];
    private readonly Dictionary<long, LinkedListNode<Table>> _tables = [];

    /// <summary>The number of an entry in the blocks of an object, as the session sees them; null if it is in none.</summary>
    /// <param name="session">What is asked.</param>
    /// <param name="objectNumber">The object.</param>
    /// <param name="name">The entry.</param>
    /// <param name="below">Blocks that begin at this number or behind it do not count.</param>
    /// <param name="isRecent">Whether the last block is worth a look of its own.</param>
    internal long? Find(SqliteSession session, long objectNumber, ContentHash name, long below = RecordCode.NumbersMax, bool isRecent = true)
    {
        long last = RecordCode.Place(objectNumber, 0) + below - 1;
        if (isRecent && InBlock(session, objectNumber, last, name, place: null) is { } recent) return recent;   // often it is, and then nothing else is read
        foreach (long number in Candidates(session, objectNumber, name, below))
        {
            if (IsAt(session, objectNumber, number, name)) return number;
        }
        return null;
    }

    /// <summary>Whether an entry is the one of that number in the blocks of an object.</summary>
    internal static bool IsAt(SqliteSession session, long objectNumber, long number, ContentHash name)
    {
        long place = RecordCode.Place(objectNumber, number);
        return InBlock(session, objectNumber, place, name, place) is not null;
    }

    // Looks into the last block that begins no later than a place: at one place of it, or at all.
    private static long? InBlock(SqliteSession session, long objectNumber, long from, ContentHash name, long? place)
    {
        var row = session["SELECT place, names FROM block WHERE place <= ? AND place >= ? ORDER BY place DESC LIMIT 1"]
            .Bind(from).Bind(RecordCode.Place(objectNumber, 0));
        if (!row.Step()) return null;
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        name.CopyTo(digest);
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
        return found < 0 ? null : RecordCode.Number(first) + (found / ContentHash.SizeBytes);
    }

    // The numbers under which a name may be; all but few are right.
    private long[] Candidates(SqliteSession session, long objectNumber, ContentHash name, long below)
    {
        Table table;
        lock (_tables)
        {
            if (_tables.TryGetValue(objectNumber, out var node)) _byUse.Remove(node);
            else _tables.Add(objectNumber, node = new(new(objectNumber)));
            _byUse.AddLast(node);
            table = node.Value;
        }
        long[] found;
        lock (table)
        {
            table.Extend(session, below);
            found = table.Find(name);
        }
        Bound(table);
        return found;
    }

    /// <summary>Forgets an object's table.</summary>
    internal void Forget(long objectNumber)
    {
        lock (_tables) if (_tables.Remove(objectNumber, out var node)) _byUse.Remove(node);
    }

    private void Bound(Table keep)
    {
        lock (_tables)
        {
            for (long bytes = _byUse.Sum(t => t.Bytes); bytes > BytesMax && _byUse.First is { } oldest && oldest.Value != keep; bytes -= oldest.Value.Bytes)
            {
                _byUse.RemoveFirst();
                _tables.Remove(oldest.Value.ObjectNumber);
            }
        }
    }

    /// <summary>A hash table without buckets: 32 bits of the name beside the number, 0 where nothing is.</summary>
    private sealed class Table(long objectNumber)
    {
        private ulong[] _slots = new ulong[64];
        private int _count;
        private long _covered;   // all records below this number are in here, in whatever form they were

        internal long ObjectNumber => objectNumber;

        internal long Bytes => _slots.LongLength * sizeof(ulong);

        // Rows that lie before a block will be folded themselves: so they are taken along, and looked for in the tables of rows as long as they are there.
        internal void Extend(SqliteSession session, long below)
        {
            if (below <= _covered) return;
            long start = RecordCode.Place(objectNumber, _covered), end = objectNumber << 32 | (below - 1);
            var last = session["SELECT place, length(names) / 32 FROM block WHERE place >= ? AND place <= ? ORDER BY place DESC LIMIT 1"].Bind(start).Bind(end);
            if (!last.Step()) return;
            long covered = RecordCode.Number(last.Integer(0)) + last.Integer(1);
            last.Reset();
            Reserve(covered - _covered);
            var blocks = session["SELECT place, names FROM block WHERE place >= ? AND place <= ? ORDER BY place"].Bind(start).Bind(end);
            while (blocks.Step())
            {
                long number = RecordCode.Number(blocks.Integer(0));
                for (var names = blocks.Blob(1); names.Length >= ContentHash.SizeBytes; names = names[ContentHash.SizeBytes..]) Add(names, number++);
            }
            var rows = session["SELECT place, hash FROM entry WHERE place >= ? AND place < ? /* before a block */"]
                .Bind(start).Bind(RecordCode.Place(objectNumber, covered));
            while (rows.Step()) if (rows.Blob(1) is { Length: ContentHash.SizeBytes } name) Add(name, RecordCode.Number(rows.Integer(0)));
            _covered = covered;
        }

        internal long[] Find(ContentHash name)
        {
            Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
            name.CopyTo(digest);
            uint mark = MarkOf(digest);
            List<long>? found = null;
            for (int at = SlotOf(digest); _slots[at] != 0; at = (at + 1) & (_slots.Length - 1))
            {
                if ((uint)(_slots[at] >> 32) == mark) (found ??= []).Add((uint)_slots[at]);
            }
            return found is null ? [] : [.. found];
        }

        private void Add(ReadOnlySpan<byte> digest, long number)
        {
            int at = SlotOf(digest);
            while (_slots[at] != 0) at = (at + 1) & (_slots.Length - 1);
            _slots[at] = ((ulong)MarkOf(digest) << 32) | (uint)number;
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
                // The mark has the bits that say where a name belongs.
                if (slot == 0) continue;
                int at = (int)((slot >> 33) & (ulong)(size - 1));
                while (_slots[at] != 0) at = (at + 1) & (size - 1);
                _slots[at] = slot;
            }
        }

        // Names are digests, so any of their bits spread well. The lowest bit is set to tell a name from nothing.
        private static uint MarkOf(ReadOnlySpan<byte> digest) => BinaryPrimitives.ReadUInt32LittleEndian(digest) | 1;

        private int SlotOf(ReadOnlySpan<byte> digest) => (int)((MarkOf(digest) >> 1) & (uint)(_slots.Length - 1));
    }

    private const long BytesMax = 64 << 20;
}
