namespace Hhs.Model;

/// <summary>A list of items in a few arrays. An item gets an object only when it is read, so a start does no work for the others.</summary>
/// <param name="keys">All keys, concatenated.</param>
/// <param name="keyStarts">The offset of each key, followed by the total length.</param>
/// <param name="texts">All JSON texts, concatenated.</param>
/// <param name="textStarts">The offset of each text, followed by the total length.</param>
internal sealed class PackedItems(string keys, int[] keyStarts, byte[] texts, int[] textStarts)
{
    private readonly GroupItem?[] _read = new GroupItem?[keyStarts.Length - 1];

    public GroupItem this[int row] => _read[row] ??= new(KeyOf(row).ToString(), texts, textStarts[row]..textStarts[row + 1]);

    public ReadOnlySpan<char> KeyOf(int row) => keys.AsSpan(keyStarts[row], keyStarts[row + 1] - keyStarts[row]);

    /// <summary>All texts, concatenated.</summary>
    public ReadOnlySpan<byte> Texts => texts;

    /// <summary>Packs items, and drops their parsed forms.</summary>
    public static PackedItems Of(GroupItem[] items)
    {
        int[] keyStarts = new int[items.Length + 1], textStarts = new int[items.Length + 1];
        var texts = new JsonBuffer();
        for (int row = 0; row < items.Length; row++)
        {
            items[row].Compact();
            texts.Add(items[row].Text);
            keyStarts[row + 1] = keyStarts[row] + items[row].Key.Length;
            textStarts[row + 1] = texts.Length;
        }
        return new(string.Concat(Array.ConvertAll(items, item => item.Key)), keyStarts, texts.Written.ToArray(), textStarts);
    }

    public void Save(SnapshotWriter writer)
    {
        writer.WriteString(keys);
        writer.WriteInts(keyStarts);
        writer.WriteBytes(texts);
        writer.WriteInts(textStarts);
    }

    public static PackedItems Restore(SnapshotReader reader) =>
        new(reader.ReadString(), reader.ReadInts().ToArray(), reader.ReadBytes().ToArray(), reader.ReadInts().ToArray());
}
