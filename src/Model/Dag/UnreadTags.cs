using System.Buffers.Binary;
using System.Text;
using Hhs.Model.Packing;

namespace Hhs.Model.Dag;

/// <summary>The tags of a restored log, as its store wrote them, and those of what was appended since.</summary>
/// <remarks>
/// An object that is only synced is never asked about its tags, and one that is opened for a single answer is asked about few. These
/// are searched for as they are spelled, which takes a hundredth of what an index takes. Who asks on pays for the index at last: when
/// the searches together have cost about as much, <see cref="IsWornOut"/> says so.
/// </remarks>
internal sealed class UnreadTags
{
    private readonly ReadOnlyMemory<byte>[] _blocks;
    private readonly int[] _firsts;   // the number of each block's first entry, and at last how many entries there are
    private readonly List<IReadOnlyList<Tag>> _since = [];
    private readonly HashSet<string> _keysNotStored = new(StringComparer.Ordinal);
    private readonly TagCode.KeyPool _keys = new();
    private readonly long _bytes;
    private long _spent;   // bytes searched, and what else was done in terms of these

    public UnreadTags(IReadOnlyList<LogBlock> blocks)
    {
        _blocks = [.. blocks.Select(block => block.Tags)];
        _firsts = new int[blocks.Count + 1];
        for (int i = 0; i < blocks.Count; i++) _firsts[i + 1] = _firsts[i] + blocks[i].Count;
        _bytes = _blocks.Sum(tags => (long)tags.Length);
    }

    /// <summary>Whether an index would have cost no more than the searches so far. Where nothing is spelled it is as good as a search.</summary>
    public bool IsWornOut => _blocks.Length == 0 || _spent > (_bytes + (_since.Count * SinceBytes)) * SearchesMax;

    /// <summary>Adds those of the next entry.</summary>
    public void Add(IReadOnlyList<Tag> tags) => _since.Add(tags);

    /// <summary>Those of an entry.</summary>
    /// <exception cref="InvalidDataException">They cannot be read.</exception>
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

    /// <summary>Whether there can be a tag with a key.</summary>
    public bool MayHave(string key) => IsStored(key) || _since.Exists(tags => tags.Any(tag => tag.Key == key));

    /// <summary>The entries that bear each term of a filter, the rarest term first.</summary>
    /// <remarks>False when some term is on none; null when only an index can tell.</remarks>
    /// <param name="filter">What is asked for.</param>
    /// <param name="places">Chain and position of each entry.</param>
    /// <param name="terms">The entries.</param>
    /// <exception cref="InvalidDataException">Tags cannot be read.</exception>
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

    /// <summary>Adds those of all entries to the index.</summary>
    /// <param name="to">The index, which is empty.</param>
    /// <param name="places">Chain and position of each entry.</param>
    /// <exception cref="InvalidDataException">They cannot be read.</exception>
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
        // One that is too long to be spelled is in no store.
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
            // What is spelled alike can be a part of something else, so the entry itself is asked.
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

    // Measured: an index costs as much as a hundred searches or more, and going through a byte tag by tag as much as searching ten.
    private const int SearchesMax = 64;
    private const int StepCost = 10;
    private const int SinceBytes = 64;   // what an entry costs that was appended since

    private static InvalidDataException Damaged() => new("the index keys of the object are unreadable, so the store is damaged");
}
