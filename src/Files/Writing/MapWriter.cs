using System.Globalization;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Files.Reading;
using Hhs.Files.Spelling;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Files.Writing;

/// <summary>Rows as items of a map: a column is their key, the others are properties.</summary>
/// <param name="map">The record under the map; null for one that is not made yet.</param>
/// <param name="type">What the app takes the items for; null where that is not known.</param>
/// <param name="options">What somebody has decided.</param>
/// <remarks>An empty cell takes a property's value away, and makes none. What the file has no column for stays as it is.</remarks>
internal sealed class MapWriter(ObjectHandle? map, ItemType? type, ImportOptions options) : RowWriter(options)
{
    private readonly HashSet<string> _keys = new(StringComparer.Ordinal);
    private readonly PropertyNames _names = new();
    private readonly Dictionary<string, StoredItem> _items = new(StringComparer.Ordinal);
    private bool _isEmpty = true, _keyIsProperty;
    private string? _key;

    /// <inheritdoc/>
    public override string? ValueName => null;

    /// <summary>The record under the map; null as long as that is not made.</summary>
    public ObjectHandle? Map { get; set; } = map;

    /// <summary>What the column of the keys is called in an export. It is no property.</summary>
    public const string KeyColumn = "key";

    /// <summary>What it is called where the items have a property of that name.</summary>
    public const string KeyBesideKey = "key/";

    /// <summary>What the value of an item without properties is called there: no property has such a name.</summary>
    public const string ItselfColumn = "value/";

    /// <inheritdoc/>
    public override async Task BeginAsync(IImportSource source, CancellationToken cancel)
    {
        foreach (string name in type?.Properties ?? []) _names.Add(name);
        if (Map is not null) await LookAtItemsAsync(Map, cancel).ConfigureAwait(false);
        string[] columns = ColumnsOf(source);
        if (Options.Key is { } asked) _key = PropertyNames.Find(columns, asked);
        else if (columns.Contains(KeyBesideKey)) _key = KeyBesideKey;
        else _key = PropertyNames.Find(columns, KeyColumn) ?? PropertyNames.Find(columns, "id");
        if (_key is null)
            throw Options.Key is null ? NoKey(source, columns, cancel) : new($"there is no column '{Options.Key}'", nameof(ImportOptions.Key), columns);
        _keyIsProperty = _key != KeyBesideKey && (_key != KeyColumn) && (!PropertyNames.AreSame(_key, KeyColumn) || _names.Has(KeyColumn));
        string[] properties = [.. columns.Distinct().Where(column => column != ItselfColumn && (column != _key || _keyIsProperty))];
        if (properties.GroupBy(WithoutSlash).FirstOrDefault(same => same.Count() > 1) is { } twins)
            throw new ImportException($"'{string.Join("' and '", twins.Take(2).Select(Reject.Excerpt))}' would be one property: rename one of these columns");
        Notes.AddRange(_names.Assign([.. properties.Select(WithoutSlash)], IsMeant));

        bool IsMeant(string column, string property) => type?.Properties.Contains(property) == true || HasValuesOf(source, column, property, cancel);
    }

    // A field of the record is KEY/PROPERTY.
    private static string WithoutSlash(string column) => column.Replace('/', '-');

    // Earlier releases wrote Price € into Price. The same file then goes there again, since it overwrites nothing.
    private bool HasValuesOf(IImportSource source, string column, string property, CancellationToken cancel)
    {
        bool hasAny = false;
        foreach (var row in source.Rows().Where(row => row.Fields is not null).DistinctBy(KeyIn))
        {
            cancel.ThrowIfCancellationRequested();
            var (at, cell) = row.Fields!.Index().FirstOrDefault(field => WithoutSlash(field.Item.Key) == column);
            if (cell.Key is null || !_items.TryGetValue(KeyIn(row), out var item)) continue;
            var stored = item.Properties[property];
            if (!IsSame(stored, cell.Value) && !(stored is Literal.String text && text.Value == row.Texts?[at])) return false;
            hasAny |= stored is not null;
        }
        return hasAny;
    }

    // A key that is there counts before the value of the cell: 12.50 is a text in one file, and 12.5 in the next.
    private string KeyIn(ImportRow row)
    {
        int at = row.Fields!.Count - 1;
        while (at >= 0 && row.Fields[at].Key != _key) at--;
        if (at < 0) return "";
        string key = KeyOf(row.Fields[at].Value);
        if (_items.Count == 0 || key.Length == 0) return key;
        string? cell = row.Texts?[at];
        if (cell is [not CellText.Mark, ..] && _items.ContainsKey(cell)) return cell;
        // A Mac has letters with accents as two characters.
        if (!Ascii.IsValid(key) && Accents.Spellings(key).FirstOrDefault(_items.ContainsKey) is { } spelled) return spelled;
        if (cell != key) return key;
        string?[] dates = [DateSpelling.Read(key, dayFirst: true), DateSpelling.Read(key, dayFirst: false)];
        return dates.OfType<string>().Distinct().ToArray() is [var only] && _items.ContainsKey(only) ? only : key;
    }

    // Offers the columns that have another value in each row.
    private static ImportException NoKey(IImportSource source, string[] columns, CancellationToken cancel)
    {
        var keys = columns
            .Distinct(StringComparer.Ordinal)
            .ToDictionary(name => name, _ => new HashSet<string>(StringComparer.Ordinal), StringComparer.Ordinal);
        foreach (var row in source.Rows().Where(row => row.Fields is not null).TakeWhile(_ => keys.Count > 0))
        {
            cancel.ThrowIfCancellationRequested();
            var values = row.Fields!.ToLookup(field => field.Key, field => KeyOf(field.Value), StringComparer.Ordinal);
            foreach (var (name, seen) in keys)
            {
                string key = values[name].FirstOrDefault() ?? "";
                if (key.Length == 0 || !seen.Add(key)) keys.Remove(name);
            }
        }
        string[] unique = [.. columns.Where(keys.ContainsKey)];
        if (unique.Length > 0) return new("no column is called 'key' or 'id', to tell the items of a map apart", nameof(ImportOptions.Key), unique);
        return new(
            "no column tells all rows apart, as a map needs; a log takes them all. If the first row of each key will do",
            nameof(ImportOptions.Key),
            columns);
    }

    private async Task LookAtItemsAsync(ObjectHandle record, CancellationToken cancel)
    {
        var items = await record.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.Get(), null, cancel).ConfigureAwait(false);
        foreach (var item in items) _items.Add(item.Key, item);
        foreach (var item in _items.Values) foreach (var (name, _) in item.Properties.Entries) _names.Add(name);
        var fields = _items.Count > 0 ? [] : await new RecordHandle(record).FieldsAsync(cancel: cancel).ConfigureAwait(false);
        if (fields.Any(field => StoredItem.Of(field.Name).Key is null))
            throw new ImportException("the record has fields of its own, and is no map: import into another object");
        _isEmpty = fields.Count == 0 && !await record.AskAsync<bool>(new MapMessages.HadItems(), null, cancel).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override async Task TakeAsync(IReadOnlyList<ImportRow> rows, CancellationToken cancel)
    {
        var lines = new Dictionary<string, int>(StringComparer.Ordinal);
        var (changed, added) = (new List<StoredItem>(), new List<StoredItem>());
        foreach (var row in rows)
        {
            if (DifferenceOf(row) is not { } item) continue;
            lines.Add(item.Key, row.Line);
            (_items.ContainsKey(item.Key) ? changed : added).Add(item);
        }
        // What an item that was removed had is no part of one that comes in its place.
        if (!_isEmpty) added = [.. await Map!.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.New(added), null, cancel).ConfigureAwait(false)];
        string last = "";
        foreach (var batch in ItemBatches.Of([.. changed, .. added]))
        {
            // One that takes several operations is counted with the first.
            string[] keys = [.. batch.Select(item => item.Key).Where(key => key != last)];
            last = batch[^1].Key;
            int old = keys.Count(_items.ContainsKey);
            await WriteAsync(() => PutAsync(batch), batch.Max(item => lines[item.Key]), keys.Length - old, old).ConfigureAwait(false);
        }
    }

    // What has to be written for a row; null where it is not taken, or nothing differs.
    private StoredItem? DifferenceOf(ImportRow row)
    {
        if (!TryTake(row, out string key, out var properties, out string why))
        {
            Refuse(row.Line, why);
            return null;
        }
        Show(() => _keyIsProperty ? MapOf(properties) : MapOf(properties).With(_key!, key));
        var old = _items.GetValueOrDefault(key);
        var known = old?.Properties ?? Literal.Map.Empty;
        var itself = properties.Find(p => p.Key == ItselfColumn).Value ?? old?.Itself ?? Literal.Boolean.True;
        properties.RemoveAll(p => p.Key == ItselfColumn);
        // A spreadsheet has saved the barcode as 4.00638E+12, and the item still has all its digits.
        properties.RemoveAll(p => p.Value is Literal.String text && RoundedCode.IsOf(text.Value, known[p.Key]));
        Literal Written() => itself.Equals(Literal.Boolean.True)
            ? MapOf([.. known.Entries.ToArray().Select(p => KeyValuePair.Create(p.Key, (Literal?)p.Value)), .. properties])
            : itself;
        if (type?.WhyNot(Written()) is { } unfit)
        {
            Refuse(row.Line, unfit);
            return null;
        }
        properties.RemoveAll(p => IsSame(known[p.Key], p.Value));
        if (old is not null && properties.Count == 0 && IsSame(old.Itself, itself))
        {
            Keep();
            return null;
        }
        return new(key, itself, Literal.Map.FromPairs([.. properties.Select(p => KeyValuePair.Create(p.Key, p.Value ?? ItemJson.Absent))]));
    }

    // Of equal names the last one counts, and takes the others' place also where its cell is empty.
    private static Literal.Map MapOf(IReadOnlyList<KeyValuePair<string, Literal?>> properties)
    {
        var latest = properties.Reverse().DistinctBy(p => p.Key);
        return Literal.Map.FromPairs([.. latest.Where(p => p.Value is not null).Select(p => KeyValuePair.Create(p.Key, p.Value!))]);
    }

    // How many fields they take only the record knows.
    private async Task PutAsync(IReadOnlyList<StoredItem> items)
    {
        try
        {
            await Map!.ApplyAsync(new MapMessages.Put(items)).ConfigureAwait(false);
        }
        catch (HhsException more) when (more.Why == MapMessages.TooMuch)
        {
            foreach (var half in items.Chunk((items.Count + 1) / 2)) await PutAsync(half).ConfigureAwait(false);
        }
    }

    private bool TryTake(ImportRow row, out string key, out List<KeyValuePair<string, Literal?>> properties, out string why)
    {
        (key, properties, why) = ("", [], row.Problem ?? "");
        if (row.Problem is not null) return false;
        why = "it is no map of names and values";
        if (row.Fields is null) return false;
        key = KeyIn(row);
        if (IsRounded(key, row))
        {
            why = $"'{_key}' is {key}: a spreadsheet has cut digits off this key";
            return false;
        }
        foreach (var (column, value) in row.Fields)
        {
            if (column == _key && !_keyIsProperty) continue;
            string name = column == ItselfColumn ? column : _names.Of(WithoutSlash(column));
            why = $"'{Reject.Excerpt(column)}' cannot be a property: it has no name, or one that is too long";
            if (name.Length is 0 or >= RecordPayloads.NameUnitsMax) return false;
            if (value is not null && WhyNot(value) is { } large)
            {
                why = $"'{column}': {large}";
                return false;
            }
            properties.Add(new(name, value));
        }
        int longest = properties.Count == 0 ? 0 : properties.Max(p => p.Key.Length);
        if (key.Length == 0) why = $"'{_key}' is empty";
        else if (key.Length + 1 + longest > RecordPayloads.NameUnitsMax)
            why = $"the key and the name of a property have more than {RecordPayloads.NameUnitsMax - 1} characters together";
        else why = _keys.Add(key) ? "" : $"'{_key}' is '{Reject.Excerpt(key)}', as in a line before";
        return why.Length == 0;
    }

    // A key that is marked or named as a text is meant as it stands.
    private bool IsRounded(string key, ImportRow row) =>
        RoundedCode.Is(key) && !_items.ContainsKey(key) && row.Texts?.Contains(key) == true && !Options.Text.Contains(_key, StringComparer.OrdinalIgnoreCase);

    /// <summary>The key that a value stands for.</summary>
    public static string KeyOf(Literal? value) => value switch { null => "", Literal.String text => text.Value, _ => value.ToString() };

    /// <summary>Whether a column is taken for that of the keys if nobody says which.</summary>
    public static bool IsKey(string column) => column is KeyColumn or KeyBesideKey || IsId(column);

    /// <summary>Whether it is that one where none is called so.</summary>
    public static bool IsId(string column) => PropertyNames.AreSame(column, "id");

    private static bool IsSame(Literal? was, Literal? value)
    {
        if (value is null) return was is null || was.Equals(ItemJson.Null);
        return value.Equals(was) || IsSameNumber(value, was) || IsSameNumber(was, value);
    }

    // Apps keep 1.10 as text, see ItemJson.
    private static bool IsSameNumber(Literal? number, Literal? text)
    {
        if (number is not Literal.Number { Value: var value } || text is not Literal.String { Value: var written }) return false;
        return double.TryParse(written, NumberStyles.Float, CultureInfo.InvariantCulture, out double same) && same == value;
    }
}
