using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Groups items into batches that each fit into one operation. An item that is too large for one operation is split over several.</summary>
/// <remarks>
/// A batch can still be too large, because the number of fields to write depends on the stored data.
/// The map then refuses it with <see cref="RejectCode.OverLimit"/>, and the caller retries with fewer items.
/// A complete item stays whole, because only the map knows which stored properties it must remove. The map splits it with <see cref="OfFields"/>.
/// </remarks>
internal static class ItemBatches
{
    /// <summary>Returns the batches for a map. In a view of a group, each whole item is a batch, because the rules judge whole items.</summary>
    public static IEnumerable<IReadOnlyList<StoredItem>> For(IObjectView? view, IEnumerable<StoredItem> items) =>
        view is null ? Of(items) : items.Select(item => new[] { item });

    public static IEnumerable<IReadOnlyList<StoredItem>> Of(IEnumerable<StoredItem> items)
    {
        var batch = new List<StoredItem>();
        int bytes = 0;
        foreach (var (part, size) in items.SelectMany(WholeOrPartsOf))
        {
            if (batch.Count == RecordPayloads.FieldsMax || (batch.Count > 0 && (bytes + size > BytesMax || batch[^1].Key == part.Key)))
            {
                yield return batch;
                (batch, bytes) = ([], 0);
            }
            batch.Add(part);
            bytes += size;
        }
        if (batch.Count > 0) yield return batch;
    }

    /// <summary>Splits the result of <see cref="ItemFields.Write"/> into operations. Each begins with the item's main field.</summary>
    public static IEnumerable<IReadOnlyList<(string, Literal)>> OfFields(IReadOnlyList<(string, Literal)> fields, int payloadBytesMax)
    {
        List<(string, Literal)> part = [fields[0]];
        int capacity = payloadBytesMax - ReservedBytes - SizeOfField(fields[0]);
        int bytes = 0;
        foreach (var field in fields.Skip(1))
        {
            int size = SizeOfField(field);
            if (part.Count == RecordPayloads.FieldsMax || (part.Count > 1 && bytes + size > capacity))
            {
                yield return part;
                (part, bytes) = ([fields[0]], 0);
            }
            part.Add(field);
            bytes += size;
        }
        yield return part;
    }

    // A large complete item counts as a full batch, because the map splits only an item that comes alone.
    private static (StoredItem Part, int Bytes)[] WholeOrPartsOf(StoredItem item)
    {
        var parts = PartsOf(item).ToArray();
        return item.IsComplete && parts.Length > 1 ? [(item, BytesMax)] : parts;
    }

    private static IEnumerable<(StoredItem Part, int Bytes)> PartsOf(StoredItem item)
    {
        int keyBytes = (item.Key.Length * BytesOfUnitMax) + 8, bytes = keyBytes + SizeOf(item.Itself!);
        var part = new List<KeyValuePair<string, Literal>>();
        bytes += item.Additions.Count * AdditionBytesMax;
        foreach (var property in item.Properties.Entries.ToArray())
        {
            int propertyBytes = keyBytes + (property.Key.Length * BytesOfUnitMax) + SizeOf(property.Value);
            if (part.Count + (2 * item.Additions.Count) >= RecordPayloads.FieldsMax - 1 || (part.Count > 0 && bytes + propertyBytes > BytesMax))
            {
                yield return (item.With(Literal.Map.FromPairs([.. part])), bytes);
                part.Clear();
                // Drop the counter additions from the remaining parts of the item, so that they are applied only once.
                item = new(item.Key, item.Itself, item.Properties);
                bytes = keyBytes + SizeOf(item.Itself!);
            }
            part.Add(property);
            bytes += propertyBytes;
        }
        yield return (part.Count == item.Properties.Count ? item : item.With(Literal.Map.FromPairs([.. part])), bytes);
    }

    private static int SizeOfField((string Name, Literal Value) field) => (field.Name.Length * BytesOfUnitMax) + SizeOf(field.Value);

    private static int SizeOf(Literal value) => value is Literal.Boolean ? 5 : JsonText.Write(value).Length;

    private const int BytesOfUnitMax = 6;   // The maximum JSON bytes for one UTF-16 code unit, reached by an escape such as \u0001.
    private const int AdditionBytesMax = 2 * ((RecordPayloads.NameUnitsMax * BytesOfUnitMax) + 40);
    private const int ReservedBytes = 32 << 10;   // For the rest of the payload and for a signature.
    private const int BytesMax = Limits.PayloadBytesMax - ReservedBytes;   // The maximum size of the items in one batch.
}
