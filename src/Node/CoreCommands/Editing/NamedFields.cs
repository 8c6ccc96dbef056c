using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Files;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Translates the field names that users type into operations on a record.</summary>
/// <remarks>If the record stores a map, as after an import, KEY names an item and KEY/PROPERTY names one of that item's properties.</remarks>
internal sealed class NamedFields
{
    private readonly HashSet<string> _fields;
    private readonly HashSet<string> _nested;
    private readonly Dictionary<string, StoredItem> _items;
    private readonly string? _part;   // The part that this copy holds, such as "items a..f", or null for a full copy.
    private readonly bool _hadItems, _isMap;

    private NamedFields(IReadOnlyList<RecordField> fields, IReadOnlyList<StoredItem> items, string? part, bool hadItems)
    {
        _part = part;
        // A partial copy may be empty, but its requested part still shows whether the record is a map. Only maps have parts named "item ..." or "items ...".
        _hadItems = hadItems || part?.StartsWith("item", StringComparison.Ordinal) == true;
        _fields = [.. fields.Select(field => field.Name)];
        _nested = [.. fields.Where(field => field.Child is not null).Select(field => field.Name)];
        _items = items.ToDictionary(item => item.Key, StringComparer.Ordinal);
        _isMap = _hadItems && _fields.All(field => StoredItem.Of(field).Key is not null);
    }

    /// <summary>Reads all current fields of a record.</summary>
    public static async Task<NamedFields> OfAsync(ObjectHandle record) => await OfAsync(record, await new RecordHandle(record).FieldsAsync());

    /// <summary>Reads as much of a record as is needed to set one field, item or cell.</summary>
    /// <param name="record">The record.</param>
    /// <param name="name">The field name or row key that the user typed.</param>
    /// <param name="column">The column, or null if the user typed none. If a column is given, an empty record is treated as a map.</param>
    public static async Task<NamedFields> ReadForFieldAsync(ObjectHandle record, string name, string? column)
    {
        var (key, property) = StoredItem.Of(name);
        var sample = await OfAsync(record, await record.AskAsync<IReadOnlyList<RecordField>>(new MapMessages.Sample([name, key ?? name])));
        string propertyName = column?.Replace('/', '-') ?? property;
        // The column's existing values decide whether the new value is parsed as a number. If the sampled rows lack the column, read all rows.
        var all = sample.ValuesOf(propertyName).Any() ? sample : await OfAsync(record);
        return column is not null && all is { _fields.Count: 0, _part: null } ? new([], [], null, hadItems: true) : all;
    }

    private static async Task<NamedFields> OfAsync(ObjectHandle record, IReadOnlyList<RecordField> fields)
    {
        bool hadItems = await record.AskAsync<bool>(new MapMessages.HadItems());
        var items = hadItems ? await record.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.Get(MapItems.KeysOf([.. fields.Select(f => f.Name)]))) : [];
        return new(fields, items, MissingData.PartOf(await record.StatusAsync()), hadItems);
    }

    // True if the record is clearly a map, because its items have properties like the columns of a table.
    // Field names alone prove nothing: an ordinary record can have a field "docs/" that looks like an item.
    // Such a record must still accept any field.
    private bool HasColumns => _isMap && _items.Values.Any(item => item.Properties.Count > 0);

    /// <summary>Returns true if a field holds a nested object.</summary>
    public bool HoldsObject(string name) => _nested.Contains(name);

    /// <summary>Returns the field name of the cell at a row and column. Throws if the record is not a map.</summary>
    public string CellName(string key, string column)
    {
        if (_items.Count > 0 && _fields.Except(_nested).FirstOrDefault(field => StoredItem.Of(field).Key is null) is { } stray)
            throw CommandException.BadInput($"only a map has rows and columns, and the field '{Values.Excerpt(stray)}' is in no row: remove it first");
        if (!_isMap) throw CommandException.BadInput("only a map has rows and columns: hhs set RECORD FIELD VALUE (quote a value with spaces)");
        if (StoredItem.ValidateKey(key) is { } reason) throw CommandException.BadInput(reason);
        if (column.Length == 0) throw CommandException.BadInput($"the name of the column is empty: {SetCellUsage}");
        return StoredItem.Field(key, column.Replace('/', '-'));
    }

    /// <summary>
    /// Converts text that the user typed into the value for the field <paramref name="name"/>.
    /// For a cell of a map, the result is a number if the other rows have numbers in that column.
    /// </summary>
    public Literal ParseValue(string name, string text)
    {
        if (!_isMap || StoredItem.Of(name) is not (not null, { Length: > 0 } property)) return text;
        try
        {
            return UserInputCell.Read(text, ValuesOf(property));
        }
        catch (ImportException ambiguous)
        {
            throw CommandException.BadInput(ambiguous.Message);
        }
    }

    /// <summary>Writes a field, an item or a property, and returns the hash of the last entry written.</summary>
    public async Task<ContentHash> SetAsync(ObjectHandle record, string name, Literal value)
    {
        if (ItemFor(name, value) is not { } put) return await record.ApplyAsync(new RecordMessages.Set((name, value)));
        var (changed, last) = (await record.AskAsync<IReadOnlyList<StoredItem>>(put), default(ContentHash));
        foreach (var part in ItemBatches.Of(changed.Count > 0 ? changed : put.Items)) last = await record.ApplyAsync(new MapMessages.Put(part));
        return last;
    }

    /// <summary>Returns the map item or property to write for a name and a value, or null if the name is a plain field.</summary>
    /// <exception cref="CommandException">The value cannot be stored under that name.</exception>
    public MapMessages.New? ItemFor(string name, Literal value)
    {
        var (key, property) = StoredItem.Of(name);
        bool isCell = key is not null && property.Length > 0;
        if (isCell && (_items.TryGetValue(key!, out var old) ? old.Properties.Count > 0 : _isMap)) return new([Item(key!, Literal.Map.Of((property, value)))]);
        // Decide whether the value is a whole row of a map. A map is normally recognized by its columns, but an empty map has none.
        // So a JSON object also counts as a row if the record has held map items before.
        bool isRow = AsRow(value) is not null && (key is null ? _isMap && _items.Count == 0 : _hadItems);
        if (!isCell && !_items.ContainsKey(name) && (HasColumns || isRow)) return PutWholeRow(name, value);
        if (_fields.Contains(name) || !_items.TryGetValue(name, out var item)) return null;
        if (AsRow(value) is null && item.Properties.Entries is [var first, ..])
            throw CommandException.BadInput($"'{name}' is an item of a map: name a property, too, such as '{StoredItem.Field(name, first.Key)}'");
        return new([AsRow(value) is { } all ? Item(name, all) : new(name, value, Literal.Map.Empty)], AreWhole: true);
    }

    // Returns the operation that writes a whole row of a map. Throws unless the value is a JSON object.
    // Another value, such as 5, has no safe place. As an ordinary field, 5 would make every device stop treating the record as a map.
    // As an item, 5 would replace the whole row.
    private static MapMessages.New PutWholeRow(string name, Literal value)
    {
        string key = name.EndsWith('/') ? name[..^1] : name;
        if (AsRow(value) is not { } all) throw CommandException.BadInput($"'{Values.Excerpt(name)}' is not a cell of this map: {SetCellUsage}");
        return StoredItem.ValidateKey(key) is { } reason ? throw CommandException.BadInput(reason) : new([Item(key, all)], AreWhole: true);
    }

    /// <summary>Returns the operation that removes a field, an item or a property.</summary>
    /// <exception cref="HhsException">The record has nothing with that name.</exception>
    public IObjectCommand Remove(string name)
    {
        if (_fields.Contains(name)) return new RecordMessages.Remove(name);
        if (_items.ContainsKey(name)) return new MapMessages.Remove(name);
        if (StoredItem.Of(name) is ({ } key, var property) && _items.GetValueOrDefault(key)?.Properties.Has(property) == true)
            return new MapMessages.Put([Item(key, Literal.Map.Of((property, ItemJson.Absent)))]);
        // The name is not in this partial copy, but may exist in the full object. For an ordinary record, write the removal anyway.
        // In a map the name would mean a row, and removing a single field does not remove a row. So a map gets the error below.
        if (_part is not null && _fields.Any(field => StoredItem.Of(field).Key is null)) return new RecordMessages.Remove(name);
        string reason = _part is null ? "the record has no such field" : $"it is not in this partial copy ({Report.Visible(_part)}). Join a part that has it";
        throw new HhsException(new(RejectCode.InvalidOperation, $"not removed: {Values.Excerpt(name)}: {reason}"));
    }

    private IEnumerable<Literal> ValuesOf(string property) => _items.Values.SelectMany(item => item.Properties.Entries.ToArray())
        .Where(other => other.Key.Equals(property, StringComparison.OrdinalIgnoreCase)).Select(other => other.Value);

    // Returns the value as a row, or null if it is not a JSON object.
    // An attachment reference is never a row, because it would stop working if split into cells.
    private static Literal.Map? AsRow(Literal value) => Attachment.TryRead(value, out _) ? null : value as Literal.Map;

    private static StoredItem Item(string key, Literal.Map properties) => new(key, true, properties);

    private const string SetCellUsage = "write hhs set MAP KEY COLUMN VALUE";
}
