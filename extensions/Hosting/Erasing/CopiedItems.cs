using System.Text.Json;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Plans the commands that write the present items of a map or list into an empty record.</summary>
/// <remarks>
/// The record's fields cannot be copied, because they keep overwritten values and the properties of removed items.
/// <see cref="MapMessages.Put"/> cannot be used either: it refuses some items that a changed client can store, and one such item would block an erasure.
/// </remarks>
internal static class CopiedItems
{
    public static IEnumerable<IObjectCommand> CommandsFor(ReplicatedRecord source, DagVersion at)
    {
        bool isList = (bool)new ListMessages.HasOrder().Answer(source, at);
        var cache = MapItems.At(source, at);
        var items = isList ? (IReadOnlyList<StoredItem>)new ListMessages.Get().Answer(source, at) : [.. cache.All];
        var commands = SetsOf(items.SelectMany(FieldsOf)).Concat(SetsOf(items.Where(item => cache.IsSpelledTwice(item.Key)).SelectMany(LatestSpellingsOf)));
        if (!isList) return commands;
        var inserts = items.Select(item => item.Key).Chunk(KeysPerInsert).Select(keys => new ListMessages.Insert(int.MaxValue, keys));
        return [.. commands, new ListMessages.Begin(), .. inserts];
    }

    // Every change of an item rewrites its main field, so only small properties go there.
    private static List<(string Name, Literal Value)> FieldsOf(StoredItem item)
    {
        var fields = new List<(string, Literal)>();
        var inline = new List<KeyValuePair<string, Literal>>();
        int capacity = InlineBytesMax;
        foreach (var property in item.Properties.Entries.ToArray().OrderBy(property => CanHaveField(item.Key, property.Key)))
        {
            if (property.Key.Length == 0) continue;   // This name reads as the whole main field, with its overwritten values.
            int size = property.Key.Length + JsonText.Write(property.Value).Length;
            if (!CanHaveField(item.Key, property.Key) || (size <= capacity && IsShallow(property.Value)))
            {
                inline.Add(property);
                capacity -= size;
            }
            else fields.Add((ItemLayout.Field(item.Key, property.Key), property.Value));
        }
        return [(ItemLayout.Field(item.Key, ""), inline.Count > 0 ? Literal.Map.FromPairs([.. inline]) : item.Itself!), .. fields];
    }

    // The main field adds a level of nesting, which could take a value over the limit.
    private static bool IsShallow(Literal value) => PayloadBounds.Check(value, Limits.JsonDepthMax / 2) is null;

    private static bool CanHaveField(string key, string property)
    {
        string field = ItemLayout.Field(key, property);
        return RecordPayloads.IsName(field) && ItemLayout.ParseField(field).Key == key;
    }

    // An item can have both "name" and "Name". Readers that ignore case take the one written last, which is also the last in the item's text.
    private static IEnumerable<(string Name, Literal Value)> LatestSpellingsOf(StoredItem item)
    {
        var properties = item.Properties;
        var spellings = properties.Entries.ToArray().Select(property => property.Key).GroupBy(name => name, StringComparer.OrdinalIgnoreCase);
        return spellings
            .Where(names => names.Count() > 1 && names.All(name => CanHaveField(item.Key, name)))
            .Select(names => names.MaxBy(name => OffsetOf(name, item.Text))!)
            .Select(name => (ItemLayout.Field(item.Key, name), properties[name]!));
    }

    private static long OffsetOf(string property, ReadOnlySpan<byte> item)
    {
        // Names are compared as they are written, because the reader cannot unescape a lone surrogate in another name.
        var written = JsonText.Write((Literal)property).AsSpan(1..^1);
        var reader = new Utf8JsonReader(item);
        reader.Read();
        while (reader.Read() && !reader.ValueSpan.SequenceEqual(written)) reader.Skip();
        return reader.TokenStartIndex;
    }

    private static IEnumerable<IObjectCommand> SetsOf(IEnumerable<(string Name, Literal Value)> fields)
    {
        var batch = new List<(string, Literal)>();
        int bytes = 0;
        foreach (var field in fields)
        {
            int size = JsonText.Write(field.Value).Length;
            if (batch.Count == RecordPayloads.FieldsMax || (batch.Count > 0 && bytes + size > SetBytesMax))
            {
                yield return new RecordMessages.Set(batch);
                (batch, bytes) = ([], 0);
            }
            batch.Add(field);
            bytes += size;
        }
        if (batch.Count > 0) yield return new RecordMessages.Set(batch);
    }

    private const int InlineBytesMax = 1_024;
    private const int SetBytesMax = 128 << 10;
    private const int KeysPerInsert = 512;
}
