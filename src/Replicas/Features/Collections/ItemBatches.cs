using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Groups items into batches that each fit into one operation. An item that is too large for one operation is split over several.</summary>
/// <remarks>
/// A batch can still be too large, because the number of fields to write depends on the stored data.
/// The map then refuses it with <see cref="MapMessages.TooMuch"/>, and the caller retries with fewer items.
/// </remarks>
internal static class ItemBatches
{
    /// <summary>Returns the batches for a map. In a view of a ruled space, each whole item is a batch, because the rules judge whole items.</summary>
    public static IEnumerable<IReadOnlyList<StoredItem>> For(IObjectView? view, IEnumerable<StoredItem> items) =>
        view is null ? Of(items) : items.Select(item => new[] { item });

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
                // Drop the counter additions from the remaining parts of the item, so that they are applied only once.
                item = new(item.Key, item.Itself, item.Properties);
                bytes = keyBytes + SizeOf(item.Itself!);
            }
            part.Add(property);
            bytes += propertyBytes;
        }
        yield return (part.Count == item.Properties.Count ? item : item.With(Literal.Map.FromPairs([.. part])), bytes);
    }

    private static int SizeOf(Literal value) => value is Literal.Boolean ? 5 : JsonText.Write(value).Length;

    private const int BytesOfUnitMax = 6;   // The maximum JSON bytes for one UTF-16 code unit, reached by an escape such as \u0001.
    private const int AdditionBytesMax = 2 * ((RecordPayloads.NameUnitsMax * BytesOfUnitMax) + 40);
    // The maximum size of the items in one batch. It leaves 32 KiB of the payload limit for the rest of the payload and for a signature.
    private const int BytesMax = Limits.PayloadBytesMax - (32 << 10);
}
