using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace Hhs.Model;

/// <summary>Numbers the distinct tags of a log, and their keys, in order of first appearance.</summary>
internal sealed class TagTable
{
    private readonly Dictionary<string, TagKey> _keysByName = [];
    private readonly List<TagKey> _keys = [];
    private readonly InternTable<HashTag> _hashes = new();
    private readonly TextTags _texts = new();
    // A tag's place is its number in _hashes, or the bitwise complement of its index in _texts.
    private RunLengthList _placeOfTag, _keyOfTag, _tagOfHash, _tagOfText;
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

    /// <summary>Returns the number of a tag's key.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int KeyOf(int number) => _keyOfTag[number];

    /// <summary>Returns a tag's <see cref="Tag.Value"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public string ValueOf(int number)
    {
        int place = _placeOfTag[number];
        return place >= 0 ? _hashes[place].Hash.ToString() : _texts[~place];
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
            if (isNew) _tagOfHash.Add(Append(place, key.Number));
            return _tagOfHash[place];
        }
        int count = Count, number = AddText(key.Number, text, text);
        isNew = number == count;
        return number;
    }

    /// <summary>Like <see cref="Add"/>, for a known key and a text that does not spell a hash. <paramref name="whole"/> is that text, or null.</summary>
    public int AddText(int keyNumber, ReadOnlySpan<char> text, string? whole = null)
    {
        int place = _texts.Add(keyNumber, text, whole);
        if (place == _tagOfText.Count) _tagOfText.Add(Append(~place, keyNumber));
        return _tagOfText[place];
    }

    public bool TryFind(Tag tag, out int number)
    {
        number = -1;
        if (FindKey(tag.Key) is not { } key) return false;
        if (tag.Text is { } text)
        {
            if (_texts.Find(key.Number, text) is >= 0 and var found) number = _tagOfText[found];
            return number >= 0;
        }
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
        _texts.Reserve(extrapolate(_texts.Count));
    }

    public void Save(SnapshotWriter writer)
    {
        writer.WriteInt(_keys.Count);
        foreach (var key in _keys) writer.WriteString(key.Name);
        int[] keys = new int[Count], lengths = new int[Count];
        var hashes = new ContentHash[_hashes.Count];
        var texts = new StringBuilder();
        for (int number = 0; number < keys.Length; number++)
        {
            int place = _placeOfTag[number];
            keys[number] = _keyOfTag[number];
            lengths[number] = place >= 0 ? NoText : _texts[~place].Length;
            if (place >= 0) hashes[place] = _hashes[place].Hash;
            else texts.Append(_texts[~place]);
        }
        writer.WriteInts(keys);
        writer.WriteInts(lengths);
        writer.WriteBytes(MemoryMarshal.AsBytes(hashes.AsSpan()));
        writer.WriteString(texts.ToString());
    }

    /// <summary>Fills an empty table. The tags are added one by one, because their hash codes differ in each process.</summary>
    public void Restore(SnapshotReader reader)
    {
        for (int count = reader.ReadInt(); count > 0; count--) AddKey(reader.ReadString());
        var keys = reader.ReadInts();
        var lengths = reader.ReadInts();
        var hashes = MemoryMarshal.Cast<byte, ContentHash>(reader.ReadBytes().Span).ToArray();
        string texts = reader.ReadString();
        _hashes.Reserve(hashes.Length);
        _texts.Reserve(keys.Length - hashes.Length);
        for (int number = 0, offset = 0; number < keys.Length; number++)
        {
            if (lengths[number] == NoText)
            {
                Add(new(_keys[keys[number]].Name, hashes[_hashes.Count]), out _, out _);
                continue;
            }
            AddText(keys[number], texts.AsSpan(offset, lengths[number]));
            offset += lengths[number];
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int Append(int place, int keyNumber)
    {
        _placeOfTag.Add(place);
        _keyOfTag.Add(keyNumber);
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

    private const int NoText = -1;

    private sealed record TagKey(string Name, int Number);

    internal readonly record struct HashTag(ContentHash Hash, int Key)
    {
        public bool Equals(HashTag other) => Key == other.Key && Hash == other.Hash;

        // Keys have consecutive numbers. With XOR, one hash under many keys would fill a run of slots, and other tags would probe through it.
        public override int GetHashCode() => HashCode.Combine(Hash.GetHashCode(), Key);
    }
}
