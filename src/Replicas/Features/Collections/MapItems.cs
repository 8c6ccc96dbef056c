using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>
/// A cache of the items of a map at one version. Each item is read from the record on first use, and is cached as JSON text until it changes.
/// </summary>
/// <remarks>
/// The cache lives as long as the record is in memory. It is not thread-safe, and only the code that currently owns the record uses it.
/// Queries read the latest version that is on disk, so the cache normally only advances to newer versions.
/// Writes must also see entries that are not on disk yet, so they read single fields from the record instead.
/// Otherwise alternating writes and queries would switch the cache back and forth between two versions.
/// Each <see cref="MapTable"/> has a further cache with only its items, so that its reads and indexes do not grow with the other tables.
/// </remarks>
internal sealed class MapItems
{
    private static readonly ConditionalWeakTable<ReplicatedRecord, MapItems> Caches = [];

    private readonly ReplicatedRecord _record;
    private readonly MapTable? _table;
    private Dictionary<string, MapItems>? _tableCaches;
    // The JSON text for every key that ever existed, in order of arrival. Null means not read yet, and an empty text means no item.
    private readonly Dictionary<string, byte[]?> _texts = new(StringComparer.Ordinal);
    // For each item key, the names of the properties that were changed after the item was added. Each such property is stored in a separate record field.
    private readonly Dictionary<string, ICollection<string>> _changedProperties = new(StringComparer.Ordinal);
    // Interns the property names, so that all items share one string for each name.
    private readonly HashSet<string> _internedNames = new(StringComparer.Ordinal);
    private readonly HashSet<string> _spelledTwice = new(StringComparer.Ordinal);
    private DagVersion _at = DagVersion.Empty;
    private RecordView _view;
    private int _unreadCount;   // The number of null texts.

    private MapItems(ReplicatedRecord record, MapTable? table = null)
    {
        (_record, _table, _view) = (record, table, record.View(DagVersion.Empty));
        Indexes = new(this, _texts);
    }

    /// <summary>The indexes that answer queries over the cached items.</summary>
    public MapIndexes Indexes { get; }

    /// <summary>
    /// Updates the record's item cache to show the given version, and returns the cache. The result is valid until the next call with another version.
    /// </summary>
    public static MapItems At(ReplicatedRecord record, DagVersion at, MapTable? table = null)
    {
        var items = Latest(record, table);
        items.MoveTo(at);
        return items;
    }

    /// <summary>Returns the cache of the record, or of one of its tables, at the version that was last requested.</summary>
    public static MapItems Latest(ReplicatedRecord record, MapTable? table = null)
    {
        var whole = Caches.GetValue(record, static r => new(r));
        if (table is null) return whole;
        whole._tableCaches ??= new(StringComparer.Ordinal);
        if (!whole._tableCaches.TryGetValue(table.Name, out var items)) whole._tableCaches.Add(table.Name, items = new(record, table));
        return items;
    }

    /// <summary>All existing items, in order of arrival.</summary>
    public IEnumerable<StoredItem> All
    {
        get
        {
            ReadAll();
            return _texts.Where(item => item.Value!.Length > 0).Select(item => new StoredItem(item.Key, item.Value!));
        }
    }

    /// <summary>Returns the number of existing items.</summary>
    public int CountItems()
    {
        ReadAll();
        int count = 0;
        foreach (byte[]? text in _texts.Values) if (text!.Length > 0) count++;
        return count;
    }

    /// <summary>Returns the item with a key, or null if there is none.</summary>
    public StoredItem? Get(string key)
    {
        if (!_texts.TryGetValue(key, out byte[]? text))
        {
            // A partial copy holds only some of the items. If the key is outside that selection, throw instead of reporting that the item does not exist.
            _record.Scope.PartialData?.Require(_record.FieldTag(StoredItem.Field(key, "")));
            return null;
        }
        text ??= Cache(key, Read(key));
        return text.Length == 0 ? null : new(key, text);
    }

    /// <summary>
    /// Returns an item as it was at an earlier version, or null.
    /// It reads only that item's fields, because switching the whole cache to the earlier version would process every change since then.
    /// </summary>
    public StoredItem? GetEarlier(string key, DagVersion earlier) => ReadAt(_record, earlier, key, ChangedPropertiesOf(key));

    /// <summary>Reads an item at any version without the cache, given the properties that may have fields of their own.</summary>
    /// <remarks><paramref name="candidatesOf"/> can supply the fields' values at that version, if the caller has a faster way to them.</remarks>
    public static StoredItem? ReadAt(
        ReplicatedRecord record, DagVersion at, string key, IReadOnlyCollection<string> changed,
        Func<string, IReadOnlyList<ConflictCandidate>>? candidatesOf = null)
    {
        var items = new MapItems(record) { _at = at, _view = record.View(at) };
        if (changed.Count > 0) items._changedProperties.Add(key, [.. changed]);
        return items.Read(key, candidatesOf) is [_, ..] text ? new(key, text) : null;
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
    public byte[] TextOf(string key) => _texts[key] ?? Cache(key, Read(key));

    /// <summary>Reads all unread items into the cache. That is much faster than reading them one by one.</summary>
    public void ReadAll()
    {
        if (_unreadCount == 0) return;
        // If most items are unread, enumerate all record fields that were written only once.
        // That is cheaper than looking up the writes of each item separately.
        // The enumeration covers all tables, so it does not pay for a few items of one table.
        bool readsMost = _unreadCount > _texts.Count / 2 && !_view.IsPartialCopy && (_table is null || _unreadCount > FewTableItems);
        var reader = new ItemTextReader(_record, _view);
        foreach (string key in readsMost ? UnreadKeysWrittenAgain() : UnreadKeys()) reader.Add(key, ChangedPropertiesOf(key));
        if (readsMost) ReadWrittenOnce(reader);
        reader.Read((key, text) => Cache(key, text));
        if (_unreadCount > 0) UnreadKeys().ForEach(key => TextOf(key));
    }

    private List<string> UnreadKeys()
    {
        List<string> keys = [];
        foreach (var (key, text) in _texts) if (text is null) keys.Add(key);
        return keys;
    }

    private IEnumerable<string> UnreadKeysWrittenAgain()
    {
        var replaced = _view.WrittenRepeatedly.Where(field => field.EndsWith('/')).Select(field => field[..^1]);
        return _changedProperties.Keys.Union(replaced).Where(key => _texts.TryGetValue(key, out byte[]? text) && text is null);
    }

    // The reader takes its own payloads in between, so that the whole log is read in one pass.
    private void ReadWrittenOnce(ItemTextReader reader)
    {
        int payloadEntry = -1;
        var payload = default(PayloadFields);
        foreach (var (field, entry) in _view.WrittenOnce)
        {
            if (field is not [.. var key, '/'] || _changedProperties.ContainsKey(key)) continue;
            ref byte[]? text = ref CollectionsMarshal.GetValueRefOrNullRef(_texts, key);
            if (Unsafe.IsNullRef(ref text) || text is not null) continue;
            if (entry != payloadEntry)
            {
                reader.ReadPayloadsBefore(entry);
                payload = new(_record.Scope.ScanTextOf(entry).Span);
                payloadEntry = entry;
            }
            if (!payload.TryFindValue(field, out var value)) continue;
            text = value.ToArray();
            _unreadCount--;
        }
    }

    // Stores the text of an item that was unread.
    private byte[] Cache(string key, byte[] text)
    {
        _unreadCount--;
        return _texts[key] = text;
    }

    private void MarkUnread(string key)
    {
        ref byte[]? text = ref CollectionsMarshal.GetValueRefOrAddDefault(_texts, key, out bool exists);
        if (!exists || text is not null) _unreadCount++;
        text = null;
    }

    private void MoveTo(DagVersion at)
    {
        if (at.Tips.SequenceEqual(_at.Tips)) return;
        Indexes.BeginMove(_at);
        // When the cache is first filled, the loop sees each field only once, so it can skip the check for duplicates.
        bool isFirst = _texts.Count == 0;
        foreach (string field in _at.Tips.Length == 0 ? _record.AllFieldNames : _record.FieldsBetween(_at, at))
        {
            if (_table?.Contains(field) == false) continue;   // A field's name begins with its item's key.
            var (key, property) = StoredItem.Of(field);
            if (key is null || _record.IsAmountField(field)) continue;
            Indexes.Outdate(key);
            MarkUnread(key);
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

    // Returns the JSON text of an item that has not changed since it was added, taken directly from the payload that added it.
    // Returns null for any other item.
    private byte[]? ReadUnchanged(string key)
    {
        string field = StoredItem.Field(key, "");
        if (_changedProperties.ContainsKey(key) || _view.LatestWrites(field) is not [var entry]) return null;
        return new PayloadFields(_record.Scope.TextOf(entry).Span).TryFind(field, out var map) ? map.ToArray() : null;
    }

    private byte[] Read(string key, Func<string, IReadOnlyList<ConflictCandidate>>? candidatesOf = null)
    {
        if (ReadUnchanged(key) is { } unchanged) return unchanged;
        if (new ItemFields(candidatesOf ?? _view.SummedCandidates, key, ChangedPropertiesOf(key)).Read() is not { } item) return [];
        if (item.Itself is not Literal.Boolean { Value: true }) return item.ToText();   // A plain value hides properties that were left behind.
        // An item can have one property in two spellings, such as "name" and "Name".
        // The deserializer ignores case, and keeps the value that comes last in the JSON.
        // So the spelling that was written most recently must come last.
        var spellings = ChangedPropertiesOf(key).Where(name => item.Properties.Has(name) && _view.LatestWrites(StoredItem.Field(key, name)).Count > 0)
            .ToLookup(name => name, StringComparer.OrdinalIgnoreCase);
        if (item.Properties.Entries.ToArray().Count(property => spellings.Contains(property.Key)) == spellings.Count) return item.ToText();
        _spelledTwice.Add(key);
        var writes = new ItemSpellings(_record, _view, key);
        return item.ToText([.. spellings.Select(same => same.Order(StringComparer.Ordinal).Aggregate((a, b) => writes.IsLater(a, b) ? a : b))]);
    }

    private const int ListCountMax = 512;
    private const int FewTableItems = 256;
}
