using System.Collections.Immutable;
using Hhs.Model.Types.Members;

namespace Hhs.Model;

/// <summary>The immutable items of one map of a group.</summary>
/// <remarks>
/// Unlike a record, it stores whole items and merges nothing, because a merge could give an item that no rule has seen.
/// The items of the last snapshot are in an <see cref="ItemTable"/>, and a tree holds the changes since then.
/// Source: docs/protocol/groups.md#operations.
/// </remarks>
internal sealed class ItemMap : MemberState
{
    private static readonly ImmutableSortedDictionary<string, GroupItem?> NoChanges =
        ImmutableSortedDictionary.Create<string, GroupItem?>(StringComparer.Ordinal);

    private static readonly ImmutableSortedDictionary<string, ItemMap> NoHiddens = ImmutableSortedDictionary.Create<string, ItemMap>(StringComparer.Ordinal);

    private readonly int _savedVersion;
    private readonly ImmutableSortedDictionary<string, GroupItem?> _changes;   // Null hides a saved item.
    private volatile FieldIndex[] _fieldIndexes = [];   // A cache, with the newest first.
    private volatile LastOrder? _lastOrder;   // A cache.

    public ItemMap(ItemTable saved, int savedVersion, int count, ImmutableSortedDictionary<string, GroupItem?>? changes = null) =>
        (Saved, _savedVersion, Count, _changes) = (saved, savedVersion, count, changes ?? NoChanges);

    public static readonly ItemMap Empty = new(ItemTable.Empty, 0, 0);

    public int Count { get; }

    public ItemTable Saved { get; }

    /// <summary>The <see cref="HiddenMaps"/> that have items, by their kinds.</summary>
    public ImmutableSortedDictionary<string, ItemMap> Hiddens { get; private init; } = NoHiddens;

    /// <summary>Returns the item with a key, or null if there is none. An item has no property whose value is null.</summary>
    public Literal.Map? this[string key] => Find(key)?.Value;

    /// <summary>The items, in ordinal order of their keys.</summary>
    public IEnumerable<KeyValuePair<string, Literal.Map>> Items => ToSorted().Select(item => KeyValuePair.Create(item.Key, item.Value));

    public GroupItem? Find(string key) => _changes.TryGetValue(key, out var item) ? item : Saved.Find(key, _savedVersion);

    /// <summary>Returns the items in ordinal order of their keys, without parsing them.</summary>
    public GroupItem[] ToSorted()
    {
        var saved = Saved.ItemsOf(_savedVersion);
        if (_changes.IsEmpty) return saved;
        var all = new GroupItem[Count];
        int next = 0, count = 0;
        foreach (var (key, item) in _changes)
        {
            while (next < saved.Length && string.CompareOrdinal(saved[next].Key, key) < 0) all[count++] = saved[next++];
            if (next < saved.Length && saved[next].Key == key) next++;
            if (item is not null) all[count++] = item;
        }
        saved.AsSpan(next).CopyTo(all.AsSpan(count));
        return all;
    }

    /// <summary>Returns the items whose texts contain something, in no order. It makes no object for a saved item unless one of them matches.</summary>
    /// <param name="isIn">Returns true if a text has the sought bytes anywhere.</param>
    public IEnumerable<GroupItem> Containing(Func<ReadOnlySpan<byte>, bool> isIn) =>
        (isIn(Saved.Texts) ? ToSorted() : _changes.Values.OfType<GroupItem>()).Where(item => isIn(item.Text));

    /// <summary>Applies an index of the last snapshot to this version. Returns null if the snapshot has no index with that id.</summary>
    public SavedIndex? FindIndex(string id)
    {
        if (Saved.FindIndex(id) is not { } order) return null;
        bool[] isLeft = UnchangedRows();
        int[] sorted = new int[order.Length];
        int count = 0;
        foreach (int row in order)
        {
            if (isLeft[row]) sorted[count++] = row;
            isLeft[row] = false;
        }
        List<GroupItem> unsorted = [.. _changes.Values.OfType<GroupItem>()];
        for (int row = Array.IndexOf(isLeft, true); row >= 0; row = Array.IndexOf(isLeft, true, row + 1)) unsorted.Add(Saved[row]);
        return new(Saved, sorted.AsMemory(0, count), unsorted);
    }

    /// <summary>Compares all items with those of another map, and returns the keys that differ, in ordinal order.</summary>
    public List<string> KeysDifferingFrom(ItemMap other)
    {
        List<string> keys = [];
        var others = other.ToSorted();
        int next = 0;
        foreach (var item in ToSorted())
        {
            while (next < others.Length && string.CompareOrdinal(others[next].Key, item.Key) < 0) keys.Add(others[next++].Key);
            var counterpart = next < others.Length && others[next].Key == item.Key ? others[next++] : null;
            if (!GroupItem.AreEqual(item, counterpart)) keys.Add(item.Key);
        }
        keys.AddRange(others.Skip(next).Select(item => item.Key));
        return keys;
    }

    /// <summary>Returns a map in which the key has the given item, or has no item if that is null.</summary>
    public ItemMap With(string key, Literal.Map? item) => WithItem(key, item is null ? null : new(key, item));

    /// <inheritdoc cref="With"/>
    public ItemMap WithItem(string key, GroupItem? item)
    {
        var changes = item is null && Saved.Find(key, _savedVersion) is null ? _changes.Remove(key) : _changes.SetItem(key, item);
        var old = changes.Count > _changes.Count ? Saved.Find(key, _savedVersion) : Find(key);   // A tree that has grown did not have the key.
        int others = old is null ? Count : Count - 1;
        return new(Saved, _savedVersion, item is null ? others : others + 1, changes)
        {
            _fieldIndexes = IndexesWith(key, item), _lastOrder = _lastOrder?.With(key, item), Hiddens = Hiddens,
        };
    }

    public ItemMap WithHiddens(ImmutableSortedDictionary<string, ItemMap> hiddens) =>
        hiddens == Hiddens ? this : new(Saved, _savedVersion, Count, _changes) { _fieldIndexes = _fieldIndexes, _lastOrder = _lastOrder, Hiddens = hiddens };

    /// <summary>Returns the index of a property. The first call reads all items, and the versions that derive from this one afterwards inherit it.</summary>
    public FieldIndex IndexOn(string field)
    {
        if (Array.Find(_fieldIndexes, index => index.Field == field) is { } known) return known;
        var built = FieldIndex.Build(field, ToSorted());
        if (MayCache) _fieldIndexes = [built, .. _fieldIndexes.Take(FieldIndexesMax - 1)];
        return built;
    }

    /// <summary>Returns the highest order in a property. The first call reads all items, as that of <see cref="IndexOn"/> does.</summary>
    public LastOrder LastOrderIn(string field)
    {
        if (_lastOrder is { } known && known.Field == field) return known;
        var found = LastOrder.Find(field, ToSorted());
        if (MayCache) _lastOrder = found;
        return found;
    }

    /// <summary>Takes over the indexes of a map that has the same items.</summary>
    public void ShareIndexesOf(ItemMap equal) => (_fieldIndexes, _lastOrder) = (equal._fieldIndexes, equal._lastOrder);

    /// <inheritdoc/>
    public override Reject? Check(Literal.Map operation) => WriteFormats.CheckOperation(operation);

    /// <inheritdoc/>
    public override MemberState? Apply(in MemberOperation operation, out Reject why) => Apply(operation.Payload, out why);

    /// <summary>Returns the map after a well-formed operation. Returns null and sets the reason if the operation is not possible.</summary>
    public ItemMap? Apply(Literal.Map operation, out Reject why, int format = 2)
    {
        why = default;
        var (action, key) = (operation.Text("action"), GroupPayloads.KeyOf(operation));
        if (action == HistoryRecorder.EraseAction) return this;
        if (action == "delete") return With(key, null);
        if (action == "put") return With(key, WithoutNulls((Literal.Map)operation["value"]!));
        if (this[key] is not { } item)
        {
            why = new(RejectCode.InvalidOperation, $"there is no item '{Reject.Excerpt(key)}'");
            return null;
        }
        if (action == TextOperation.Action) return TextFields.Apply(this, operation, out why);
        var value = (Literal.Map)operation["value"]!;
        var written = action == "increment" ? Sums(item, value, format, out why) : value;
        if (written is null) return null;
        var updated = WithoutNulls(Literal.Map.FromPairs([.. item.Entries, .. written.Entries]));
        if (updated.Count <= PropertiesMax) return With(key, updated);
        why = new(RejectCode.OverLimit, $"an item has at most {PropertiesMax} properties");
        return null;
    }

    /// <inheritdoc/>
    public override MemberCondition? ConditionOf(string kind, Literal argument) => ItemConditions.Of(kind, argument);

    /// <summary>Returns true for a whole number whose magnitude is below 10^15. Sums of two such numbers are exact.</summary>
    public static bool IsWhole(Literal? value) => value is Literal.Number { Value: > -1e15 and < 1e15 } number && double.IsInteger(number.Value);

    /// <summary>Returns true for an int or a decimal, which an increment can add.</summary>
    public static bool IsAmount(Literal? value) => IsWhole(value) || RuleDecimals.UnitsOf(value) is not null;

    /// <summary>The stored form of null, which literals lack.</summary>
    public static readonly Literal Null = Literal.Map.Of(("null", true));

    /// <summary>Stands for an item in a version from before an erasure. No rules can declare its property, so no item equals it.</summary>
    public static readonly Literal.Map Erased = Literal.Map.Of(("", true));

    /// <summary>The properties of one item. An update beyond it is not possible, because each update copies the item before any rule sees it.</summary>
    public const int PropertiesMax = 128;

    // The indexes that earlier rules have used give way, and those of the present and of pending rules stay.
    private const int FieldIndexesMax = 2 * RuleBook.SearchedFieldsMax;

    // All maps of all groups begin as Empty. A hidden map that inherited a cache from it would write a whole history as JSON for each change.
    private bool MayCache => this != Empty;

    private FieldIndex[] IndexesWith(string key, GroupItem? item)
    {
        var indexes = _fieldIndexes;
        return indexes.Length == 0 ? indexes : Array.ConvertAll(indexes, index => index.With(key, this[key], item?.Value));
    }

    private bool[] UnchangedRows()
    {
        bool[] isUnchanged = Saved.RowsOf(_savedVersion);
        foreach (string key in _changes.Keys)
        {
            if (Saved.FindRow(key, _savedVersion) is >= 0 and var row) isUnchanged[row] = false;
        }
        return isUnchanged;
    }

    private static Literal.Map? Sums(Literal.Map item, Literal.Map amounts, int format, out Reject why)
    {
        why = default;
        var sums = amounts.Entries.ToArray();
        foreach (ref var entry in sums.AsSpan())
        {
            if (Sum(item[entry.Key], entry.Value, format) is not { } sum)
            {
                string expected = format == 1 ? "a whole number" : $"a whole number, or a decimal whose sum has {RuleDecimals.LimitsText}";
                why = new(RejectCode.InvalidOperation, $"the property '{Reject.Excerpt(entry.Key)}' is not {expected}");
                return null;
            }
            entry = new(entry.Key, sum);
        }
        return Literal.Map.FromSorted(sums);
    }

    /// <summary>Returns a value after an increment, or null if that is not possible.</summary>
    /// <remarks>Adding the doubles of two decimals would give 0.30000000000000004.</remarks>
    public static double? Sum(Literal? old, Literal amount, int format = 2)
    {
        if (IsWhole(old) && IsWhole(amount)) return ((Literal.Number)old!).Value + ((Literal.Number)amount).Value;
        return format > 1 && RuleDecimals.UnitsOf(old) + RuleDecimals.UnitsOf(amount) is { } units ? RuleDecimals.ToStored(units) : null;
    }

    // A null property and a missing property must be one thing, or a writer could change an item without changing what the rules see.
    public static Literal.Map WithoutNulls(Literal.Map item)
    {
        foreach (var (_, value) in item.Entries)
        {
            if (IsNull(value)) return Literal.Map.FromPairs([.. item.Entries.ToArray().Where(property => !IsNull(property.Value))]);
        }
        return item;
    }

    private static bool IsNull(Literal value) => value is Literal.Map && (value.Equals(Null) || value.Equals(ItemLayout.Absent));
}
