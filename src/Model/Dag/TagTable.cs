using System.Runtime.InteropServices;

namespace Hhs.Model.Dag;

/// <summary>Numbers the distinct tags of a log, and their keys, in order of first appearance.</summary>
/// <remarks>
/// Texts are in dictionaries, whose hash function for strings is fast, and is replaced by a seeded one if a peer forces collisions.
/// Hashes are in an <see cref="InternTable{T}"/>, which takes less memory.
/// </remarks>
internal sealed class TagTable
{
    private readonly Dictionary<string, TagKey> _keysByName = [];
    private readonly List<TagKey> _keys = [];
    private readonly InternTable<HashTag> _hashes = new();
    private readonly List<string> _texts = [];
    // A tag's place is its number in _hashes, or the bitwise complement of its index in _texts.
    private RunLengthList _placeOfTag, _keyOfTag, _tagOfHash;
    private TagKey? _lastKey;

    public int Count => _placeOfTag.Count;

    public Tag this[int number]
    {
        get
        {
            int place = _placeOfTag[number];
            string key = _keys[_keyOfTag[number]].Name;
            return place >= 0 ? new(key, _hashes[place].Hash) : new(key, _texts[~place]);
        }
    }

    public bool HasKeyPrefix(int number, string prefix)
    {
        string key = _keys[_keyOfTag[number]].Name;
        if (key.Length < prefix.Length) return false;
        for (int i = 0; i < prefix.Length; i++) if (key[i] != prefix[i]) return false;
        return true;
    }

    /// <summary>Returns the tag's number, and assigns the next number if the tag is new.</summary>
    public int Add(Tag tag, out int keyNumber, out bool isNew)
    {
        var key = FindKey(tag.Key) ?? AddKey(tag.Key);
        keyNumber = key.Number;
        if (tag.Text is not { } text)
        {
            int place = _hashes.Add(new(tag.ValueAsHash!.Value, key.Number), out isNew);
            if (isNew) _tagOfHash.Add(Append(place, key));
            return _tagOfHash[place];
        }
        ref int number = ref CollectionsMarshal.GetValueRefOrAddDefault(key.Texts ??= [], text, out bool exists);
        isNew = !exists;
        if (exists) return number;
        number = Append(~_texts.Count, key);
        _texts.Add(text);
        return number;
    }

    public bool TryFind(Tag tag, out int number)
    {
        number = -1;
        if (FindKey(tag.Key) is not { } key) return false;
        if (tag.Text is { } text) return key.Texts is not null && key.Texts.TryGetValue(text, out number);
        if (!_hashes.TryFind(new(tag.ValueAsHash!.Value, key.Number), out int place)) return false;
        number = _tagOfHash[place];
        return true;
    }

    public bool TryFindKey(string name, out int number)
    {
        number = FindKey(name)?.Number ?? -1;
        return number >= 0;
    }

    /// <summary>Reserves capacity, given a function that estimates a final count from the present count.</summary>
    public void Reserve(Func<int, int> extrapolate)
    {
        _hashes.Reserve(extrapolate(_hashes.Count));
        _texts.EnsureCapacity(extrapolate(_texts.Count));
        foreach (var key in _keys)
        {
            if (key.Texts is { Count: >= ReservedTextsMin } texts) texts.EnsureCapacity(extrapolate(texts.Count));
        }
    }

    private int Append(int place, TagKey key)
    {
        _placeOfTag.Add(place);
        _keyOfTag.Add(key.Number);
        return Count - 1;
    }

    private TagKey? FindKey(string name)
    {
        if (_lastKey is { } last && ReferenceEquals(last.Name, name)) return last;
        return _keysByName.TryGetValue(name, out var key) ? _lastKey = key : null;
    }

    private TagKey AddKey(string name)
    {
        var key = new TagKey(name, _keys.Count);
        _keys.Add(key);
        _keysByName.Add(name, key);
        return key;
    }

    private sealed record TagKey(string Name, int Number)
    {
        /// <summary>Maps the texts under this key to the numbers of their tags.</summary>
        public Dictionary<string, int>? Texts { get; set; }
    }

    internal readonly record struct HashTag(ContentHash Hash, int Key)
    {
        public bool Equals(HashTag other) => Key == other.Key && Hash == other.Hash;

        // Keys have consecutive numbers. With XOR, one hash under many keys would fill a run of slots, and other tags would probe through it.
        public override int GetHashCode() => HashCode.Combine(Hash.GetHashCode(), Key);
    }

    // A key with fewer texts probably belongs to a nested object, and will not grow with the log.
    private const int ReservedTextsMin = 1024;
}
