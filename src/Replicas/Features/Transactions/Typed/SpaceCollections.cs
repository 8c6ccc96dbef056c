using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Members;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Actors.Collections;

/// <summary>Extension methods that add, find, change and read the typed maps, lists and logs of a space.</summary>
/// <remarks>A <c>type</c> parameter takes the source-generated JSON metadata of the item type. Pass null to use reflection.</remarks>
public static class SpaceCollections
{
    /// <summary>Adds a typed map to the space.</summary>
    /// <param name="space">The space.</param>
    /// <param name="name">The name of the map.</param>
    /// <param name="type">The source-generated JSON metadata of the item type; null to use reflection.</param>
    /// <param name="requires">In a space with permissions, the permission that each action (<c>set</c>, <c>remove</c>) needs.</param>
    public static async Task<MapMember<T>> AddMapAsync<T>(
        this SpaceHandle space,
        string name,
        JsonTypeInfo<T>? type = null,
        IReadOnlyDictionary<string, string>? requires = null) where T : notnull
    {
        // Check the item type before adding the member, because a member can never be removed from a space.
        var format = MapMember<T>.Checked(new(type));
        return new(await space.AddRecordAsync(name, requires: requires).ConfigureAwait(false), format);
    }

    /// <summary>
    /// Adds a typed list to the space. <paramref name="requires"/> can map the actions <c>insert</c>, <c>delete</c> and <c>move</c> to the
    /// permissions that they need.
    /// </summary>
    public static async Task<ListMember<T>> AddListAsync<T>(
        this SpaceHandle space,
        string name,
        JsonTypeInfo<T>? type = null,
        IReadOnlyDictionary<string, string>? requires = null) where T : notnull
    {
        // Check the item type before adding the member, because a member can never be removed from a space.
        var format = new ItemSerializer<T>(type).RequireNoVersion();
        return new(await space.AddListAsync(name, requires).ConfigureAwait(false), format);
    }

    /// <summary>Adds a typed log to the space. <paramref name="requires"/> can name the permission that is needed for the action <c>append</c>.</summary>
    public static async Task<LogMember<T>> AddLogAsync<T>(
        this SpaceHandle space,
        string name,
        JsonTypeInfo<T>? type = null,
        IReadOnlyDictionary<string, string>? requires = null) where T : notnull =>
        new(await space.AddLogAsync(name, requires).ConfigureAwait(false), new(type));

    /// <summary>Returns the typed map with the given name.</summary>
    /// <exception cref="HhsException">No member matches, or several members match.</exception>
    public static async Task<MapMember<T>> MapAsync<T>(this SpaceHandle space, string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        new(await space.MemberAsync<RecordMember>(name).ConfigureAwait(false), new(type));

    /// <summary>Returns the typed list with the given name.</summary>
    /// <exception cref="HhsException">No member matches, or several members match.</exception>
    public static async Task<ListMember<T>> ListAsync<T>(this SpaceHandle space, string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        new(await space.MemberAsync<ListMember>(name).ConfigureAwait(false), new(type));

    /// <summary>Returns the typed log with the given name.</summary>
    /// <exception cref="HhsException">No member matches, or several members match.</exception>
    public static async Task<LogMember<T>> LogAsync<T>(this SpaceHandle space, string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        new(await space.MemberAsync<LogMember>(name).ConfigureAwait(false), new(type));

    /// <summary>Adds an item, or writes the changed properties if the item exists.</summary>
    public static Transaction Put<T>(this Transaction transaction, MapMember<T> map, string key, T item) where T : notnull
    {
        var format = map.Format;
        var written = format.Counters.Marked(format.Write(key, item));
        var put = new PutItem(written, format.ReplacesAllProperties) { FitTo = format.Untouched.CanDiffer ? FitTo : null };
        return transaction.Do(new SpaceOperation(map.Record.Id, put));

        StoredItem FitTo(StoredItem stored) => TypedPuts.Of(transaction).Fit(format, stored, written);
    }

    /// <summary>
    /// Writes one property of an existing item: <c>Set(products, "pen", p => p.Stock, 4)</c>. To ensure that the item exists, also require <c>Has(key)</c>.
    /// </summary>
    /// <remarks>It replaces the whole value, including nested properties that your class lacks. To keep those, use <c>Put</c>.</remarks>
    public static Transaction Set<T, TValue>(
        this Transaction transaction,
        MapMember<T> map,
        string key,
        Expression<Func<T, TValue>> property,
        TValue value) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(key);
        var (names, write) = map.Format.Property(property);
        if (map.Format.Counters.Contains(names[0]))
        {
            TypedPuts.Of(transaction).Warning ??= ItemWarnings.CounterIsSet(typeof(T), names[0]);
            return transaction.Do(SpaceOperation.SetCounter(map.Record.Id, key, names[0], write(value)));
        }
        return map.Format.IsCaseSensitive ? transaction.Set(map.Record, StoredItem.Field(key, names[0]), write(value))
            : transaction.Do(new SpaceOperation(map.Record.Id, new SetProperty(key, names[0], write(value))));
    }

    /// <summary>
    /// Adds to a whole number of an existing item in a group: <c>Increment(accounts, me, a => a.Minutes, -60)</c>.
    /// Concurrent increments add up. A missing number starts from the property's default.
    /// </summary>
    /// <exception cref="ArgumentException">The map is not in a group, or the amount has more than 15 digits.</exception>
    public static Transaction Increment<T>(
        this Transaction transaction,
        MapMember<T> map,
        string key,
        Expression<Func<T, long?>> property,
        long amount = 1) where T : notnull
    {
        if (!ItemMap.IsWhole(amount)) throw new ArgumentOutOfRangeException(nameof(amount), amount, "an amount has at most 15 digits");
        return AddIncrement(transaction, map, key, property, amount);
    }

    /// <summary>Adds to a decimal of an existing item in a group, exactly: <c>Increment(accounts, me, a => a.Balance, -12.50m)</c>.</summary>
    /// <exception cref="ArgumentException">The map is not in a group, or the amount has more than 11 digits before the point or 4 behind it.</exception>
    public static Transaction Increment<T>(
        this Transaction transaction,
        MapMember<T> map,
        string key,
        Expression<Func<T, decimal?>> property,
        decimal amount) where T : notnull
    {
        var stored = RuleDecimals.StoredOf(amount)
            ?? throw new ArgumentOutOfRangeException(nameof(amount), amount, $"an amount has {RuleDecimals.LimitsText}");
        return AddIncrement(transaction, map, key, property, stored);
    }

    private static Transaction AddIncrement<T>(Transaction transaction, MapMember<T> map, string key, LambdaExpression property, Literal amount)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(key);
        if (!ArgumentChecks.NotNull(map).Format.IsExact)
            throw new ArgumentException("only a group increments an item: take CountersMember", nameof(map));
        // The compiler wraps the property in conversions to the lambda's type.
        var selected = ArgumentChecks.NotNull(property).Body;
        while (selected is UnaryExpression { NodeType: ExpressionType.Convert } conversion) selected = conversion.Operand;
        string name = map.Format.StoredProperty(selected).Name;
        var increment = GroupPayloads.Increment(key, Literal.Map.Of((name, amount)));
        if (map.Defaults[name] is not Literal.Number { Value: not 0 } start) return transaction.Do(map.Record, increment);
        return transaction.Do(SpaceOperation.Of(map.Record.Id, increment, name, start));
    }

    /// <summary>Puts an item of a group's map before another, or with null at the end. The map needs a property of the type <c>order</c>.</summary>
    /// <remarks>It changes only that property of this item. Of two concurrent moves of an item, the later wins.</remarks>
    public static Transaction Move<T>(this Transaction transaction, MapMember<T> map, string key, string? before) where T : notnull
    {
        if (!ArgumentChecks.NotNull(map).Format.IsExact) throw new ArgumentException("only a group moves an item: take ListMember", nameof(map));
        return transaction.Do(map.Record, ItemOrders.Move(ArgumentChecks.NotNull(key), before));
    }

    /// <summary>Removes an item.</summary>
    public static Transaction Remove<T>(this Transaction transaction, MapMember<T> map, string key) where T : notnull =>
        transaction.Remove(map.Record, StoredItem.Field(ArgumentChecks.NotNull(key), ""));

    /// <summary>Inserts items into a list. The index refers to the list before the transaction, and -1 means the end.</summary>
    public static Transaction Insert<T>(this Transaction transaction, ListMember<T> list, int index, params IReadOnlyList<T> items) where T : notnull =>
        transaction.Insert(list.List, index, [.. items.Select(list.Format.Write)]);

    /// <summary>Deletes items from a list. The index refers to the list before the transaction.</summary>
    public static Transaction Delete<T>(this Transaction transaction, ListMember<T> list, int index, int count) where T : notnull =>
        transaction.Delete(list.List, index, count);

    /// <summary>Appends an item to a log.</summary>
    public static Transaction Append<T>(this Transaction transaction, LogMember<T> log, T item) where T : notnull =>
        transaction.Append(log.Log, log.Format.Write(item));

    /// <summary>Returns the items of a map. Items that cannot be deserialized are omitted, and the app is warned.</summary>
    public static IReadOnlyDictionary<string, T> ItemsOf<T>(this SpaceSnapshot snapshot, MapMember<T> map) where T : notnull
    {
        var items = new Dictionary<string, T>(StringComparer.Ordinal);
        var stored = snapshot.GroupItemsOf(map.Record)?.Items.Select(item => new StoredItem(item.Key, true, item.Value));
        foreach (var item in stored ?? ItemsAmong(snapshot.FieldsOf(map.Record), map))
        {
            if (map.Format.TryRead(item, out var value, out _)) items.Add(item.Key, value);
            else ItemWarnings.WarnOfUnreadable(snapshot.Host, typeof(T));
        }
        return items;
    }

    /// <summary>Returns an item of a map, or the type's default value if the key is not in the map.</summary>
    /// <exception cref="HhsException">The item cannot be deserialized.</exception>
    public static T? ItemOf<T>(this SpaceSnapshot snapshot, MapMember<T> map, string key) where T : notnull =>
        snapshot.StoredItemOf(map, key) is { } item ? map.Format.Read(item) : default;

    /// <summary>Returns the items of a list. An item that cannot be deserialized is replaced by the type's default value.</summary>
    public static IReadOnlyList<T?> ItemsOf<T>(this SpaceSnapshot snapshot, ListMember<T> list) where T : notnull =>
        snapshot.ItemsOf(list.List).Select(item => list.Format.ReadOrDefault(item)).ToArray();

    /// <summary>Returns the items of a log. An item that cannot be deserialized is replaced by the type's default value.</summary>
    public static IReadOnlyList<T?> ItemsOf<T>(this SpaceSnapshot snapshot, LogMember<T> log) where T : notnull =>
        snapshot.RecordsOf(log.Log).Select(record => log.Format.ReadOrDefault(log.Format.Versioned(record))).ToArray();

    /// <summary>Returns an item of a map in its stored form, or null if the key is not in the map.</summary>
    internal static StoredItem? StoredItemOf<T>(this SpaceSnapshot snapshot, MapMember<T> map, string key) where T : notnull =>
        key is null ? null : ItemsAmong(snapshot.FieldsOf(map.Record, key), map).FirstOrDefault();

    /// <summary>Adds an untyped item to a map, or replaces the item as a whole.</summary>
    internal static Transaction Put(this Transaction transaction, RecordMember map, StoredItem item) =>
        transaction.Do(new SpaceOperation(map.Id, new PutItem(item, IsWhole: true)));

    /// <summary>
    /// Builds the operations that turn the stored item into the given item. Each property gets its own field, so that conditions can refer to it.
    /// </summary>
    internal sealed record PutItem(StoredItem Item, bool IsWhole) : SpaceOperation.Edit
    {
        private static readonly ConditionalWeakTable<PutItem, Func<StoredItem, StoredItem>> Fitters = [];

        /// <summary>Returns the item with the untouched values of a stored one. It needs the app's class, so it is no field of the message.</summary>
        internal Func<StoredItem, StoredItem>? FitTo
        {
            get => Fitters.TryGetValue(this, out var fit) ? fit : null;
            init
            {
                if (value is not null) Fitters.Add(this, value);
            }
        }

        public override Literal.Map Counters() => Item.StartValues();

        public override IEnumerable<Literal.Map> Make(MemberState state)
        {
            if (state is not RecordState record) throw new ArgumentException("the member is of another type");
            ItemFields.RequireNoAttachment(Item);
            var now = new ItemFields(record.Candidates, Item.Key, [.. record.PropertiesOf(Item.Key)]);
            var item = FitTo is not null && now.Read() is { } stored ? FitTo(stored) : Item;
            // A dictionary or a new item must not inherit stored properties, so remove those that it lacks.
            // An update from a class instance removes none: it writes all properties of its class, and leaves any others alone.
            foreach (var part in ItemBatches.Of([IsWhole || now.Itself is null ? item.WithoutOthers(now.Names) : item]))
            {
                var fields = new List<(string, Literal)>();
                now.Write(part[0], fields, inlineCapacity: 0);
                yield return RecordPayloads.Set([.. fields]);
            }
        }

        public override Literal.Map MakeForGroup(Func<string, Literal.Map?> findItem)
        {
            ItemFields.RequireNoAttachment(Item);
            if (!Literal.Boolean.True.Equals(Item.Itself)) throw new ArgumentException("an item of a map with rules is an object with properties");
            var stored = findItem(Item.Key);
            var item = FitTo is not null && stored is not null ? FitTo(new(Item.Key, true, stored)) : Item;
            if (IsWhole || stored is null) return GroupPayloads.Put(Item.Key, TransactionDraft.Differences(Literal.Map.Empty, item.Properties));
            // An update has only the differences, so that it neither reverts a concurrent edit nor drops a property that the class lacks.
            return GroupPayloads.Update(Item.Key, TransactionDraft.Differences(stored, item.Properties));
        }
    }

    /// <summary>
    /// Builds the operation that writes one property of a map item.
    /// If the item already stores the property's name in different upper and lower case, that stored name is used.
    /// </summary>
    private sealed record SetProperty(string Key, string Name, Literal Value) : SpaceOperation.Edit
    {
        public override IEnumerable<Literal.Map> Make(MemberState state)
        {
            string[] known = state is RecordState record ? [.. record.PropertiesOf(Key)] : throw new ArgumentException("the member is of another type");
            var written = new StoredItem(Key, true, Literal.Map.Of((Name, Value))).SpelledAs(known, known.Contains).Properties;
            return [RecordPayloads.Set([.. written.Entries.ToArray().Select(property => (StoredItem.Field(Key, property.Key), property.Value))])];
        }

        public override Literal.Map MakeForGroup(Func<string, Literal.Map?> findItem) => GroupPayloads.Update(Key, Literal.Map.Of((Name, Value)));
    }

    private static IEnumerable<StoredItem> ItemsAmong<T>(IReadOnlyList<RecordField> fields, MapMember<T> map) where T : notnull =>
        map.Format.VersionName is null || map.Format.IsExact ? StoredItem.From(fields) : ItemVersions.Fill(StoredItem.From(fields), fields);
}
