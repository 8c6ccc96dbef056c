using System.Runtime.InteropServices;

namespace Hhs.Model.Dag;

/// <summary>The inverted index of a log. It maps each tag (a key and value that describe an entry), and each tag key, to the entries that have it.</summary>
/// <remarks>
/// The log is split into chains (linear sequences of entries). For each tag, the index lists the ascending positions of its entries in each chain.
/// So one binary search per chain finds the latest entry with that tag in a history.
/// A set with a million elements has a million tags, so each tag must take little memory.
/// Most tags are on only one entry, such as the tag of an element that was added once, and are stored without a list.
/// </remarks>
internal sealed class TagIndex
{
    private readonly TagTable _tags = new();
    private IntList[] _tagsOfKey = new IntList[4];
    // These lists tell where each tag occurs. If a tag is on only one entry, they hold that entry's chain and its position in the chain.
    // If a tag is on several entries, _chainOfTag holds a negative number n, and _lists[~n] lists the entries.
    private IntList _chainOfTag, _positionOfTag;
    private readonly List<Postings> _lists = [];
    private Postings[] _byKey = new Postings[4];

    // The tags of each entry. For an entry with exactly one tag, the value is that tag's number.
    // Otherwise the value is the bitwise complement of an offset into _pool, which holds a count and then the tag numbers.
    private IntList _tagsOfEntry;
    private IntList _pool;
    private readonly List<int> _posted = [];   // A reused buffer for the tag numbers of the entry that is being added.

    /// <summary>Indexes the tags of the next entry in arrival order.</summary>
    public void Add(IReadOnlyList<Tag> list, int chain, int position)
    {
        Tag[] tags = list as Tag[] ?? [.. list];
        if (tags.Length == 1)
        {
            _tagsOfEntry.Add(AddPosting(tags[0], chain, position));
            return;
        }
        _tagsOfEntry.Add(~_pool.Count);
        _pool.Add(tags.Length);
        foreach (var tag in tags) _pool.Add(AddPosting(tag, chain, position));
    }

    /// <summary>
    /// Reserves capacity for a log with the given number of entries.
    /// The number of its tags is extrapolated from those that were already added, which are a <paramref name="share"/> of all.
    /// </summary>
    public void Reserve(double share, int entries)
    {
        int tags = Extrapolate(_tags.Count);
        _tags.Reserve(Extrapolate);
        _chainOfTag.Reserve(tags);
        _positionOfTag.Reserve(tags);
        _tagsOfEntry.Reserve(entries);

        int Extrapolate(int count) => (int)Math.Min(count / share * 65 / 64, Array.MaxLength / 2);
    }

    /// <summary>Indexes the next entry's tags, given in the encoding of <see cref="TagCode"/>. Returns false if the bytes are corrupt.</summary>
    public bool TryAdd(ReadOnlySpan<byte> tags, TagCode.KeyPool keys, int chain, int position)
    {
        _posted.Clear();
        while (TagCode.TryReadTag(ref tags, keys, out var tag)) _posted.Add(AddPosting(tag, chain, position));
        if (tags.Length > 0) return false;
        if (_posted.Count == 1)
        {
            _tagsOfEntry.Add(_posted[0]);
            return true;
        }
        _tagsOfEntry.Add(~_pool.Count);
        _pool.Add(_posted.Count);
        foreach (int tag in _posted) _pool.Add(tag);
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

    /// <summary>
    /// Returns the values of those tags with the given key that occur on exactly one log entry.
    /// Each value comes with that entry's location: its chain (a linear sequence of entries) and its position in the chain.
    /// </summary>
    public IEnumerable<(string Value, int Chain, int Position)> SingleEntryTagsUnder(string key)
    {
        if (!_tags.TryFindKey(key, out int number)) yield break;
        for (int i = 0; i < _tagsOfKey[number].Count; i++)
            if (_tagsOfKey[number][i] is var tag && _chainOfTag[tag] >= 0) yield return (_tags[tag].Value, _chainOfTag[tag], _positionOfTag[tag]);
    }

    /// <summary>Returns the values of those tags with the given key that occur on several log entries.</summary>
    public IEnumerable<string> RepeatedTagsUnder(string key)
    {
        if (!_tags.TryFindKey(key, out int number)) yield break;
        for (int i = 0; i < _tagsOfKey[number].Count; i++)
            if (_tagsOfKey[number][i] is var tag && _chainOfTag[tag] < 0) yield return _tags[tag].Value;
    }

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
            terms[at++] = PostingsOf(number);
        }
        foreach (string key in filter.Keys)
        {
            if (!_tags.TryFindKey(key, out int number)) return false;
            terms[at++] = _byKey[number];
        }
        if (terms.Length > 1) Array.Sort(terms, static (x, y) => x.Count.CompareTo(y.Count));
        return true;
    }

    private int AddPosting(Tag tag, int chain, int position)
    {
        int number = _tags.Add(tag, out int key, out bool isNew);
        if (key == _byKey.Length)
        {
            Array.Resize(ref _byKey, key * 2);
            Array.Resize(ref _tagsOfKey, key * 2);
        }
        if (isNew)
        {
            _tagsOfKey[key].Add(number);
            _chainOfTag.Add(chain);
            _positionOfTag.Add(position);
        }
        else if (_chainOfTag[number] < 0)
        {
            CollectionsMarshal.AsSpan(_lists)[~_chainOfTag[number]].Add(chain, position);
        }
        else if (_chainOfTag[number] != chain || _positionOfTag[number] != position)
        {
            var postings = PostingsOf(number);
            postings.Add(chain, position);
            _chainOfTag.Set(number, ~_lists.Count);
            _lists.Add(postings);
        }
        _byKey[key].Add(chain, position);
        return number;
    }

    private Postings PostingsOf(int tag)
    {
        if (_chainOfTag[tag] < 0) return _lists[~_chainOfTag[tag]];
        var only = default(Postings);
        only.Add(_chainOfTag[tag], _positionOfTag[tag]);
        return only;
    }
}
