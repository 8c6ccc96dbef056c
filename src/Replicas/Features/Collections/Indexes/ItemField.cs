using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

/// <summary>A property that a query is about, as a web page sees it: the spelling counts, and a missing one is null.</summary>
internal class ItemField
{
    private readonly byte[][] _names = [];   // as they stand in an item's text, with quotes and colon

    /// <param name="path">The property's name, after those of the records that it is nested in.</param>
    public ItemField(string[] path)
    {
        _names = new byte[path.Length][];
        for (int i = 0; i < path.Length; i++)
        {
            _names[i] = [.. JsonText.Write((Literal)path[i]), (byte)':'];
            Id += Convert.ToBase64String(_names[i]) + ".";
        }
    }

    protected ItemField(string id) => Id = id;

    /// <summary>The same text for all fields that read the same: their queries share indexes.</summary>
    public string Id { get; } = "";

    /// <summary>Adds the value that an item has; false if only the app can tell.</summary>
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

    private static ReadOnlySpan<byte> ValueOf(ReadOnlySpan<byte> json, byte[] name)
    {
        int at = json[0] == '{' ? json.IndexOf(name) : -1;
        if (at < 0) return default;
        // Two searches cost far less than a walk where code is interpreted. A quote between a comma and a letter begins a string.
        bool isOwn = json[at - 1] is (byte)',' or (byte)'{' && char.IsAsciiLetter((char)name[1]) && !json[1..at].Contains((byte)'{');
        if (isOwn) return json.Slice(at + name.Length, JsonMembers.EndOf(json[(at + name.Length)..]));
        var members = new JsonMembers(json);
        while (members.TryNext(out var its, out var value)) if (its.SequenceEqual(name.AsSpan(..^1))) return value;
        return default;
    }
}
