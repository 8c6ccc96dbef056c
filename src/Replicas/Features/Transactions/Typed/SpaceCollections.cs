using System.Linq.Expressions;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Json;
using Hhs.Model.Types.Members;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Members of a space that hold items of an app's own types: adding and finding them, changing them by transactions, reading them.</summary>
/// <remarks>Where a <c>type</c> is asked for: what a source generator has made for it; null to look at it by reflection.</remarks>
public static class SpaceCollections
{
    /// <summary>Adds a map.</summary>
    /// <param name="space">The space.</param>
    /// <param name="name">Its name.</param>
    /// <param name="type">See above.</param>
    /// <param name="requires">The capability that each action (<c>set</c>, <c>remove</c>) takes, in a space with capabilities.</param>
    public static async Task<MapMember<T>> AddMapAsync<T>(
        this SpaceHandle space,
        string name,
        JsonTypeInfo<T>? type = null,
        IReadOnlyDictionary<string, string>? requires = null) where T : notnull
    {
        var format = MapMember<T>.Checked(new(type));   // before the member is there for good
        return new(await space.AddRecordAsync(name, requires: requires).ConfigureAwait(false), format);
    }

    /// <summary>Adds a list (actions <c>insert</c>, <c>delete</c>, <c>move</c>).</summary>
    public static async Task<ListMember<T>> AddListAsync<T>(
        this SpaceHandle space,
        string name,
        JsonTypeInfo<T>? type = null,
        IReadOnlyDictionary<string, string>? requires = null) where T : notnull
    {
        var format = new ItemSerializer<T>(type).ForListOfSpace();   // before the member is there for good
        return new(await space.AddListAsync(name, requires).ConfigureAwait(false), format);
    }

    /// <summary>Adds a log (action <c>append</c>).</summary>
    public static async Task<LogMember<T>> AddLogAsync<T>(
        this SpaceHandle space,
        string name,
        JsonTypeInfo<T>? type = null,
        IReadOnlyDictionary<string, string>? requires = null) where T : notnull =>
        new(await space.AddLogAsync(name, requires).ConfigureAwait(false), new(type));

    /// <summary>The map with a name.</summary>
    /// <exception cref="HhsException">There is none, or several.</exception>
    public static async Task<MapMember<T>> MapAsync<T>(this SpaceHandle space, string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        new(await space.MemberAsync<RecordMember>(name).ConfigureAwait(false), new(type));

    /// <summary>The list with a name.</summary>
    /// <exception cref="HhsException">There is none, or several.</exception>
    public static async Task<ListMember<T>> ListAsync<T>(this SpaceHandle space, string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        new(await space.MemberAsync<ListMember>(name).ConfigureAwait(false), new(type));

    /// <summary>The log with a name.</summary>
    /// <exception cref="HhsException">There is none, or several.</exception>
    public static async Task<LogMember<T>> LogAsync<T>(this SpaceHandle space, string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        new(await space.MemberAsync<LogMember>(name).ConfigureAwait(false), new(type));

    /// <summary>Writes those properties of an item that differ, or adds it.</summary>
    public static Transaction Put<T>(this Transaction transaction, MapMember<T> map, string key, T item) where T : notnull =>
        transaction.Do(new SpaceOperation(map.Record.Id, new PutItem(map.Format.Write(key, item), map.Format.IsWhole)));

    /// <summary>Writes one property of an item that is there: <c>Set(products, "pen", p => p.Stock, 4)</c>. Require that, if it matters.</summary>
    public static Transaction Set<T, TValue>(
        this Transaction transaction,
        MapMember<T> map,
        string key,
        Expression<Func<T, TValue>> property,
        TValue value) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(key);
        var (names, write) = map.Format.Property(property);
        return map.Format.TellsCaseApart ? transaction.Set(map.Record, StoredItem.Field(key, names[0]), write(value))
            : transaction.Do(new SpaceOperation(map.Record.Id, new SetProperty(key, names[0], write(value))));
    }

    /// <summary>Removes an item.</summary>
    public static Transaction Remove<T>(this Transaction transaction, MapMember<T> map, string key) where T : notnull =>
        transaction.Remove(map.Record, StoredItem.Field(Given.NotNull(key), ""));

    /// <summary>Inserts items into a list. The index is that before the transaction; -1 is the end.</summary>
    public static Transaction Insert<T>(this Transaction transaction, ListMember<T> list, int index, params IReadOnlyList<T> items) where T : notnull =>
        transaction.Insert(list.List, index, [.. items.Select(list.Format.Write)]);

    /// <summary>Deletes items of a list. The index is that before the transaction.</summary>
    public static Transaction Delete<T>(this Transaction transaction, ListMember<T> list, int index, int count) where T : notnull =>
        transaction.Delete(list.List, index, count);

    /// <summary>Appends an item to a log.</summary>
    public static Transaction Append<T>(this Transaction transaction, LogMember<T> log, T item) where T : notnull =>
        transaction.Append(log.Log, log.Format.Write(item));

    /// <summary>The items of a map that can be read.</summary>
    public static IReadOnlyDictionary<string, T> ItemsOf<T>(this SpaceSnapshot snapshot, MapMember<T> map) where T : notnull
    {
        var items = new Dictionary<string, T>(StringComparer.Ordinal);
        foreach (var item in ItemsAmong(snapshot.FieldsOf(map.Record), map))
            if (map.Format.TryRead(item, out var value, out _)) items.Add(item.Key, value);
        return items;
    }

    /// <summary>An item of a map; the type's default where there is none.</summary>
    /// <exception cref="HhsException">It cannot be read.</exception>
    public static T? ItemOf<T>(this SpaceSnapshot snapshot, MapMember<T> map, string key) where T : notnull
    {
        var fields = snapshot.FieldsOf(map.Record).Where(field => StoredItem.Of(field.Name).Key == key);
        return ItemsAmong([.. fields], map).FirstOrDefault() is { } item ? map.Format.Read(item) : default;
    }

    /// <summary>The items of a list; the type's default in place of one that cannot be read.</summary>
    public static IReadOnlyList<T?> ItemsOf<T>(this SpaceSnapshot snapshot, ListMember<T> list) where T : notnull =>
        [.. snapshot.ItemsOf(list.List).Select(item => list.Format.ReadOrDefault(item))];

    /// <summary>The items of a log; the type's default in place of one that cannot be read.</summary>
    public static IReadOnlyList<T?> ItemsOf<T>(this SpaceSnapshot snapshot, LogMember<T> log) where T : notnull =>
        [.. snapshot.RecordsOf(log.Log).Select(record => log.Format.ReadOrDefault(log.Format.Versioned(record)))];

    /// <summary>The operations that make an item of what the map has. Each property has a field, so that conditions can be about it.</summary>
    private sealed record PutItem(StoredItem Item, bool IsWhole) : SpaceOperation.Edit
    {
        public override IEnumerable<Literal.Map> Make(MemberState state)
        {
            if (state is not RecordState record) throw new ArgumentException("the member is of another type");
            ItemFields.RequireNoAttachment(Item);
            var now = new ItemFields(record.Candidates, Item.Key, [.. PropertiesOf(record, Item.Key)]);
            // A type names all its properties, a dictionary only those that are there.
            foreach (var part in ItemBatches.Of([IsWhole || now.Itself is null ? Item.WithoutOthers(now.Names) : Item]))
            {
                var fields = new List<(string, Literal)>();
                now.Write(part[0], fields, room: 0);
                yield return RecordPayloads.Set([.. fields]);
            }
        }
    }

    /// <summary>The operation that writes a property, as the map has it spelled.</summary>
    private sealed record SetProperty(string Key, string Name, Literal Value) : SpaceOperation.Edit
    {
        public override IEnumerable<Literal.Map> Make(MemberState state)
        {
            string[] known = state is RecordState record ? [.. PropertiesOf(record, Key)] : throw new ArgumentException("the member is of another type");
            var written = new StoredItem(Key, true, Literal.Map.Of((Name, Value))).SpelledAs(known, known.Contains).Properties;
            return [RecordPayloads.Set([.. written.Entries.ToArray().Select(property => (StoredItem.Field(Key, property.Key), property.Value))])];
        }
    }

    private static IEnumerable<StoredItem> ItemsAmong<T>(IReadOnlyList<RecordField> fields, MapMember<T> map) where T : notnull =>
        map.Format.VersionName is null ? StoredItem.From(fields) : ItemVersions.Fill(StoredItem.From(fields), fields);

    private static IEnumerable<string> PropertiesOf(RecordState record, string key) =>
        record.Fields().Select(StoredItem.Of).Where(field => field.Key == key && field.Property.Length > 0).Select(field => field.Property);
}
