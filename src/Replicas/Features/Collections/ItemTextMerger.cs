using System.Runtime.CompilerServices;

namespace Hhs.Replicas;

/// <summary>Applies changed properties to the JSON text with which an item was added. All texts have the form that <see cref="JsonText"/> writes.</summary>
/// <remarks>A page runs this in an interpreter for most items of a map, so unchanged members are copied in runs, and loops avoid calls.</remarks>
internal sealed class ItemTextMerger
{
    private string[] _names = new string[4];   // In ordinal order.
    private byte[][] _values = new byte[4][];
    private int _count, _changedBytes;
    private byte[] _merged = [];
    private int _length;

    public void Clear() => (_count, _changedBytes) = (0, 0);

    /// <summary>Sets a property. Returns false if its name is unusual, or is set already in a spelling that differs only in case.</summary>
    public bool TrySet(string name, byte[] value)
    {
        if (!CanSet(name)) return false;
        for (int i = 0; i < _count; i++) if (_names[i].Length == name.Length && name.Equals(_names[i], StringComparison.OrdinalIgnoreCase)) return false;
        if (_count == _names.Length)
        {
            Array.Resize(ref _names, 2 * _count);
            Array.Resize(ref _values, 2 * _count);
        }
        int at = _count++;
        for (; at > 0 && string.CompareOrdinal(_names[at - 1], name) > 0; at--) (_names[at], _values[at]) = (_names[at - 1], _values[at - 1]);
        (_names[at], _values[at]) = (name, value);
        _changedBytes += name.Length + value.Length + MemberPunctuationBytes;
        return true;
    }

    /// <summary>Returns the item's text. Returns null if the item has no properties, an unusual name, or two names that differ only in case.</summary>
    public byte[]? MergeInto(byte[] added)
    {
        if (added.Length < 2 || added[0] != '{') return null;
        ReadOnlySpan<byte> json = added;
        if (_merged.Length < added.Length + _changedBytes) _merged = new byte[2 * (added.Length + _changedBytes)];
        _length = 0;
        // A member begins with the brace or the comma before its name. The members from `kept` to `member` are not copied yet.
        int next = 0, kept = 0, member = 0;
        while (member + 2 < added.Length)
        {
            int name = member + 2, nameEnd = EndOfUsualName(added, name);
            if (nameEnd <= name) return null;
            int value = nameEnd + 2, end = JsonMembers.EndOf(json, value);
            int changed = FindPlace(added, name, nameEnd, next, out bool isChanged);
            if (changed < 0) return null;
            bool isDropped = isChanged || (added[value] == '{' && IsAbsent(added.AsSpan(value..end)));
            if (isDropped || changed > next)
            {
                AddMembers(added, kept, member);
                for (int last = isChanged ? changed : changed - 1; next <= last; next++) AddChanged(next);
                kept = isDropped ? end : member;
            }
            member = end;
        }
        AddMembers(added, kept, member);
        for (; next < _count; next++) AddChanged(next);
        if (_length == 0) return null;
        _merged[0] = (byte)'{';
        _merged[_length++] = (byte)'}';
        return _merged.AsSpan(0, _length).ToArray();
    }

    // Returns the index of the first changed name from `next` on that does not sort before the member's name.
    // Returns -1 if a changed name differs from the member's only in case.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int FindPlace(byte[] json, int name, int nameEnd, int next, out bool isChanged)
    {
        isChanged = false;
        int place = next, length = nameEnd - name;
        for (int index = 0; index < _count; index++)
        {
            string other = _names[index];
            int same = 0;
            while (same < length && same < other.Length && json[name + same] == other[same]) same++;
            if (same == length && same == other.Length) isChanged = true;
            else if (length == other.Length && DiffersOnlyInCase(json, name, other)) return -1;
            else if (index == place && same < length && (same == other.Length || json[name + same] > other[same])) place++;
        }
        return place;
    }

    private void AddMembers(byte[] json, int start, int end)
    {
        if (start == end) return;
        Buffer.BlockCopy(json, start, _merged, _length, end - start);
        _merged[_length] = (byte)',';
        _length += end - start;
    }

    private void AddChanged(int index)
    {
        byte[] value = _values[index], merged = _merged;
        if (value[0] == '{' && IsAbsent(value)) return;
        int at = _length;
        merged[at++] = (byte)',';
        merged[at++] = (byte)'"';
        foreach (char unit in _names[index]) merged[at++] = (byte)unit;
        merged[at++] = (byte)'"';
        merged[at++] = (byte)':';
        Buffer.BlockCopy(value, 0, merged, at, value.Length);
        _length = at + value.Length;
    }

    // Returns true for a name that is ASCII without escapes, so that its JSON sorts as the name does. "+" names a counter's amounts.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool CanSet(string name)
    {
        foreach (char unit in name) if (unit is < ' ' or > '~' or '"' or '\\') return false;
        return name is not ['+'];
    }

    // Returns true if the value marks its property as removed.
    private static bool IsAbsent(ReadOnlySpan<byte> value) => value.SequenceEqual("""{"absent":true}"""u8);

    // Returns the offset of the closing quote, or -1 for an unusual name.
    // An escape would disturb the order. The field of an empty name, or of a name with a slash, can belong to the item itself or to another item.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int EndOfUsualName(byte[] json, int at)
    {
        for (; json[at] != '"'; at++) if (json[at] is (byte)'\\' or (byte)'/') return -1;
        return at;
    }

    // Some other pairs of characters count too, such as '[' and '{'. That only leaves their item to the general reader.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool DiffersOnlyInCase(byte[] json, int name, string other)
    {
        for (int i = 0; i < other.Length; i++) if ((json[name + i] | CaseBit) != (other[i] | CaseBit)) return false;
        return true;
    }

    /// <summary>The most properties that should be set, because each is compared with all other properties.</summary>
    public const int PropertiesMax = 64;

    private const int MemberPunctuationBytes = 4;
    private const int CaseBit = 0x20;
}
