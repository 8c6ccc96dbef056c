using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>The items of a record that is a map, each read when it is first asked for, and kept as text until it changes.</summary>
/// <remarks>
/// Lives as long as the record is awake, and is used by whoever has the record, one at a time. Questions are about what is durable, so it only moves
/// forward; what is written looks at single fields of the frontier instead, or each write and question in turn would move it there and back.
/// </remarks>
internal sealed partial class MapItems
{
    private static readonly ConditionalWeakTable<ReplicatedRecord, MapItems> Kept = [];

    private readonly ReplicatedRecord _record;
    // By all keys there ever were, in the order of their arrival. Null: not read yet. Empty: not there.
    private readonly Dictionary<string, byte[]?> _items = new(StringComparer.Ordinal);
    // Properties that have fields, by the keys of their items.
    private readonly Dictionary<string, ICollection<string>> _changed = new(StringComparer.Ordinal);
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);   // of those properties: items share one text for each
    private readonly HashSet<string> _spelledTwice = new(StringComparer.Ordinal);
    private DagVersion _at = DagVersion.Empty;
    private RecordView _view;

    private MapItems(ReplicatedRecord record) => (_record, _view) = (record, record.View(DagVersion.Empty));

    /// <summary>The items at a version. Use them before you ask for another one.</summary>
    public static MapItems At(ReplicatedRecord record, DagVersion at)
    {
        var items = Latest(record);
        items.MoveTo(at);
        return items;
    }

    /// <summary>The items at the version that was last asked for.</summary>
    public static MapItems Latest(ReplicatedRecord record) => Kept.GetValue(record, static r => new(r));

    /// <summary>All items.</summary>
    public IEnumerable<StoredItem> All
    {
        get
        {
            ReadAll();
            return _items.Where(item => item.Value!.Length > 0).Select(item => new StoredItem(item.Key, item.Value!));
        }
    }

    /// <summary>An item; null where there is none.</summary>
    public StoredItem? Get(string key)
    {
        ref byte[]? text = ref CollectionsMarshal.GetValueRefOrNullRef(_items, key);
        if (Unsafe.IsNullRef(ref text))
        {
            _record.Scope.Held?.Require(_record.FieldTag(StoredItem.Field(key, "")));   // of a part nobody is told that the rest is not there
            return null;
        }
        text ??= Read(key);
        return text.Length == 0 ? null : new(key, text);
    }

    /// <summary>An item at an earlier version, read field by field: to move there would cost all that came since.</summary>
    public StoredItem? GetEarlier(string key, DagVersion earlier)
    {
        var then = new MapItems(_record) { _at = earlier, _view = _record.View(earlier) };
        if (_changed.TryGetValue(key, out var properties)) then._changed.Add(key, properties);
        return then.Read(key) is [_, ..] text ? new(key, text) : null;
    }

    /// <summary>The properties of an item, there or not, that were ever changed.</summary>
    public IReadOnlyCollection<string> ChangedOf(string key) => _changed.TryGetValue(key, out var properties) ? (IReadOnlyCollection<string>)properties : [];

    /// <summary>Whether an item that was read has a property in two spellings, of which one was written later.</summary>
    public bool IsSpelledTwice(string key) => _spelledTwice.Contains(key);

    /// <summary>The keys of the items that fields are of.</summary>
    public static IReadOnlyList<string> KeysOf(IReadOnlyList<string> fields) =>
        [.. fields.Select(field => StoredItem.Of(field).Key).OfType<string>().Distinct()];

    private void MoveTo(DagVersion at)
    {
        if (at.Tips.SequenceEqual(_at.Tips)) return;
        BeginMove();
        bool isFirst = _items.Count == 0;   // then each field comes once
        foreach (string field in _at.Tips.Length == 0 ? _record.FieldsEver : _record.FieldsBetween(_at, at))
        {
            var (key, property) = StoredItem.Of(field);
            if (key is null || _record.IsAmount(field)) continue;
            Outdate(key);
            if (property.Length == 0) continue;
            if (!_changed.TryGetValue(key, out var properties)) _changed.Add(key, properties = new List<string>());
            if (!isFirst && properties.Contains(property)) continue;
            // A list takes a quarter of the memory of a set.
            if (properties is List<string> { Count: ListedMax }) _changed[key] = properties = properties.ToHashSet(StringComparer.Ordinal);
            if (!_names.TryGetValue(property, out string? name)) _names.Add(name = property);
            properties.Add(name);
        }
        (_at, _view) = (at, _record.View(at));
    }

    // In the order of their arrival each payload is looked through once.
    private void ReadAll()
    {
        int of = -1;
        var payload = default(PayloadFields);
        // Where most are unread, one walk through the index costs less than a look into the history for each.
        foreach (var (field, entry) in _items.Values.Count(text => text is null) > _items.Count / 2 ? _view.WrittenOnce : [])
        {
            if (field is not [.. var key, '/'] || _changed.ContainsKey(key)) continue;
            ref byte[]? text = ref CollectionsMarshal.GetValueRefOrNullRef(_items, key);
            if (!Unsafe.IsNullRef(ref text)) text ??= TextIn(entry, field, ref of, ref payload);
        }
        of = -1;
        foreach (var (key, text) in _items)
            if (text is null) CollectionsMarshal.GetValueRefOrNullRef(_items, key) = ReadUnchanged(key, ref of, ref payload) ?? Read(key);
    }

    // One that is as it was added is a part of a payload; null for another.
    private byte[]? ReadUnchanged(string key, ref int of, ref PayloadFields payload) =>
        !_changed.ContainsKey(key) && StoredItem.Field(key, "") is var field && _view.Entries(field) is [var entry]
            ? TextIn(entry, field, ref of, ref payload) : null;

    private byte[]? TextIn(int entry, string field, ref int of, ref PayloadFields payload)
    {
        if (entry != of) payload = new(_record.Scope.TextOf(entry).Span);
        of = entry;
        return payload.TryFind(field, out var map) ? map.ToArray() : null;
    }

    private byte[] Read(string key)
    {
        int of = -1;
        var payload = default(PayloadFields);
        if (ReadUnchanged(key, ref of, ref payload) is { } unchanged) return unchanged;
        if (new ItemFields(_view.Summed, key, ChangedOf(key)).Read() is not { } item) return [];
        // Names that differ in case alone are one property to a type, and the last one in the text is what it reads.
        var spellings = ChangedOf(key).Where(name => item.Properties.Has(name) && _view.Entries(StoredItem.Field(key, name)).Count > 0)
            .ToLookup(name => name, StringComparer.OrdinalIgnoreCase);
        if (item.Properties.Entries.ToArray().Count(property => spellings.Contains(property.Key)) == spellings.Count) return item.ToText();
        _spelledTwice.Add(key);
        var writes = new ItemSpellings(_record, _view, key);
        return item.ToText([.. spellings.Select(same => same.Order(StringComparer.Ordinal).Aggregate((a, b) => writes.IsLater(a, b) ? a : b))]);
    }

    private const int ListedMax = 512;
}
