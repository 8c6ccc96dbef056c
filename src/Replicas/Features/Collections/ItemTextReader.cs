using System.Runtime.CompilerServices;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Reads map items as JSON text by copying their parts from the stored payloads, without parsing them.</summary>
/// <remarks>
/// The payloads are read once each and in the order of the log, because a store compresses neighbouring payloads together.
/// Unusual items are left out, such as those with counters or nested objects. <see cref="ItemFields"/> reads every item, and gives the same text.
/// </remarks>
/// <param name="record">The map's record.</param>
/// <param name="view">The version to read.</param>
/// <param name="items">The items to read.</param>
internal sealed class ItemTextReader(ReplicatedRecord record, RecordView view, CachedItem[] items)
{
    private readonly TagIndex _tags = record.Scope.Log.Index;
    private readonly ItemTextMerger _merger = new();
    private Write[] _writes = [];   // For each item, the write of its main field, followed by those of its changed properties.

    /// <summary>Sets the text of each usual item. A removed item has an empty text. After an exception, some items may have their text.</summary>
    public void Read()
    {
        int[] order = FindWinners();
        for (int start = 0, end = 0; start < order.Length; start = end)
        {
            int entry = _writes[order[start]].Entry;
            while (end < order.Length && _writes[order[end]].Entry == entry) end++;
            ReadPayload(entry, order, start, end);
        }
        int main = 0;
        foreach (var item in items)
        {
            item.Text = TextOf(item, main);
            main += 1 + item.ChangedFields.Count;
        }
    }

    // Fills _writes, and returns the indexes of those that have an entry, in the order of the log.
    private int[] FindWinners()
    {
        int count = 0;
        foreach (var item in items) count += 1 + item.ChangedFields.Count;
        _writes = new Write[count];
        count = 0;
        foreach (var item in items)
        {
            bool isUsual = item.MainField >= 0 && item.ChangedFields.Count <= ItemTextMerger.PropertiesMax;
            if (isUsual) FindWinner(item.MainField, ref _writes[count]);
            for (int i = 0; isUsual && i < item.ChangedFields.Count; i++) FindWinner(item.ChangedFields[i], ref _writes[count + 1 + i]);
            count += 1 + item.ChangedFields.Count;
        }
        return OrderOfWrites();
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void FindWinner(int field, ref Write write)
    {
        (write.Field, write.Entry) = (_tags.ValueOf(field), view.SoleLatestWrite(field));
        if (write.Entry >= 0) return;
        var latest = view.LatestWrites(write.Field);
        if (latest.Count == 0) write.Field = null;
        else (write.Entry, write.HasRivals) = (latest[ConflictWinner.Index], latest.Count > 1);
    }

    // A radix sort, because the library's sort makes many calls, which are slow in a browser.
    private int[] OrderOfWrites()
    {
        var writes = _writes;
        int[] order = new int[writes.Length], sorted = new int[writes.Length], starts = new int[Digits + 1];
        int count = 0, entryCount = record.Scope.Log.Count;
        for (int i = 0; i < writes.Length; i++) if (writes[i].Field is not null) order[count++] = i;
        for (int shift = 0; (long)entryCount >> shift > 0; shift += DigitBits)
        {
            Array.Clear(starts);
            for (int i = 0; i < count; i++) starts[((writes[order[i]].Entry >> shift) % Digits) + 1]++;
            for (int digit = 0; digit < Digits; digit++) starts[digit + 1] += starts[digit];
            for (int i = 0; i < count; i++) sorted[starts[(writes[order[i]].Entry >> shift) % Digits]++] = order[i];
            (order, sorted) = (sorted, order);
        }
        return order[..count];
    }

    private void ReadPayload(int entry, int[] order, int start, int end)
    {
        if (end - start > 1) SortByField(order, start, end);
        var text = record.Scope.ScanTextOf(entry).Span;
        var payload = new PayloadFields(text);
        for (int i = start; i < end; i++)
        {
            ref var write = ref _writes[order[i]];
            string field = write.Field!;
            if (!payload.TryFindValue(field, out var value))
            {
                if (text.StartsWith("""{"action":"remove","""u8)) write.Value = [];
                continue;
            }
            // The value of a counter may lack the amounts of concurrent writes, or of writes that its own writer had not seen.
            bool mayNeedSum = field[^1] != '/' && (write.HasRivals || payload.MayHaveAmountOf(field));
            if (!mayNeedSum || !record.HasAmounts(field)) write.Value = value.ToArray();
        }
    }

    // A payload can only be read in the order of its fields. The writes usually have that order already.
    private void SortByField(int[] order, int start, int end)
    {
        int sorted = start + 1;
        while (sorted < end && string.CompareOrdinal(_writes[order[sorted - 1]].Field, _writes[order[sorted]].Field) < 0) sorted++;
        if (sorted < end) order.AsSpan(start..end).Sort((a, b) => string.CompareOrdinal(_writes[a].Field, _writes[b].Field));
    }

    private byte[]? TextOf(CachedItem item, int main)
    {
        bool hasRivals = _writes[main].HasRivals;
        if (_writes[main].Value is not { } added) return null;
        // A removal loses against a concurrent write, even if its hash is higher.
        if (added.Length == 0) return hasRivals ? null : added;
        bool isPlainValue = added[0] is not ((byte)'{' or (byte)'t');
        if (isPlainValue || (item.ChangedFields.Count == 0 && !hasRivals)) return added;
        _merger.Clear();
        for (int i = 0; i < item.ChangedFields.Count; i++)
        {
            ref var write = ref _writes[main + 1 + i];
            if (write.Field is null) continue;
            if (write.Value is not { Length: > 0 } value || !_merger.TrySet(((List<string>)item.ChangedProperties!)[i], value)) return null;
        }
        _writes[main].Value = null;
        return _merger.MergeInto(added);
    }

    /// <summary>The winning write of a field.</summary>
    private struct Write
    {
        /// <summary>The field's name, or null if there is no write to read.</summary>
        public string? Field;

        /// <summary>The JSON of the written value. It is empty for a removal, and stays null for other operations.</summary>
        public byte[]? Value;

        public int Entry;
        public bool HasRivals;
    }

    private const int DigitBits = 8, Digits = 1 << DigitBits;
}
