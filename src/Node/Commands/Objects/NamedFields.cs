using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Files;
using Hhs.Files.Reading;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Node.Commands.Objects;

/// <summary>Fields of a record as people name them. In one that is a map, as an import makes it, KEY is an item, and KEY/PROPERTY what that has.</summary>
internal sealed class NamedFields
{
    private readonly HashSet<string> _fields;
    private readonly HashSet<string> _nested;
    private readonly Dictionary<string, StoredItem> _items;
    private readonly string? _part;   // what is here, where that is not all
    private readonly bool _hadItems, _isMap;

    private NamedFields(IReadOnlyList<RecordField> fields, IReadOnlyList<StoredItem> items, string? part, bool hadItems)
    {
        _part = part;
        _hadItems = hadItems || part?.StartsWith("item", StringComparison.Ordinal) == true;   // such a part may hold none
        _fields = [.. fields.Select(field => field.Name)];
        _nested = [.. fields.Where(field => field.Child is not null).Select(field => field.Name)];
        _items = items.ToDictionary(item => item.Key, StringComparer.Ordinal);
        _isMap = _hadItems && _fields.All(field => StoredItem.Of(field).Key is not null);
    }

    /// <summary>Looks at what a record has now.</summary>
    public static async Task<NamedFields> OfAsync(ObjectHandle record) => await OfAsync(record, await new RecordHandle(record).FieldsAsync());

    /// <summary>Looks at as much of a record as it takes to set one field, item or cell.</summary>
    /// <param name="record">The record.</param>
    /// <param name="name">What was typed for the field, or for the key of the row.</param>
    /// <param name="column">The column; null where none was typed. With one, an empty record is taken for a map.</param>
    public static async Task<NamedFields> AroundAsync(ObjectHandle record, string name, string? column)
    {
        var (key, property) = StoredItem.Of(name);
        var sample = await OfAsync(record, await record.AskAsync<IReadOnlyList<RecordField>>(new MapMessages.Sample([name, key ?? name])));
        string sought = column?.Replace('/', '-') ?? property;
        // A column that the first rows lack can have its numbers further down.
        var all = sample.ValuesOf(sought).Any() ? sample : await OfAsync(record);
        return column is not null && all is { _fields.Count: 0, _part: null } ? new([], [], null, hadItems: true) : all;
    }

    private static async Task<NamedFields> OfAsync(ObjectHandle record, IReadOnlyList<RecordField> fields)
    {
        bool hadItems = await record.AskAsync<bool>(new MapMessages.HadItems());
        var items = hadItems ? await record.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.Get(MapItems.KeysOf([.. fields.Select(f => f.Name)]))) : [];
        return new(fields, items, MissingData.PartOf(await record.StatusAsync()), hadItems);
    }

    // A record with a field such as "docs/" looks like a map of plain values, and takes any other field.
    private bool HasColumns => _isMap && _items.Values.Any(item => item.Properties.Count > 0);

    /// <summary>Whether a field holds a nested object.</summary>
    public bool HoldsObject(string name) => _nested.Contains(name);

    /// <summary>The name of what stands in a row of a map under a column.</summary>
    public string Cell(string key, string column)
    {
        if (_items.Count > 0 && _fields.Except(_nested).FirstOrDefault(field => StoredItem.Of(field).Key is null) is { } stray)
            throw CommandException.BadInput($"only a map has rows and columns, and the field '{Values.Excerpt(stray)}' is in no row: remove it first");
        if (!_isMap) throw CommandException.BadInput("only a map has rows and columns: hhs set RECORD FIELD VALUE (quote a value with spaces)");
        if (StoredItem.WhyNoKey(key) is { } why) throw CommandException.BadInput(why);
        if (column.Length == 0) throw CommandException.BadInput($"the name of the column is empty: {SetCell}");
        return StoredItem.Field(key, column.Replace('/', '-'));
    }

    /// <summary>What somebody has typed for a name: a number where the other items of a map have numbers for that property.</summary>
    public Literal Typed(string name, string text)
    {
        if (!_isMap || StoredItem.Of(name) is not (not null, { Length: > 0 } property)) return text;
        try
        {
            return TypedCell.Read(text, ValuesOf(property));
        }
        catch (ImportException ambiguous)
        {
            throw CommandException.BadInput(ambiguous.Message);
        }
    }

    /// <summary>Writes a field, an item or a property; answers the last entry.</summary>
    public async Task<ContentHash> SetAsync(ObjectHandle record, string name, Literal value)
    {
        if (ItemFor(name, value) is not { } put) return await record.ApplyAsync(new RecordMessages.Set((name, value)));
        var (changed, last) = (await record.AskAsync<IReadOnlyList<StoredItem>>(put), default(ContentHash));
        foreach (var part in ItemBatches.Of(changed.Count > 0 ? changed : put.Items)) last = await record.ApplyAsync(new MapMessages.Put(part));
        return last;
    }

    /// <summary>The item or property that a name and a value mean; null for a plain field.</summary>
    /// <exception cref="CommandException">The value does not fit there.</exception>
    public MapMessages.New? ItemFor(string name, Literal value)
    {
        var (key, property) = StoredItem.Of(name);
        bool isCell = key is not null && property.Length > 0;
        if (isCell && (_items.TryGetValue(key!, out var old) ? old.Properties.Count > 0 : _isMap)) return new([Item(key!, Literal.Map.Of((property, value)))]);
        // No columns show that a list is one, or a map whose items were all removed.
        bool isRow = Row(value) is not null && (key is null ? _isMap && _items.Count == 0 : _hadItems);
        if (!isCell && !_items.ContainsKey(name) && (HasColumns || isRow)) return WholeRow(name, value);
        if (_fields.Contains(name) || !_items.TryGetValue(name, out var item)) return null;
        if (Row(value) is null && item.Properties.Entries is [var first, ..])
            throw CommandException.BadInput($"'{name}' is an item of a map: name a property, too, such as '{StoredItem.Field(name, first.Key)}'");
        return new([Row(value) is { } all ? Item(name, all) : new(name, value, Literal.Map.Empty)], AreWhole: true);
    }

    // A plain field would make the map a record for everybody, and a plain value would take the place of a whole row.
    private static MapMessages.New WholeRow(string name, Literal value)
    {
        string key = name.EndsWith('/') ? name[..^1] : name;
        if (Row(value) is not { } all) throw CommandException.BadInput($"'{Values.Excerpt(name)}' is not a cell of this map: {SetCell}");
        return StoredItem.WhyNoKey(key) is { } why ? throw CommandException.BadInput(why) : new([Item(key, all)], AreWhole: true);
    }

    /// <summary>Removes a field, an item or a property.</summary>
    /// <exception cref="HhsException">There is none of that name.</exception>
    public IObjectCommand Remove(string name)
    {
        if (_fields.Contains(name)) return new RecordMessages.Remove(name);
        if (_items.ContainsKey(name)) return new MapMessages.Remove(name);
        if (StoredItem.Of(name) is ({ } key, var property) && _items.GetValueOrDefault(key)?.Properties.Has(property) == true)
            return new MapMessages.Put([Item(key, Literal.Map.Of((property, ItemJson.Absent)))]);
        // A field of a plain record can be removed unseen. In a map the same name would be a row, which stays.
        if (_part is not null && _fields.Any(field => StoredItem.Of(field).Key is null)) return new RecordMessages.Remove(name);
        string why = _part is null ? "the record has no such field" : $"it is not in this partial copy ({Report.Visible(_part)}). Join a part that has it";
        throw new HhsException(new(RejectCode.InvalidOperation, $"not removed: {Values.Excerpt(name)}: {why}"));
    }

    private IEnumerable<Literal> ValuesOf(string property) => _items.Values.SelectMany(item => item.Properties.Entries.ToArray())
        .Where(other => other.Key.Equals(property, StringComparison.OrdinalIgnoreCase)).Select(other => other.Value);

    // A reference that is split into cells names no file.
    private static Literal.Map? Row(Literal value) => Attachment.TryRead(value, out _) ? null : value as Literal.Map;

    private static StoredItem Item(string key, Literal.Map properties) => new(key, true, properties);

    private const string SetCell = "write hhs set MAP KEY COLUMN VALUE";
}
