using System.Text;
using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

/// <summary>Applies changed properties to the JSON text with which an item was added. All texts have the form that <see cref="JsonText"/> writes.</summary>
internal sealed class ItemTextMerger
{
    private readonly List<string> _names = [];
    private readonly List<byte[]> _values = [];
    private readonly JsonBuffer _merged = new();

    /// <summary>Returns true for a name that is ASCII without escapes, so that its JSON sorts as the name does. "+" names a counter's amounts.</summary>
    public static bool CanSet(string name)
    {
        foreach (char unit in name) if (unit is < ' ' or > '~' or '"' or '\\') return false;
        return name != "+";
    }

    public void Clear()
    {
        _names.Clear();
        _values.Clear();
    }

    /// <summary>Sets a property that passes <see cref="CanSet"/>. Call it in the ordinal order of the names.</summary>
    public void Set(string name, byte[] value)
    {
        _names.Add(name);
        _values.Add(value);
    }

    /// <summary>Returns the item's text. Returns null if the item has no properties, an unusual name, or two names that differ only in case.</summary>
    public byte[]? MergeInto(ReadOnlySpan<byte> added)
    {
        if (added[0] != '{' || SetsTwoSpellings()) return null;
        _merged.Clear();
        int next = 0;
        var members = new JsonMembers(added);
        while (members.TryNext(out var quoted, out var value))
        {
            var name = quoted[1..^1];
            if (!IsUsual(name)) return null;
            while (next < _names.Count && Compare(name, _names[next]) > 0) AddChanged(next++);
            if (next < _names.Count && Compare(name, _names[next]) == 0) AddChanged(next++);
            else if (IsSetInOtherSpelling(name)) return null;
            else if (TryStartMember(value)) AddMember(quoted, value);
        }
        while (next < _names.Count) AddChanged(next++);
        if (_merged.Length == 0) return null;
        _merged.Add((byte)'}');
        return _merged.Written.ToArray();
    }

    private void AddChanged(int index)
    {
        if (!TryStartMember(_values[index])) return;
        JsonText.WriteString(_names[index], _merged);
        _merged.Add((byte)':');
        _merged.Add(_values[index]);
    }

    private void AddMember(ReadOnlySpan<byte> quotedName, ReadOnlySpan<byte> value)
    {
        _merged.Add(quotedName);
        _merged.Add((byte)':');
        _merged.Add(value);
    }

    // Writes the punctuation before a member. Returns false if the value marks the property as removed.
    private bool TryStartMember(ReadOnlySpan<byte> value)
    {
        if (value[0] == '{' && value.SequenceEqual("""{"absent":true}"""u8)) return false;
        _merged.Add(_merged.Length == 0 ? (byte)'{' : (byte)',');
        return true;
    }

    private bool SetsTwoSpellings()
    {
        for (int i = 1; i < _names.Count; i++)
        {
            for (int earlier = 0; earlier < i; earlier++) if (_names[i].Equals(_names[earlier], StringComparison.OrdinalIgnoreCase)) return true;
        }
        return false;
    }

    private bool IsSetInOtherSpelling(ReadOnlySpan<byte> name)
    {
        for (int i = 0; i < _names.Count; i++) if (_names[i].Length == name.Length && Ascii.EqualsIgnoreCase(name, _names[i])) return true;
        return false;
    }

    // An escape would disturb the order. The field of an empty name, or of a name with a slash, can belong to the item itself or to another item.
    private static bool IsUsual(ReadOnlySpan<byte> name)
    {
        foreach (byte unit in name) if (unit is (byte)'\\' or (byte)'/') return false;
        return name.Length > 0;
    }

    private static int Compare(ReadOnlySpan<byte> utf8, string ascii)
    {
        for (int i = 0; i < utf8.Length && i < ascii.Length; i++) if (utf8[i] != ascii[i]) return utf8[i] - ascii[i];
        return utf8.Length - ascii.Length;
    }
}
