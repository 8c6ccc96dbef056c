using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Files;
using Hhs.Files.Reading;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Node.Output;

namespace Hhs.Node.Commands.Objects;

/// <summary>Fields of a record as people name them. In one that is a map, as an import makes it, KEY is an item, and KEY/PROPERTY what that has.</summary>
internal sealed class NamedFields
{
    private readonly HashSet<string> _fields;
    private readonly HashSet<string> _nested;
    private readonly Dictionary<string, StoredItem> _items;
    private readonly string? _part;   // what is here, where that is not all
    private readonly bool _isMap;

    private NamedFields(IReadOnlyList<RecordField> fields, string? part, bool hadItems)
    {
        _part = part;
        hadItems |= part?.StartsWith("item", StringComparison.Ordinal) == true;   // such a part may hold none
        _fields = [.. fields.Select(field => field.Name)];
        _nested = [.. fields.Where(field => field.Child is not null).Select(field => field.Name)];
        _items = StoredItem.From(fields).ToDictionary(item => item.Key, StringComparer.Ordinal);
        _isMap = hadItems && _fields.All(field => StoredItem.Of(field).Key is not null);
    }

    /// <summary>Looks at what a record has now.</summary>
    public static async Task<NamedFields> OfAsync(ObjectHandle record) => await OfAsync(record, await new RecordHandle(record).FieldsAsync());

    /// <summary>Looks at as much of a record as it takes to set one field, item or cell.</summary>
    /// <param name="record">The record.</param>
    /// <param name="name">What was typed for the field, or for the key of the row.</param>
    /// <param name="column">The column; null where none was typed.</param>
    /// <param name="beginsMap">Whether an empty record is taken for a map.</param>
    public static async Task<NamedFields> AroundAsync(ObjectHandle record, string name, string? column, bool beginsMap = false)
    {
        var (key, property) = StoredItem.Of(name);
        var sample = await OfAsync(record, await record.AskAsync<IReadOnlyList<RecordField>>(new MapMessages.Sample([name, key ?? name])));
        string sought = column?.Replace('/', '-') ?? property;
        // A column that the first rows lack can have its numbers further down.
        var all = sample.ValuesOf(sought).Any() ? sample : await OfAsync(record);
        return beginsMap && all is { _fields.Count: 0, _part: null } ? new([], null, hadItems: true) : all;
    }

    private static async Task<NamedFields> OfAsync(ObjectHandle record, IReadOnlyList<RecordField> fields) =>
        new(fields, MissingData.PartOf(await record.StatusAsync()), await record.AskAsync<bool>(new MapMessages.HadItems()));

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

    /// <summary>Writes a field, an item or a property.</summary>
    public IObjectCommand Set(string name, Literal value)
    {
        var (key, property) = StoredItem.Of(name);
        if (key is not null && property.Length > 0)
        {
            bool hasCells = _items.TryGetValue(key, out var old) ? old.Properties.Count > 0 : _isMap;
            if (hasCells) return Put(Item(key, Literal.Map.Of((property, value))), old is null ? Left(key) : []);
        }
        bool isNoCell = key is null || property.Length == 0;
        if (isNoCell && !_items.ContainsKey(name) && HasColumns) return WholeRow(name, value);
        if (_fields.Contains(name) || !_items.TryGetValue(name, out var item)) return new RecordMessages.Set((name, value));
        string[] properties = [.. item.Properties.Entries.ToArray().Select(each => each.Key)];
        if (Row(value) is null && properties.Length > 0)
            throw CommandException.BadInput($"'{name}' is an item of a map: name a property, too, such as '{StoredItem.Field(name, properties[0])}'");
        return Put(Row(value) is { } all ? Item(name, all) : new(name, value, Literal.Map.Empty), properties);
    }

    // A plain field would make the map a record for everybody, and a plain value would take the place of a whole row.
    private MapMessages.Put WholeRow(string name, Literal value)
    {
        string key = name.EndsWith('/') ? name[..^1] : name;
        if (Row(value) is not { } all) throw CommandException.BadInput($"'{Values.Excerpt(name)}' is not a cell of this map: {SetCell}");
        if (StoredItem.WhyNoKey(key) is { } why) throw CommandException.BadInput(why);
        return Put(Item(key, all), _items.TryGetValue(key, out var old) ? old.Properties.Entries.ToArray().Select(each => each.Key) : Left(key));
    }

    /// <summary>Removes a field, an item or a property.</summary>
    /// <exception cref="HhsException">There is none of that name.</exception>
    public IObjectCommand Remove(string name)
    {
        if (_fields.Contains(name)) return new RecordMessages.Remove(name);
        if (_items.ContainsKey(name)) return new MapMessages.Remove(name);
        var (key, property) = StoredItem.Of(name);
        if (key is not null && _items.TryGetValue(key, out var item) && item.Properties.Has(property)) return Put(Item(key, Literal.Map.Empty), [property]);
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

    private static MapMessages.Put Put(StoredItem item, IEnumerable<string> without) => new([item.WithoutOthers(without)]);

    // What an item that was removed had is no part of one that comes in its place.
    private IEnumerable<string> Left(string key) =>
        _fields.Select(StoredItem.Of).Where(field => field.Key == key && field.Property.Length > 0).Select(field => field.Property);

    private const string SetCell = "write hhs set MAP KEY COLUMN VALUE";
}
