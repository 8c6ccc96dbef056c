using System.Buffers.Binary;
using System.Text;
using Hhs.Model.Packing;

namespace Hhs.Model.Dag;

/// <summary>The tags of a loaded log before its index is built: the encoded blocks from the store, plus the tags of entries appended since.</summary>
/// <remarks>
/// An object that is only synced never queries its tags, and an object that is opened for one read queries only a few. Such queries
/// scan the encoded bytes, which costs about a hundredth of building the index. When the scans together have cost about
/// as much as the index would, <see cref="IsWornOut"/> becomes true, and the log builds the index.
/// </remarks>
internal sealed class UnreadTags
{
    private readonly ReadOnlyMemory<byte>[] _blocks;
    private readonly int[] _firsts;   // The number of each block's first entry, followed by the total number of stored entries.
    private readonly List<IReadOnlyList<Tag>> _since = [];
    private readonly HashSet<string> _keysNotStored = new(StringComparer.Ordinal);
    private readonly TagCode.KeyPool _keys = new();
    private readonly long _bytes;
    private long _spent;   // The total cost of all scans so far, measured in bytes searched.

    public UnreadTags(IReadOnlyList<LogBlock> blocks)
    {
        _blocks = [.. blocks.Select(block => block.Tags)];
        _firsts = new int[blocks.Count + 1];
        for (int i = 0; i < blocks.Count; i++) _firsts[i + 1] = _firsts[i] + blocks[i].Count;
        _bytes = _blocks.Sum(tags => (long)tags.Length);
    }

    /// <summary>True if the log should now build its index, because the scans have cost about as much, or because there are no stored blocks.</summary>
    public bool IsWornOut => _blocks.Length == 0 || _spent > (_bytes + (_since.Count * SinceBytes)) * SearchesMax;

    /// <summary>Adds the tags of a newly appended entry.</summary>
    public void Add(IReadOnlyList<Tag> tags) => _since.Add(tags);

    /// <summary>Returns the tags of an entry.</summary>
    /// <exception cref="InvalidDataException">The stored tags are corrupt.</exception>
    public IReadOnlyList<Tag> TagsOf(int entry)
    {
        if (entry >= _firsts[^1]) return _since[entry - _firsts[^1]];
        int n = Array.BinarySearch(_firsts, entry);
        if (n < 0) n = ~n - 1;
        var block = _blocks[n].Span;
        for (int i = _firsts[n]; i < entry; i++) Next(ref block);
        var spelled = Next(ref block);
        _spent += (_blocks[n].Length - block.Length) * StepCost;
        return TagCode.TryDecode(spelled, _keys, out var tags) ? tags : throw Damaged();
    }

    /// <summary>Returns false if no tag has the key. True can be a false positive.</summary>
    public bool MayHave(string key) => IsStored(key) || _since.Exists(tags => tags.Any(tag => tag.Key == key));

    /// <summary>Finds the posting list of each term in the filter, shortest first.</summary>
    /// <param name="filter">The terms to find.</param>
    /// <param name="places">Returns an entry's chain and position.</param>
    /// <param name="terms">The posting lists, if the result is true.</param>
    /// <returns>False if any term is on no entry. Null if the filter has tag keys that only the index can look up.</returns>
    /// <exception cref="InvalidDataException">The stored tags are corrupt.</exception>
    public bool? TryFind(TagFilter filter, Func<int, (int Chain, int Position)> places, out Postings[] terms)
    {
        terms = [];
        foreach (string key in filter.Keys) if (!MayHave(key)) return false;
        if (filter.Keys.Length > 0) return null;
        var found = new Postings[filter.Tags.Length];
        for (int i = 0; i < found.Length; i++)
        {
            found[i] = Search(filter.Tags[i], places);
            if (found[i].Count == 0) return false;
        }
        Array.Sort(found, static (x, y) => x.Count.CompareTo(y.Count));
        terms = found;
        return true;
    }

    /// <summary>Adds the tags of all entries to the index.</summary>
    /// <param name="to">An empty index.</param>
    /// <param name="places">Returns an entry's chain and position.</param>
    /// <exception cref="InvalidDataException">The stored tags are corrupt.</exception>
    public void AddTo(TagIndex to, Func<int, (int Chain, int Position)> places)
    {
        int entry = 0;
        foreach (var tags in _blocks)
        {
            for (var block = tags.Span; block.Length > 0; entry++)
            {
                if (entry == SampleEntries) to.Reserve(entry, _firsts[^1]);
                var (chain, position) = places(entry);
                if (!to.TryAdd(Next(ref block), _keys, chain, position)) throw Damaged();
            }
        }
        foreach (var tags in _since)
        {
            var (chain, position) = places(entry++);
            to.Add(tags, chain, position);
        }
    }

    private Postings Search(Tag tag, Func<int, (int Chain, int Position)> places)
    {
        var found = default(Postings);
        // A tag that is too long to encode cannot be in the stored blocks.
        byte[]? spelled = TagCode.CanEncode(tag) ? TagCode.Encode([tag]) : null;
        for (int n = 0; n < _blocks.Length && spelled is not null; n++) SearchBlock(n, tag, spelled, places, ref found);
        for (int i = 0; i < _since.Count; i++)
        {
            if (_since[i].Contains(tag)) Add(_firsts[^1] + i, places, ref found);
        }
        _spent += _bytes + (_since.Count * SinceBytes);
        return found;
    }

    private void SearchBlock(int n, Tag tag, ReadOnlySpan<byte> spelled, Func<int, (int Chain, int Position)> places, ref Postings found)
    {
        var block = _blocks[n].Span;
        int hit = block.IndexOf(spelled);
        if (hit < 0) return;
        _spent += block.Length * StepCost;
        int entry = _firsts[n];
        for (var rest = block; rest.Length > 0; entry++)
        {
            var tags = Next(ref rest);
            int end = block.Length - rest.Length;
            if (end <= hit) continue;
            // The bytes could also match inside another tag, so decode the entry's tags to confirm.
            if (Bears(tags, tag)) Add(entry, places, ref found);
            int next = rest.IndexOf(spelled);
            if (next < 0) return;
            hit = end + next;
        }
    }

    private bool Bears(ReadOnlySpan<byte> tags, Tag wanted)
    {
        while (TagCode.TryTake(ref tags, _keys, out var tag)) if (tag == wanted) return true;
        return tags.Length == 0 ? false : throw Damaged();
    }

    private static void Add(int entry, Func<int, (int Chain, int Position)> places, ref Postings to)
    {
        var (chain, position) = places(entry);
        to.Add(chain, position);
    }

    private bool IsStored(string key)
    {
        if (_keysNotStored.Contains(key)) return false;
        byte[] spelled = new byte[2 + Encoding.UTF8.GetByteCount(key)];
        BinaryPrimitives.WriteUInt16BigEndian(spelled, (ushort)(spelled.Length - 2));
        Encoding.UTF8.GetBytes(key, spelled.AsSpan(2));
        if (Array.Exists(_blocks, tags => tags.Span.IndexOf(spelled) >= 0)) return true;
        if (_keysNotStored.Count < KeysRememberedMax) _keysNotStored.Add(key);
        return false;
    }

    private static ReadOnlySpan<byte> Next(ref ReadOnlySpan<byte> block)
    {
        if (!Varint.TryTake(ref block, out int length) || length > block.Length) throw Damaged();
        var tags = block[..length];
        block = block[length..];
        return tags;
    }

    private const int SampleEntries = 1 << 14;
    private const int KeysRememberedMax = 64;

    // Measurements show that building the index costs at least a hundred scans, and that decoding a byte costs as much as scanning ten bytes.
    private const int SearchesMax = 64;
    private const int StepCost = 10;
    private const int SinceBytes = 64;   // The cost of checking one appended entry, in bytes searched.

    private static InvalidDataException Damaged() => new("the index keys of the object are unreadable, so the store is damaged");
}
