using System.Runtime.InteropServices;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>The stored entries of one object, numbered in order of arrival: blocks in the file, and then a tail of entries in memory.</summary>
/// <remarks>
/// Blocks are read when they are needed. The first entry and the heads are known without them, so most lookups and appends read nothing.
/// A member that meets a damaged block throws <see cref="InvalidDataException"/> and changes nothing. <see cref="RemoveDamaged"/> must follow.
/// </remarks>
internal sealed class ObjectLog(ContentHash id, long objectNumber, BlockReader reader)
{
    private List<StoredBlock> _blocks = [];
    private List<LogEntry> _tail = [];
    private Dictionary<int, ContentHash> _heads = [];
    // Has the heads, and all entries from _indexedFrom on. It grows backwards, because most lookups are for recent entries.
    private Dictionary<ContentHash, int>? _numbers;
    private int _indexedFrom;
    private StoredBlock? _lastRead;

    public ContentHash Id => id;

    public long Number => objectNumber;

    public int Count => PackedCount + _tail.Count;

    /// <summary>The sum of <see cref="LogEntry.Bytes"/>.</summary>
    public long Bytes { get; private set; }

    /// <summary>The hash of the first entry, if there is one.</summary>
    public ContentHash First { get; private set; }

    /// <summary>The entries without a successor, by number.</summary>
    public IReadOnlyDictionary<int, ContentHash> Heads => _heads;

    public IReadOnlyList<StoredBlock> Blocks => _blocks;

    /// <summary>Whether the object is in use. Its payloads then stay unpacked, because queries jump between blocks.</summary>
    public bool IsOpen { get; set; }

    public ObjectSummary Summary => new(id, Count, FrontierCodec.Bounded(_heads.Values));

    /// <summary>Sets the contents that a catalog describes.</summary>
    public void Restore(ContentHash first, Dictionary<int, ContentHash> heads, List<StoredBlock> blocks) => Reset(first, heads, blocks, []);

    /// <summary>Returns an action that brings back the present contents.</summary>
    public Action Snapshot()
    {
        var (first, heads, blocks, tail) = (First, new Dictionary<int, ContentHash>(_heads), _blocks.ToList(), _tail.ToList());
        return () => Reset(first, heads, blocks, tail);
    }

    /// <summary>Frees the memory of all that was read from the file.</summary>
    public void Unload()
    {
        (IsOpen, _numbers) = (false, null);
        foreach (var block in _blocks) (block.Index, block.Payloads) = (null, null);
    }

    /// <summary>Returns an entry's number, or -1. The search may skip the entries before <paramref name="from"/>.</summary>
    public int Find(ContentHash entry, int from = 0)
    {
        if (Count == 0) return -1;
        if (entry == First) return 0;
        if (_numbers is null) (_numbers, _indexedFrom) = (_heads.ToDictionary(head => head.Value, head => head.Key), Count);
        int number;
        while (!_numbers.TryGetValue(entry, out number))
        {
            if (_indexedFrom <= from) return -1;
            IndexEarlierEntries(_numbers);
        }
        return number;
    }

    /// <summary>Returns copies of the entries that are not stored yet, for <see cref="Add"/>.</summary>
    /// <exception cref="JournalException">A predecessor is missing.</exception>
    public List<LogEntry> Prepare(IEnumerable<JournalEntry> entries)
    {
        var (prepared, numbers, count) = (new List<LogEntry>(), new Dictionary<ContentHash, int>(), Count);
        foreach (var (header, payload, tags) in entries)
        {
            int[] distances = new int[header.PrevEntryHashes.Count];
            int next = count + prepared.Count, latestPrev = -1;
            bool isNew = false;
            for (int i = 0; i < distances.Length; i++)
            {
                var hash = header.PrevEntryHashes[i];
                if (!numbers.TryGetValue(hash, out int prev)) prev = Find(hash);
                if (prev < 0) throw JournalException.MissingPredecessor(id, header.Hash, hash);
                isNew |= prev >= count || _heads.ContainsKey(prev);   // Such a predecessor has no stored successor.
                (distances[i], latestPrev) = (next - prev, Math.Max(latestPrev, prev));
            }
            if (!isNew && Find(header.Hash, from: latestPrev + 1) >= 0) continue;
            if (numbers.TryAdd(header.Hash, next)) prepared.Add(new(header.Hash, header.PayloadHash, distances, tags.ToArray(), payload.ToArray()));
        }
        return prepared;
    }

    public void Add(List<LogEntry> prepared)
    {
        int number = Count;
        if (number == 0 && prepared.Count > 0) First = prepared[0].Hash;
        foreach (var entry in prepared)
        {
            MoveHeads(_heads, number, entry);
            _numbers?.Add(entry.Hash, number);
            Bytes += entry.Bytes;
            number++;
        }
        _tail.AddRange(prepared);
    }

    public ContentHash HashAt(int number) =>
        BlockAt(number) is { } block ? reader.IndexOf(block).Hashes[number - block.First] : _tail[number - PackedCount].Hash;

    public ContentHash PayloadHashAt(int number) =>
        BlockAt(number) is { } block ? reader.IndexOf(block).PayloadHashAt(number - block.First) : _tail[number - PackedCount].PayloadHash;

    public ReadOnlyMemory<byte> PayloadAt(int number)
    {
        if (BlockAt(number) is not { } block) return _tail[number - PackedCount].Payload;
        if (!IsOpen && _lastRead is not null && _lastRead != block) _lastRead.Payloads = null;
        _lastRead = block;
        return (block.Payloads ??= reader.PayloadsOf(block))[number - block.First];
    }

    /// <summary>Returns the block of an entry, if it is unpacked already.</summary>
    public PayloadBlock? FindUnpacked(int number) =>
        BlockAt(number) is { Index: { } index, Payloads: { } payloads } block ? new(block.First, index.Hashes, payloads) : null;

    /// <summary>Returns the headers and tags of the entries from a number on.</summary>
    public List<IndexedEntry> ReadIndex(int from = 0) =>
    [
        .. Entries(from).Select(each =>
        {
            var (number, entry) = each;
            var prev = Position.Of(Array.ConvertAll(entry.Prev, distance => HashAt(number - distance)));
            return new IndexedEntry(new(entry.PayloadHash, prev, entry.Hash), entry.Tags);
        }),
    ];

    /// <summary>Returns the log for loading the object. That verifies all blocks, so no new write builds on a damaged entry.</summary>
    public StoredLog ReadLog()
    {
        var hashes = new ContentHash[Count];
        foreach (var block in _blocks) reader.IndexOf(block).Hashes.CopyTo(hashes, block.First);
        return new(new(hashes, [.. _blocks.Select(block => reader.IndexOf(block).Links)]), ReadIndex(PackedCount));
    }

    /// <summary>Reads all payloads, and returns the sum of their lengths.</summary>
    public long MeasurePayloads() => Entries(0, withPayloads: true).Sum(each => (long)each.Entry.Payload.Length);

    /// <summary>Returns a flag for each entry: whether it is one of the given entries, or descends from one.</summary>
    public bool[] WithDescendants(IEnumerable<ContentHash> entries)
    {
        bool[] isMarked = new bool[Count];
        foreach (var entry in entries) if (Find(entry) is >= 0 and var number) isMarked[number] = true;
        MarkDescendants(isMarked);
        return isMarked;
    }

    /// <summary>Removes the flagged entries. The blocks from the first of them on become part of the tail.</summary>
    public void Remove(bool[] isRemoved)
    {
        int firstRemoved = Array.IndexOf(isRemoved, true);
        if (firstRemoved < 0) return;
        var (blocks, tail, heads) = (_blocks.FindAll(block => block.End <= firstRemoved), new List<LogEntry>(), new Dictionary<int, ContentHash>());
        int packed = blocks.Sum(block => block.Count);
        int[] newNumbers = [.. Enumerable.Range(0, Count)];
        foreach (var (number, entry) in Entries(0).Take(packed)) MoveHeads(heads, number, entry);
        foreach (var (number, entry) in Entries(packed, withPayloads: true).Where(each => !isRemoved[each.Number]))
        {
            int moved = newNumbers[number] = packed + tail.Count;
            tail.Add(entry with { Prev = Array.ConvertAll(entry.Prev, distance => moved - newNumbers[number - distance]) });
            MoveHeads(heads, moved, tail[^1]);
        }
        Reset(packed == 0 && tail.Count > 0 ? tail[0].Hash : First, heads, blocks, tail);
    }

    /// <summary>Removes the entries of all damaged blocks, and their descendants. Returns those of them whose hashes are known.</summary>
    /// <remarks>Each other lost entry is an ancestor of a returned one. So the log is whole again when the returned entries are back.</remarks>
    public List<ContentHash> RemoveDamaged()
    {
        bool[] isLost = new bool[Count];
        foreach (var block in _blocks.FindAll(block => block.IsLost || !reader.IsIntact(block)))
        {
            block.IsLost = true;
            isLost.AsSpan(block.First, block.Count).Fill(true);
        }
        if (!isLost.Contains(true)) throw new JournalException(JournalFault.InputOutput, "the store's file returns different bytes at each read");
        if (isLost[0]) Array.Fill(isLost, true);   // TypeScript data types allow later entries without predecessors, but those need the first entry too.
        MarkDescendants(isLost);
        var lost = Entries(0).Where(each => isLost[each.Number]).Select(each => each.Entry.Hash)
            .Union(_heads.Where(head => isLost[head.Key]).Select(head => head.Value)).ToList();
        Remove(isLost);
        return lost;
    }

    /// <summary>Turns the tail into blocks, which stay in memory until a checkpoint writes them.</summary>
    public void Pack(PackingOptions options)
    {
        if (_tail.Count == 0) return;
        long bytes = _tail.Sum(entry => entry.Bytes);
        // Small blocks compress badly. Joining only those of similar size repacks each entry just a few times.
        while (_blocks is [.., var last] && last.EntryBytes < options.BlockBytes / 2 && last.EntryBytes <= 2 * bytes && reader.IsIntact(last))
        {
            _tail.InsertRange(0, BlockCodec.EntriesOf(reader.IndexOf(last), reader.PayloadsOf(last)));
            _blocks.RemoveAt(_blocks.Count - 1);
            bytes += last.EntryBytes;
        }
        long bytesPerBlock = bytes / Math.Max(1, bytes / options.BlockBytes);
        for (var rest = CollectionsMarshal.AsSpan(_tail); !rest.IsEmpty;)
        {
            var (count, blockBytes) = (0, 0L);
            while (count < rest.Length && blockBytes < bytesPerBlock) blockBytes += rest[count++].Bytes;
            byte[] encoded = BlockCodec.Encode(rest[..count], options.CompressionLevel);
            _blocks.Add(new(PackedCount, count, blockBytes, StoredBlock.ChecksumOf(encoded)) { Unwritten = encoded });
            rest = rest[count..];
        }
        _tail = [];
    }

    private int PackedCount => _blocks.Count == 0 ? 0 : _blocks[^1].End;

    private void Reset(ContentHash first, Dictionary<int, ContentHash> heads, List<StoredBlock> blocks, List<LogEntry> tail)
    {
        (First, _heads, _blocks, _tail, _numbers, _lastRead) = (first, heads, blocks, tail, null, null);
        Bytes = blocks.Sum(block => block.EntryBytes) + tail.Sum(entry => entry.Bytes);
    }

    // Returns null for an entry of the tail.
    private StoredBlock? BlockAt(int number)
    {
        if (number >= PackedCount) return null;
        int low = 0;
        for (int high = _blocks.Count - 1; low < high;)
        {
            int middle = (low + high) / 2;
            if (_blocks[middle].End <= number) low = middle + 1;
            else high = middle;
        }
        return _blocks[low];
    }

    private void IndexEarlierEntries(Dictionary<ContentHash, int> numbers)
    {
        var block = BlockAt(_indexedFrom - 1);
        var hashes = block is null ? [.. _tail.Select(entry => entry.Hash)] : reader.IndexOf(block).Hashes;
        _indexedFrom = block?.First ?? PackedCount;
        for (int i = 0; i < hashes.Length; i++) numbers[hashes[i]] = _indexedFrom + i;
    }

    // Yields the entries from a number on, except those of the blocks that RemoveDamaged is removing.
    private IEnumerable<(int Number, LogEntry Entry)> Entries(int from, bool withPayloads = false)
    {
        foreach (var block in _blocks.Where(block => block.End > from && !block.IsLost))
        {
            var entries = BlockCodec.EntriesOf(reader.IndexOf(block), withPayloads ? reader.PayloadsOf(block) : null);
            for (int number = Math.Max(from, block.First); number < block.End; number++) yield return (number, entries[number - block.First]);
        }
        for (int number = Math.Max(from, PackedCount); number < Count; number++) yield return (number, _tail[number - PackedCount]);
    }

    private void MarkDescendants(bool[] isMarked)
    {
        int first = Array.IndexOf(isMarked, true);
        if (first < 0) return;
        foreach (var (number, entry) in Entries(first)) isMarked[number] |= Array.Exists(entry.Prev, distance => isMarked[number - distance]);
    }

    private static void MoveHeads(Dictionary<int, ContentHash> heads, int number, LogEntry added)
    {
        foreach (int distance in added.Prev) heads.Remove(number - distance);
        heads.Add(number, added.Hash);
    }
}
