using Hhs.Model.Types;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Reads map items as JSON text by copying their parts from the stored payloads, without parsing them.</summary>
/// <remarks>
/// The payloads are read once each and in the order of the log, because a store compresses neighbouring payloads together.
/// Unusual items are left out, such as those with counters or nested objects. <see cref="ItemFields"/> reads every item, and gives the same text.
/// </remarks>
internal sealed class ItemTextReader(ReplicatedRecord record, RecordView view)
{
    private readonly List<Item> _items = [];
    private readonly List<Write> _writes = [];
    private readonly ItemTextMerger _merger = new();
    private int _nextWrite;
    private bool _isSorted;

    /// <summary>Adds an item to read. <paramref name="changed"/> are the properties that may have fields of their own.</summary>
    public void Add(string key, IReadOnlyCollection<string> changed)
    {
        if (changed.Count > ChangedPropertiesMax || FindWinner(key, "") is not { } main) return;
        var properties = new List<Write>(changed.Count);
        foreach (string name in changed)
        {
            if (!ItemTextMerger.CanSet(name)) return;
            if (FindWinner(key, name) is not { } write) continue;
            if (record.HasAmounts(write.Field)) return;
            properties.Add(write);
        }
        properties.Sort(InFieldOrder);
        _items.Add(new(key, main, properties, HasChanges: changed.Count > 0));
        _writes.Add(main);
        _writes.AddRange(properties);
    }

    /// <summary>Reads the needed payloads below an entry number. No item may be added afterwards.</summary>
    public void ReadPayloadsBefore(int end)
    {
        if (!_isSorted) _writes.Sort(static (a, b) => a.Entry != b.Entry ? a.Entry - b.Entry : InFieldOrder(a, b));
        _isSorted = true;
        while (_nextWrite < _writes.Count && _writes[_nextWrite].Entry < end) ReadPayload(_writes[_nextWrite].Entry);
    }

    /// <summary>Reads the added items, and passes the key and the text of each to <paramref name="found"/>. A removed item has an empty text.</summary>
    public void Read(Action<string, byte[]> found)
    {
        ReadPayloadsBefore(int.MaxValue);
        foreach (var item in _items) if (TextOf(item) is { } text) found(item.Key, text);
    }

    private Write? FindWinner(string key, string property)
    {
        string field = StoredItem.Field(key, property);
        var latest = view.LatestWrites(field);
        return latest.Count == 0 ? null : new(latest[ConflictWinner.Index], field, property, HasRivals: latest.Count > 1);
    }

    private void ReadPayload(int entry)
    {
        var text = record.Scope.ScanTextOf(entry).Span;
        bool isRemoval = text.StartsWith("""{"action":"remove","""u8);
        var payload = new PayloadFields(text);
        for (; _nextWrite < _writes.Count && _writes[_nextWrite].Entry == entry; _nextWrite++)
        {
            var write = _writes[_nextWrite];
            if (isRemoval) write.Value = [];
            else if (payload.TryFindValue(write.Field, out var value)) write.Value = value.ToArray();
        }
    }

    private byte[]? TextOf(Item item)
    {
        if (item.Main.Value is not { } added) return null;
        // A removal loses against a concurrent write, even if its hash is higher.
        if (added.Length == 0) return item.Main.HasRivals ? null : added;
        bool isPlainValue = added[0] is not ((byte)'{' or (byte)'t');
        if (isPlainValue || (!item.HasChanges && !item.Main.HasRivals)) return added;
        _merger.Clear();
        foreach (var property in item.Properties)
        {
            if (property.Value is not { Length: > 0 } value) return null;
            _merger.Set(property.Property, value);
        }
        return _merger.MergeInto(added);
    }

    private static int InFieldOrder(Write a, Write b) => string.CompareOrdinal(a.Field, b.Field);

    private sealed record Item(string Key, Write Main, List<Write> Properties, bool HasChanges);

    /// <summary>The winning write of a field.</summary>
    private sealed record Write(int Entry, string Field, string Property, bool HasRivals)
    {
        /// <summary>The JSON of the written value. It is empty for a removal, and stays null for other operations.</summary>
        public byte[]? Value { get; set; }
    }

    // The merger compares each changed property with all other properties.
    private const int ChangedPropertiesMax = 64;
}
