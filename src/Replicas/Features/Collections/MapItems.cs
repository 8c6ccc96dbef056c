using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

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
internal sealed class MapItems : IItemTexts
{
    private static readonly ConditionalWeakTable<ReplicatedRecord, MapItems> Caches = [];

    private readonly ReplicatedRecord _record;
    private readonly MapTable? _table;
    private Dictionary<string, MapItems>? _tableCaches;
    private readonly Dictionary<string, CachedItem> _items = new(StringComparer.Ordinal);   // Every key that ever existed, in order of arrival.
    // Interns the property names, so that all items share one string for each name.
    private readonly TextTags _names = new();
    private readonly HashSet<string> _spelledTwice = new(StringComparer.Ordinal);
    private DagVersion _at = DagVersion.Empty;
    private RecordView _view;
    private int _unreadCount;   // The number of null texts.
    private int _entriesAtLastMove;   // The length of the log when the cache last changed its version.
    private int _lastStepItems;

    private MapItems(ReplicatedRecord record, MapTable? table = null)
    {
        (_record, _table, _view) = (record, table, record.View(DagVersion.Empty));
        Indexes = new(this);
    }

    /// <summary>The indexes that answer queries over the cached items.</summary>
    public MapIndexes Indexes { get; }

    /// <summary>
    /// Updates the record's item cache to show the given version, and returns the cache. The result is valid until the next call with another version.
    /// </summary>
    public static MapItems At(ReplicatedRecord record, DagVersion at, MapTable? table = null)
    {
        table?.WarnIfUnknown(record);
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
            return _items.Values.Where(item => item.Text!.Length > 0).Select(item => new StoredItem(item.Key, item.Text!));
        }
    }

    /// <summary>Returns the number of existing items.</summary>
    public int CountItems()
    {
        ReadAll();
        int count = 0;
        foreach (var item in _items.Values) if (item.Text!.Length > 0) count++;
        return count;
    }

    /// <summary>Returns the item with a key, or null if there is none.</summary>
    public StoredItem? Get(string key)
    {
        if (!_items.TryGetValue(key, out var item))
        {
            // A partial copy holds only some of the items. If the key is outside that selection, throw instead of reporting that the item does not exist.
            _record.Scope.PartialData?.Require(_record.FieldTag(StoredItem.Field(key, "")));
            return null;
        }
        byte[] text = TextOf(item);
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
        if (changed.Count > 0) items._items.Add(key, new(key) { ChangedProperties = [.. changed] });
        return items.Read(key, candidatesOf) is [_, ..] text ? new(key, text) : null;
    }

    /// <summary>Returns the properties of an item that were ever changed, even if the item has been removed.</summary>
    public IReadOnlyCollection<string> ChangedPropertiesOf(string key) =>
        _items.TryGetValue(key, out var item) && item.ChangedProperties is { } properties ? (IReadOnlyCollection<string>)properties : [];

    /// <summary>Returns true if an item that has been read has a property in two spellings that differ only in case.</summary>
    public bool IsSpelledTwice(string key) => _spelledTwice.Contains(key);

    /// <summary>Returns the distinct keys of the items to which some record fields belong.</summary>
    public static IReadOnlyList<string> KeysOf(IReadOnlyList<string> fields) =>
        [.. fields.Select(field => StoredItem.Of(field).Key).OfType<string>().Distinct()];

    /// <summary>Returns true for the made-up key of a withdrawal, which an app must not see. Source: docs/protocol/checks.md#withdrawals.</summary>
    public static bool IsWithdrawal(ReplicatedRecord record, string key) => key.StartsWith(WithdrawalPrefix, StringComparison.Ordinal)
        && record.View(record.Scope.Log.FrontierVersion).LastValue(StoredItem.Field(key, "")) is null;

    /// <summary>The beginning of a withdrawal's key.</summary>
    public const string WithdrawalPrefix = "~hhs-withdrawn-";

    /// <inheritdoc/>
    public byte[] TextOf(string key) => TextOf(_items[key]);

    /// <summary>Reads all unread items into the cache. That is much faster than reading them one by one.</summary>
    public void ReadAll() => ReadSome(_unreadCount);

    int IItemTexts.KeyCount => _items.Count;

    Queue<(string Key, byte[] Text)> IItemTexts.AllTexts()
    {
        ReadAll();
        Queue<(string, byte[])> texts = new(_items.Count);
        foreach (var item in _items.Values) if (item.Text!.Length > 0) texts.Enqueue((item.Key, item.Text));
        return texts;
    }

    /// <summary>
    /// Does the next step of reading all items at a version, so that a UI thread can pause in between.
    /// Returns false if the rest is too little for a step of its own.
    /// </summary>
    public static bool ReadStep(ReplicatedRecord record, DagVersion at, MapTable? table)
    {
        if (record.Scope.Log.IndexMoreTags(StepEntries)) return true;
        var items = Latest(record, table);
        bool isLongMove = record.Scope.Log.Count - items._entriesAtLastMove > StepEntries && !at.Tips.SequenceEqual(items._at.Tips);
        items.MoveTo(at);
        if (isLongMove) return true;
        if (items._unreadCount <= StepItems) return false;
        // The first items have their writes in many blocks of the store, which must be unpacked. So the first steps are short.
        items._lastStepItems = Math.Clamp(2 * items._lastStepItems, FirstStepItems, StepItems);
        items.ReadSome(items._lastStepItems);
        return true;
    }

    /// <summary>Returns the items that have a write at the cache's version, also the removed ones, in order of arrival.</summary>
    public List<StoredItem> ReadWritten()
    {
        ReadAll();
        var written = new List<StoredItem>(_items.Count);
        foreach (var item in _items.Values)
        {
            if (item.Text!.Length > 0) written.Add(new(item.Key, item.Text));
            else if (HasWrites(item.Key)) written.Add(new(item.Key, null, Literal.Map.Empty));
        }
        return written;

        bool HasWrites(string key) => ChangedPropertiesOf(key).Prepend("").Any(property => _view.LatestWrites(StoredItem.Field(key, property)).Count > 0);
    }

    private void ReadSome(int count)
    {
        if (count == 0) return;
        var unread = new CachedItem[count];
        int found = 0;
        foreach (var item in _items.Values)
        {
            if (item.Text is null) unread[found++] = item;
            if (found == count) break;
        }
        try
        {
            new ItemTextReader(_record, _view, unread).Read();
        }
        finally
        {
            foreach (var item in unread) if (item.Text is not null) _unreadCount--;
        }
        foreach (var item in unread) TextOf(item);
    }

    private byte[] TextOf(CachedItem item)
    {
        if (item.Text is { } text) return text;
        item.Text = Read(item.Key);
        _unreadCount--;
        return item.Text;
    }

    private void MoveTo(DagVersion at)
    {
        if (at.Tips.SequenceEqual(_at.Tips)) return;
        Indexes.BeginMove(_at);
        var tags = _record.Scope.Log.Index;
        // If most of the log is new, reading all items again is faster than finding the changed ones.
        int added = tags.EntryCount - _entriesAtLastMove;
        if (_at.Tips.Length == 0 || added > Math.Max(_entriesAtLastMove, StepEntries)) MarkUnread(tags.NumbersUnder(_record.FieldTag("").Key));
        else MarkUnread(_record.FieldsBetween(_at, at).Select(field => tags.NumberOf(_record.FieldTag(field))).ToArray());
        (_at, _view, _entriesAtLastMove) = (at, _record.View(at), tags.EntryCount);
    }

    // Marks the items of some distinct fields as unread. The fields are given by the numbers of their tags.
    private void MarkUnread(ReadOnlySpan<int> fields)
    {
        var tags = _record.Scope.Log.Index;
        // When the cache is first filled, no field is known yet, so the loop can skip the check for duplicates.
        bool isFirst = _items.Count == 0;
        CachedItem? item = null;
        foreach (int number in fields)
        {
            string field = tags.ValueOf(number);
            if (_table?.Contains(field) == false) continue;   // A field's name begins with its item's key.
            int keyLength = ItemLayout.KeyLengthOf(field);
            if (keyLength < 0 || (field[^1] == '+' && _record.IsAmountField(field))) continue;
            // The fields of one write are adjacent.
            if (item?.Key.Length != keyLength || !StartsWith(field, item.Key)) item = MarkUnread(field[..keyLength]);
            if (keyLength == field.Length - 1)
            {
                item.MainField = number;
                continue;
            }
            string property = Intern(field.AsSpan(keyLength + 1));
            if (isFirst || item.ChangedProperties?.Contains(property) != true) item.AddChanged(property, number);
        }
    }

    private CachedItem MarkUnread(string key)
    {
        var item = CollectionsMarshal.GetValueRefOrAddDefault(_items, key, out _) ??= new(key);
        if (Indexes.Count > 0) Indexes.Outdate(key, item.Text);
        if (item.Text is not null) _unreadCount++;
        item.Text = null;
        return item;
    }

    private string Intern(ReadOnlySpan<char> name) => _names[_names.Add(key: 0, name, whole: null)];

    // Most keys differ early, and in a browser this loop is much faster than a call of the library.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool StartsWith(string field, string key)
    {
        for (int i = 0; i < key.Length; i++) if (field[i] != key[i]) return false;
        return true;
    }

    // Returns the JSON text of an item that has not changed since it was added, taken directly from the payload that added it.
    // Returns null for any other item.
    private byte[]? ReadUnchanged(string key)
    {
        string field = StoredItem.Field(key, "");
        if (ChangedPropertiesOf(key).Count > 0 || _view.LatestWrites(field) is not [var entry]) return null;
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

    // Each takes a browser's interpreter a few dozen milliseconds.
    private const int StepEntries = 4000, FirstStepItems = 4, StepItems = 1000;
}
