using System.Runtime.CompilerServices;

namespace Hhs.Model;

/// <summary>The inverted index of a log. It maps each tag (a key and value that describe an entry), and each tag key, to the entries that have it.</summary>
/// <remarks>
/// The log is split into chains (linear sequences of entries). For each tag, the index lists the ascending positions of its entries in each chain.
/// So one binary search per chain finds the latest entry with that tag in a history.
/// A set with a million elements has a million tags, so each tag must take little memory.
/// Most tags are on only one entry, such as the tag of an element that was added once, and are stored without a list.
/// The lists by chain are built when a search first needs them, because most starts of an app need only a few.
/// </remarks>
/// <param name="locate">Returns an entry's chain, and its position in the chain.</param>
internal sealed class TagIndex(Func<int, (int Chain, int Position)> locate)
{
    private readonly TagTable _tags = new();
    private readonly TagEntries _entries = new(locate);
    private IntList[] _tagsOfKey = new IntList[4];
    private Postings[] _byKey = [];
    private int _keyedCount;   // The number of entries that _byKey includes.

    // The tags of each entry. For an entry with exactly one tag, the value is that tag's number.
    // Otherwise the value is the bitwise complement of an offset into _pool, which holds a count and then the tag numbers.
    private IntList _tagsOfEntry;
    private IntList _pool;

    public int EntryCount => _tagsOfEntry.Count;

    /// <summary>Indexes the tags of the next entry in arrival order.</summary>
    public void Add(IReadOnlyList<Tag> list)
    {
        int start = BeginEntry();
        foreach (var tag in list as Tag[] ?? [.. list]) AddToEntry(_tags.Add(tag, out _, out _));
        EndEntry(start);
    }

    /// <summary>
    /// Reserves capacity for a log with the given number of entries.
    /// The number of its tags is extrapolated from those that were already added, which are a <paramref name="share"/> of all.
    /// </summary>
    public void Reserve(double share, int entries)
    {
        _tags.Reserve(Extrapolate);
        _entries.Reserve(Extrapolate(_tags.Count));
        _tagsOfEntry.Reserve(entries);

        int Extrapolate(int count) => (int)Math.Min(count / share * 65 / 64, Array.MaxLength / 2);
    }

    /// <summary>Indexes the next entries, given as <see cref="LogBlock.Tags"/>. Returns false if the bytes are corrupt.</summary>
    public bool TryAdd(ReadOnlySpan<byte> block, TagCode.KeyPool keys)
    {
        var reader = new StoredTagReader(block, _tags, keys);
        for (int at = 0; at < block.Length;)
        {
            if (!Varint.TryRead(block, ref at, out long length) || length > block.Length - at) return false;
            int start = BeginEntry();
            for (int end = at + (int)length; at < end;)
            {
                int tag = reader.Read(ref at, end);
                if (tag < 0) return false;
                AddToEntry(tag);
            }
            EndEntry(start);
        }
        return true;
    }

    /// <summary>Returns an entry's tags in their original order.</summary>
    public Tag[] TagsOf(int entry)
    {
        int code = _tagsOfEntry[entry];
        if (code >= 0) return [_tags[code]];
        var tags = new Tag[_pool[~code]];
        for (int i = 0; i < tags.Length; i++) tags[i] = _tags[_pool[~code + 1 + i]];
        return tags;
    }

    /// <summary>Returns the first tag of an entry whose key starts with a prefix, or null.</summary>
    public Tag? FindTag(int entry, string keyPrefix)
    {
        int code = _tagsOfEntry[entry], count = code >= 0 ? 1 : _pool[~code];
        for (int i = 1; i <= count; i++)
        {
            int tag = code >= 0 ? code : _pool[~code + i];
            if (_tags.HasKeyPrefix(tag, keyPrefix)) return _tags[tag];
        }
        return null;
    }

    /// <summary>Returns all distinct tags with the key, in order of first appearance.</summary>
    public IEnumerable<Tag> TagsUnder(string key)
    {
        if (!_tags.TryFindKey(key, out int number)) yield break;
        for (int i = 0; i < _tagsOfKey[number].Count; i++) yield return _tags[_tagsOfKey[number][i]];
    }

    /// <summary>Returns the numbers of the tags in <see cref="TagsUnder"/>. A tag's number never changes.</summary>
    public ReadOnlySpan<int> NumbersUnder(string key) => _tags.TryFindKey(key, out int number) ? _tagsOfKey[number].Span : [];

    /// <summary>Returns a tag's number, or -1 if no entry has the tag.</summary>
    public int NumberOf(Tag tag) => _tags.TryFind(tag, out int number) ? number : -1;

    /// <inheritdoc cref="TagTable.ValueOf"/>
    public string ValueOf(int tag) => _tags.ValueOf(tag);

    /// <inheritdoc cref="TagEntries.FindSoleLatest"/>
    public int FindSoleLatest(int tag, DagLog log) => _entries.FindSoleLatest(tag, log);

    /// <summary>
    /// Finds, for each tag and tag key in the filter, the list of entries that have it. The lists are sorted by length.
    /// Returns false if any list would be empty.
    /// </summary>
    public bool TryFind(TagFilter filter, out Postings[] terms)
    {
        terms = new Postings[filter.Tags.Length + filter.Keys.Length];
        int at = 0;
        foreach (var tag in filter.Tags)
        {
            if (!_tags.TryFind(tag, out int number)) return false;
            terms[at++] = _entries.PostingsOf(number);
        }
        foreach (string key in filter.Keys)
        {
            if (!_tags.TryFindKey(key, out int number)) return false;
            CatchUpKeys();
            terms[at++] = _byKey[number];
        }
        if (terms.Length > 1) Array.Sort(terms, static (x, y) => x.Count.CompareTo(y.Count));
        return true;
    }

    public void Save(SnapshotWriter writer)
    {
        _tags.Save(writer);
        _entries.Save(writer);
        writer.WriteInts(_tagsOfEntry.Span);
        writer.WriteInts(_pool.Span);
        writer.WriteInt(_tagsOfKey.Length);
        foreach (var tags in _tagsOfKey) writer.WriteInts(tags.Span);
    }

    /// <summary>Fills an empty index. Only the distinct tags cost more than a copy.</summary>
    public void Restore(SnapshotReader reader)
    {
        _tags.Restore(reader);
        _entries.Restore(reader);
        _tagsOfEntry.AddRange(reader.ReadInts());
        _pool.AddRange(reader.ReadInts());
        _tagsOfKey = new IntList[reader.ReadInt()];
        foreach (ref var tags in _tagsOfKey.AsSpan()) tags.AddRange(reader.ReadInts());
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int BeginEntry()
    {
        _pool.Add(0);
        return _pool.Count - 1;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void AddToEntry(int tag)
    {
        _pool.Add(tag);
        if (tag < _entries.Count)
        {
            _entries.Add(tag, _tagsOfEntry.Count);
            return;
        }
        _entries.AddTag(_tagsOfEntry.Count);
        int key = _tags.KeyOf(tag);
        if (key == _tagsOfKey.Length) Array.Resize(ref _tagsOfKey, key * 2);
        _tagsOfKey[key].Add(tag);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void EndEntry(int start)
    {
        int count = _pool.Count - start - 1;
        _tagsOfEntry.Add(count == 1 ? _pool[start + 1] : ~start);
        if (count == 1) _pool.Truncate(start);
        else _pool.Set(start, count);
    }

    private void CatchUpKeys()
    {
        if (_byKey.Length < _tagsOfKey.Length) Array.Resize(ref _byKey, _tagsOfKey.Length);
        for (; _keyedCount < _tagsOfEntry.Count; _keyedCount++)
        {
            var (chain, position) = locate(_keyedCount);
            int code = _tagsOfEntry[_keyedCount], count = code >= 0 ? 1 : _pool[~code];
            for (int i = 1; i <= count; i++) _byKey[_tags.KeyOf(code >= 0 ? code : _pool[~code + i])].Add(chain, position);
        }
    }
}
