using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Groups items into batches that each fit into one operation. An item that is too large for one operation is split over several.</summary>
/// <remarks>
/// Only the record knows how many fields a batch needs. If it refuses a batch with <see cref="MapMessages.TooMuch"/>, the caller retries with fewer items.
/// </remarks>
internal static class ItemBatches
{
    public static IEnumerable<IReadOnlyList<StoredItem>> Of(IEnumerable<StoredItem> items)
    {
        var batch = new List<StoredItem>();
        int bytes = 0;
        foreach (var (part, size) in items.SelectMany(PartsOf))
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
                item = new(item.Key, item.Itself, item.Properties);   // Only the first part carries the item's additions.
                bytes = keyBytes + SizeOf(item.Itself!);
            }
            part.Add(property);
            bytes += propertyBytes;
        }
        yield return (part.Count == item.Properties.Count ? item : item.With(Literal.Map.FromPairs([.. part])), bytes);
    }

    private static int SizeOf(Literal value) => value is Literal.Boolean ? 5 : JsonText.Write(value).Length;

    private const int BytesOfUnitMax = 6;   // The longest form of a UTF-16 unit is an escaped control character.
    private const int AdditionBytesMax = 2 * ((RecordPayloads.NameUnitsMax * BytesOfUnitMax) + 40);
    // The remaining 32 KiB are reserved for the rest of the payload and for a signature.
    private const int BytesMax = Limits.PayloadBytesMax - (32 << 10);
}
