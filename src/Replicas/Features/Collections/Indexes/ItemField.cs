namespace Hhs.Replicas;

/// <summary>
/// A property that a query filters or sorts by, read as JavaScript queries expect: its name is case-sensitive, and a missing property counts as null.
/// </summary>
internal class ItemField
{
    // For each step of the path to the property, its name as it appears in an item's JSON, with quotes and colon: "name":
    private readonly byte[][] _names = [];

    /// <param name="path">The names of the enclosing objects, followed by the name of the property.</param>
    public ItemField(string[] path)
    {
        _names = new byte[path.Length][];
        for (int i = 0; i < path.Length; i++)
        {
            _names[i] = MemberStart(path[i]);
            Id += Convert.ToBase64String(_names[i]) + ".";
        }
    }

    protected ItemField(string id) => Id = id;

    /// <summary>An id that is equal for all fields that read the same values, so that their queries share indexes.</summary>
    public string Id { get; } = "";

    /// <summary>True if the values can depend on this machine's time zone.</summary>
    public virtual bool ReadsTimes => false;

    /// <summary>
    /// Reads this property from an item's JSON, and appends its value to a sort key.
    /// Returns false if the value is known only after deserializing the item into the app's type.
    /// </summary>
    public virtual bool TryAdd(ReadOnlySpan<byte> item, SortKey key)
    {
        foreach (byte[] name in _names)
        {
            item = JsonMembers.IsNull(item) ? default : ValueOf(item, name);
            if (item.Length > 0) continue;
            key.Add(SortKey.Kind.Null);
            return true;
        }
        key.AddJson(item);
        return true;
    }

    /// <summary>Returns a property's name as it appears in an item's JSON, with quotes and colon.</summary>
    protected static byte[] MemberStart(string name) => [.. JsonText.Write((Literal)name), (byte)':'];

    /// <summary>Returns the JSON of the member that begins with the result of <see cref="MemberStart"/>. It is empty if there is no such member.</summary>
    protected static ReadOnlySpan<byte> ValueOf(ReadOnlySpan<byte> json, byte[] name)
    {
        int at = json[0] == '{' ? json.IndexOf(name) : -1;
        if (at < 0) return default;
        // The match could lie inside a string or a nested object.
        // Three checks rule that out: it follows ',' or '{', its quote is followed by a letter (so the quote opens a string), and no nested
        // object starts before it. In the browser's interpreter, these checks are much cheaper than enumerating the members.
        bool isTopLevel = json[at - 1] is (byte)',' or (byte)'{' && char.IsAsciiLetter((char)name[1]) && !json[1..at].Contains((byte)'{');
        if (isTopLevel) return json.Slice(at + name.Length, JsonMembers.EndOf(json[(at + name.Length)..]));
        var members = new JsonMembers(json);
        while (members.TryNext(out var memberName, out var value)) if (memberName.SequenceEqual(name.AsSpan(..^1))) return value;
        return default;
    }
}
