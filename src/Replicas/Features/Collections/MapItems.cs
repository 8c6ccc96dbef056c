using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>A cache of the items of a map. Each item is read from the record on first use, and is cached as JSON text until it changes.</summary>
/// <remarks>
/// The cache lives as long as the record is in memory. It is not thread-safe, and only the record's current owner uses it.
/// Queries read the durable version, so the cache normally only moves forward. Writes read single fields at the latest heads instead,
/// because alternating writes and queries would otherwise move the cache back and forth.
/// </remarks>
internal sealed class MapItems
{
    private static readonly ConditionalWeakTable<ReplicatedRecord, MapItems> Caches = [];

    private readonly ReplicatedRecord _record;
    // The JSON text for every key that ever existed, in order of arrival. Null means not read yet, and an empty text means no item.
    private readonly Dictionary<string, byte[]?> _texts = new(StringComparer.Ordinal);
    // The properties that have fields of their own, by item key.
    private readonly Dictionary<string, ICollection<string>> _changedProperties = new(StringComparer.Ordinal);
    // Interns the property names, so that all items share one string for each name.
    private readonly HashSet<string> _internedNames = new(StringComparer.Ordinal);
    private readonly HashSet<string> _spelledTwice = new(StringComparer.Ordinal);
    private DagVersion _at = DagVersion.Empty;
    private RecordView _view;

    private MapItems(ReplicatedRecord record)
    {
        (_record, _view) = (record, record.View(DagVersion.Empty));
        Indexes = new(this, _texts);
    }

    /// <summary>The indexes that answer queries over the cached items.</summary>
    public MapIndexes Indexes { get; }

    /// <summary>Moves the record's cache to a version and returns it. The result is valid until the next call with another version.</summary>
    public static MapItems At(ReplicatedRecord record, DagVersion at)
    {
        var items = Latest(record);
        items.MoveTo(at);
        return items;
    }

    /// <summary>Returns the record's cache at the version that was last requested.</summary>
    public static MapItems Latest(ReplicatedRecord record) => Caches.GetValue(record, static r => new(r));

    /// <summary>All existing items, in order of arrival.</summary>
    public IEnumerable<StoredItem> All
    {
        get
        {
            ReadAll();
            return _texts.Where(item => item.Value!.Length > 0).Select(item => new StoredItem(item.Key, item.Value!));
        }
    }

    /// <summary>Returns the item with a key, or null if there is none.</summary>
    public StoredItem? Get(string key)
    {
        ref byte[]? text = ref CollectionsMarshal.GetValueRefOrNullRef(_texts, key);
        if (Unsafe.IsNullRef(ref text))
        {
            // A partial copy refuses a key outside its selection, instead of reporting that the item does not exist.
            _record.Scope.PartialData?.Require(_record.FieldTag(StoredItem.Field(key, "")));
            return null;
        }
        text ??= Read(key);
        return text.Length == 0 ? null : new(key, text);
    }

    /// <summary>Reads an item at an earlier version field by field, because moving the cache there would process every change since that version.</summary>
    public StoredItem? GetEarlier(string key, DagVersion earlier)
    {
        var earlierItems = new MapItems(_record) { _at = earlier, _view = _record.View(earlier) };
        if (_changedProperties.TryGetValue(key, out var properties)) earlierItems._changedProperties.Add(key, properties);
        return earlierItems.Read(key) is [_, ..] text ? new(key, text) : null;
    }

    /// <summary>Returns the properties of an item that were ever changed, even if the item has been removed.</summary>
    public IReadOnlyCollection<string> ChangedPropertiesOf(string key) =>
        _changedProperties.TryGetValue(key, out var properties) ? (IReadOnlyCollection<string>)properties : [];

    /// <summary>Returns true if an item that has been read has a property in two spellings that differ only in case.</summary>
    public bool IsSpelledTwice(string key) => _spelledTwice.Contains(key);

    /// <summary>Returns the distinct keys of the items to which some record fields belong.</summary>
    public static IReadOnlyList<string> KeysOf(IReadOnlyList<string> fields) =>
        [.. fields.Select(field => StoredItem.Of(field).Key).OfType<string>().Distinct()];

    /// <summary>Returns the JSON text for a key that the cache knows. The text is empty if the item does not exist.</summary>
    public byte[] TextOf(string key) => _texts[key] ??= Read(key);

    /// <summary>Reads all unread items into the cache. It goes in order of arrival, so that each payload is scanned only once.</summary>
    public void ReadAll()
    {
        int payloadEntry = -1;
        var payload = default(PayloadFields);
        // If most items are unread, one pass over the index is cheaper than a history lookup for each item.
        foreach (var (field, entry) in _texts.Values.Count(text => text is null) > _texts.Count / 2 ? _view.WrittenOnce : [])
        {
            if (field is not [.. var key, '/'] || _changedProperties.ContainsKey(key)) continue;
            ref byte[]? text = ref CollectionsMarshal.GetValueRefOrNullRef(_texts, key);
            if (!Unsafe.IsNullRef(ref text)) text ??= FindInPayload(entry, field, ref payloadEntry, ref payload);
        }
        payloadEntry = -1;
        foreach (var (key, text) in _texts)
            if (text is null) CollectionsMarshal.GetValueRefOrNullRef(_texts, key) = ReadUnchanged(key, ref payloadEntry, ref payload) ?? Read(key);
    }

    private void MoveTo(DagVersion at)
    {
        if (at.Tips.SequenceEqual(_at.Tips)) return;
        Indexes.BeginMove(_at);
        bool isFirst = _texts.Count == 0;   // In the first move each field occurs only once.
        foreach (string field in _at.Tips.Length == 0 ? _record.AllFieldNames : _record.FieldsBetween(_at, at))
        {
            var (key, property) = StoredItem.Of(field);
            if (key is null || _record.IsAmountField(field)) continue;
            Indexes.Outdate(key);
            _texts[key] = null;   // The item is read again when it is next requested.
            if (property.Length == 0) continue;
            if (!_changedProperties.TryGetValue(key, out var properties)) _changedProperties.Add(key, properties = new List<string>());
            if (!isFirst && properties.Contains(property)) continue;
            // A list needs a quarter of the memory of a set, so only a long list becomes a set.
            if (properties is List<string> { Count: ListCountMax }) _changedProperties[key] = properties = properties.ToHashSet(StringComparer.Ordinal);
            if (!_internedNames.TryGetValue(property, out string? name)) _internedNames.Add(name = property);
            properties.Add(name);
        }
        (_at, _view) = (at, _record.View(at));
    }

    // Returns the text of an unchanged item directly from the payload that added it. Returns null for any other item.
    private byte[]? ReadUnchanged(string key, ref int payloadEntry, ref PayloadFields payload) =>
        !_changedProperties.ContainsKey(key) && StoredItem.Field(key, "") is var field && _view.LatestWrites(field) is [var entry]
            ? FindInPayload(entry, field, ref payloadEntry, ref payload) : null;

    private byte[]? FindInPayload(int entry, string field, ref int payloadEntry, ref PayloadFields payload)
    {
        if (entry != payloadEntry) payload = new(_record.Scope.TextOf(entry).Span);
        payloadEntry = entry;
        return payload.TryFind(field, out var map) ? map.ToArray() : null;
    }

    private byte[] Read(string key)
    {
        int payloadEntry = -1;
        var payload = default(PayloadFields);
        if (ReadUnchanged(key, ref payloadEntry, ref payload) is { } unchanged) return unchanged;
        if (new ItemFields(_view.SummedCandidates, key, ChangedPropertiesOf(key)).Read() is not { } item) return [];
        // A type treats names that differ only in case as one property, and reads the last one in the text. So the latest write must come last.
        var spellings = ChangedPropertiesOf(key).Where(name => item.Properties.Has(name) && _view.LatestWrites(StoredItem.Field(key, name)).Count > 0)
            .ToLookup(name => name, StringComparer.OrdinalIgnoreCase);
        if (item.Properties.Entries.ToArray().Count(property => spellings.Contains(property.Key)) == spellings.Count) return item.ToText();
        _spelledTwice.Add(key);
        var writes = new ItemSpellings(_record, _view, key);
        return item.ToText([.. spellings.Select(same => same.Order(StringComparer.Ordinal).Aggregate((a, b) => writes.IsLater(a, b) ? a : b))]);
    }

    private const int ListCountMax = 512;
}
