using System.Buffers.Binary;
using System.Text;

namespace Hhs.Model;

/// <summary>
/// Holds the index tags of a loaded log until the log builds its tag index.
/// These are the encoded blocks from the store, plus the tags of entries appended since.
/// </summary>
/// <remarks>
/// Building the index is often unnecessary. An object that is only synced never queries its tags, and an object that is opened for one read
/// queries only a few.
/// So queries first scan the encoded bytes, and one scan costs about a hundredth of building the index.
/// When the scans together have cost about as much as the index would, <see cref="ShouldBuildIndex"/> becomes true, and the log builds the index.
/// </remarks>
internal sealed class UnindexedTags
{
    private readonly ReadOnlyMemory<byte>[] _blocks;
    private readonly int[] _blockStarts;   // The number of each block's first entry, followed by the total number of stored entries.
    private readonly List<IReadOnlyList<Tag>> _appended = [];
    private readonly HashSet<string> _keysNotStored = new(StringComparer.Ordinal);
    private readonly TagCode.KeyPool _keys = new();
    private readonly long _bytes;
    private long _scanCost;   // The total cost of all scans so far, measured in bytes searched.
    private int _addedBlocks;   // The number of blocks that the index has so far.
    private long _addedBytes;

    public UnindexedTags(IReadOnlyList<LogBlock> blocks)
    {
        _blocks = [.. blocks.Select(block => block.Tags)];
        _blockStarts = new int[blocks.Count + 1];
        for (int i = 0; i < blocks.Count; i++) _blockStarts[i + 1] = _blockStarts[i] + blocks[i].Count;
        _bytes = _blocks.Sum(tags => (long)tags.Length);
    }

    /// <summary>
    /// True if the log should now build its tag index.
    /// That is the case once the linear scans so far have cost about as much as building the index would, or if no tags were loaded from the store.
    /// </summary>
    public bool ShouldBuildIndex => _blocks.Length == 0 || _scanCost > (_bytes + (_appended.Count * AppendedEntryCost)) * SearchesMax;

    /// <summary>Adds the tags of a newly appended entry.</summary>
    public void Add(IReadOnlyList<Tag> tags) => _appended.Add(tags);

    /// <summary>Returns the tags of an entry.</summary>
    /// <exception cref="InvalidDataException">The stored tags are corrupt.</exception>
    public IReadOnlyList<Tag> TagsOf(int entry)
    {
        if (entry >= _blockStarts[^1]) return _appended[entry - _blockStarts[^1]];
        int n = Array.BinarySearch(_blockStarts, entry);
        if (n < 0) n = ~n - 1;
        var block = _blocks[n].Span;
        for (int i = _blockStarts[n]; i < entry; i++) ReadNextEntry(ref block);
        var encoded = ReadNextEntry(ref block);
        _scanCost += (_blocks[n].Length - block.Length) * DecodeCostFactor;
        return TagCode.TryDecode(encoded, _keys, out var tags) ? tags : throw Damaged();
    }

    /// <summary>Returns false if it is certain that no tag has the key. Returns true if a tag has it, and sometimes even if none does.</summary>
    public bool MayHave(string key) => IsStored(key) || _appended.Exists(tags => tags.Any(tag => tag.Key == key));

    /// <summary>Finds, for each tag in the filter, the list of entries that have it. It scans the stored tags instead of using an index.</summary>
    /// <param name="filter">The tags and tag keys to find.</param>
    /// <param name="locate">Returns an entry's location in the log: its chain and its position in the chain.</param>
    /// <param name="terms">The lists, shortest first, if the result is true.</param>
    /// <returns>
    /// True if every tag was found. False if a tag or key occurs nowhere.
    /// Null if the caller must ask the index, because a scan cannot list entries by key.
    /// </returns>
    /// <exception cref="InvalidDataException">The stored tags are corrupt.</exception>
    public bool? TryFind(TagFilter filter, Func<int, (int Chain, int Position)> locate, out Postings[] terms)
    {
        terms = [];
        foreach (string key in filter.Keys) if (!MayHave(key)) return false;
        if (filter.Keys.Length > 0) return null;
        var found = new Postings[filter.Tags.Length];
        for (int i = 0; i < found.Length; i++)
        {
            found[i] = Search(filter.Tags[i], locate);
            if (found[i].Count == 0) return false;
        }
        Array.Sort(found, static (x, y) => x.Count.CompareTo(y.Count));
        terms = found;
        return true;
    }

    /// <summary>Adds the tags of all entries to the index.</summary>
    /// <param name="to">An index that has only the entries of <see cref="AddBlocksTo"/>.</param>
    /// <exception cref="InvalidDataException">The stored tags are corrupt.</exception>
    public void AddTo(TagIndex to)
    {
        AddBlocksTo(to, int.MaxValue);
        foreach (var tags in _appended) to.Add(tags);
    }

    /// <summary>Adds the next stored blocks to the index, with about so many entries. Returns false if it has all blocks already.</summary>
    /// <exception cref="InvalidDataException">The stored tags are corrupt.</exception>
    public bool AddBlocksTo(TagIndex to, int entries)
    {
        int first = _addedBlocks;
        for (; _addedBlocks < _blocks.Length && _blockStarts[_addedBlocks] - _blockStarts[first] < entries; _addedBlocks++)
        {
            var tags = _blocks[_addedBlocks];
            if (!to.TryAdd(tags.Span, _keys) || to.EntryCount != _blockStarts[_addedBlocks + 1]) throw Damaged();
            bool completesSample = _addedBytes < SampleBytes && _addedBytes + tags.Length >= SampleBytes;
            _addedBytes += tags.Length;
            if (completesSample) to.Reserve((double)_addedBytes / _bytes, _blockStarts[^1]);
        }
        return _addedBlocks > first;
    }

    private Postings Search(Tag tag, Func<int, (int Chain, int Position)> locate)
    {
        var found = default(Postings);
        // A tag that is too long to encode cannot be in the stored blocks.
        byte[]? encoded = TagCode.CanEncode(tag) ? TagCode.Encode([tag]) : null;
        for (int n = 0; n < _blocks.Length && encoded is not null; n++) SearchBlock(n, tag, encoded, locate, ref found);
        for (int i = 0; i < _appended.Count; i++)
        {
            if (_appended[i].Contains(tag)) Add(_blockStarts[^1] + i, locate, ref found);
        }
        _scanCost += _bytes + (_appended.Count * AppendedEntryCost);
        return found;
    }

    private void SearchBlock(int n, Tag tag, ReadOnlySpan<byte> encoded, Func<int, (int Chain, int Position)> locate, ref Postings found)
    {
        var block = _blocks[n].Span;
        int hit = block.IndexOf(encoded);
        if (hit < 0) return;
        _scanCost += block.Length * DecodeCostFactor;
        int entry = _blockStarts[n];
        for (var rest = block; rest.Length > 0; entry++)
        {
            var tags = ReadNextEntry(ref rest);
            int end = block.Length - rest.Length;
            if (end <= hit) continue;
            // The bytes could also match inside another tag, so decode the entry's tags to confirm.
            if (ContainsTag(tags, tag)) Add(entry, locate, ref found);
            int next = rest.IndexOf(encoded);
            if (next < 0) return;
            hit = end + next;
        }
    }

    private bool ContainsTag(ReadOnlySpan<byte> tags, Tag wanted)
    {
        while (TagCode.TryReadTag(ref tags, _keys, out var tag)) if (tag == wanted) return true;
        return tags.Length == 0 ? false : throw Damaged();
    }

    private static void Add(int entry, Func<int, (int Chain, int Position)> locate, ref Postings to)
    {
        var (chain, position) = locate(entry);
        to.Add(chain, position);
    }

    private bool IsStored(string key)
    {
        if (_keysNotStored.Contains(key)) return false;
        byte[] encoded = new byte[2 + Encoding.UTF8.GetByteCount(key)];
        BinaryPrimitives.WriteUInt16BigEndian(encoded, (ushort)(encoded.Length - 2));
        Encoding.UTF8.GetBytes(key, encoded.AsSpan(2));
        if (Array.Exists(_blocks, tags => tags.Span.IndexOf(encoded) >= 0)) return true;
        if (_keysNotStored.Count < CachedKeysMax) _keysNotStored.Add(key);
        return false;
    }

    private static ReadOnlySpan<byte> ReadNextEntry(ref ReadOnlySpan<byte> block)
    {
        if (!Varint.TryTake(ref block, out int length) || length > block.Length) throw Damaged();
        var tags = block[..length];
        block = block[length..];
        return tags;
    }

    private const int SampleBytes = 256 << 10;   // The size of the index is estimated after this many bytes of tags.
    private const int CachedKeysMax = 64;

    // The tag index is built once the searches without it have cost this many full scans.
    // For comparison, building it was measured to cost at least a hundred scans.
    // The next constant is measured too: decoding a byte costs as much as scanning ten bytes.
    private const int SearchesMax = 64;
    private const int DecodeCostFactor = 10;
    // The estimated cost of searching the tags of one entry in memory, expressed as the equivalent number of stored bytes to scan.
    private const int AppendedEntryCost = 64;

    private static InvalidDataException Damaged() => new("the index keys of the object are unreadable, so the store is damaged");
}
