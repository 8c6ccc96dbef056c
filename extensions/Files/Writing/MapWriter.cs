using System.Globalization;
using System.Text;
using Hhs.Actors.Node;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>Imports rows as the items of a map. One column holds the keys, and the other columns are the items' properties.</summary>
/// <param name="map">The replicated object that stores the map, or null if the map has not been created yet.</param>
/// <param name="type">The app's item type, or null if it is unknown.</param>
/// <param name="options">The import options.</param>
/// <remarks>An empty cell removes the property's value, and never creates a property. Properties without a column in the file are unchanged.</remarks>
internal class MapWriter(ObjectHandle? map, ItemType? type, ImportOptions options) : RowWriter(options)
{
    private readonly HashSet<string> _keys = new(StringComparer.Ordinal);
    private readonly PropertyNames _names = new();
    private readonly Dictionary<string, StoredItem> _items = new(StringComparer.Ordinal);
    private bool _isEmpty = true, _keyIsProperty;
    private string? _key;

    /// <inheritdoc/>
    public override string? ValueName => null;

    /// <summary>The replicated object that stores the map. Null until the map has been created.</summary>
    public ObjectHandle? Map { get; set; } = map;

    /// <summary>
    /// The name of the column that holds each map item's key in an export. On import, this column supplies the key and is not stored as a property.
    /// </summary>
    public const string KeyColumn = "key";

    /// <summary>The name of the key column if the items also have a property named <c>key</c>.</summary>
    public const string KeyBesideKey = "key/";

    /// <summary>The name of the column for items that are plain values without properties. No property can have this name.</summary>
    public const string ItselfColumn = "value/";

    /// <inheritdoc/>
    public override async Task BeginAsync(IImportSource source, CancellationToken cancel)
    {
        foreach (string name in type?.Properties ?? []) _names.Add(name);
        string[] all = ColumnsOf(source), columns = [.. all.Where(column => column != RowVersion.Column)];
        HasVersions = all.Contains(RowVersion.Column);
        if (Map is not null) await LoadItemsAsync(Map, cancel).ConfigureAwait(false);
        if (Options.Key is { } requested) _key = PropertyNames.Find(columns, requested);
        else if (columns.Contains(KeyBesideKey)) _key = KeyBesideKey;
        else _key = PropertyNames.Find(columns, KeyColumn) ?? PropertyNames.Find(columns, "id");
        if (_key is null)
            throw Options.Key is null ? NoKeyError(source, columns, cancel) : new($"there is no column '{Options.Key}'", nameof(ImportOptions.Key), columns);
        _keyIsProperty = _key is not (KeyBesideKey or KeyColumn) && (_names.Has(_key) || (TakesNewProperties && !PropertyNames.AreSame(_key, KeyColumn)));
        string[] properties = [.. columns.Distinct().Where(column => column != ItselfColumn && (column != _key || _keyIsProperty))];
        if (properties.GroupBy(WithoutSlash).FirstOrDefault(same => same.Count() > 1) is { } duplicates)
            throw new ImportException(
                $"'{string.Join("' and '", duplicates.Take(2).Select(Reject.Excerpt))}' would be one property: rename one of these columns");
        if (!TakesNewProperties) RequireKnown(properties.Intersect(source.Columns.Where(column => column.Kind != "nothing").Select(column => column.Name)));
        Notes.AddRange(_names.Assign([.. properties.Select(WithoutSlash)], IsMeant));
        if (!_isEmpty) await FindOutdatedAsync(source, rows => FindOutdatedInAsync(rows, cancel), cancel).ConfigureAwait(false);
        _keys.Clear();

        bool IsMeant(string column, string property) => type?.Properties.Contains(property) == true || HasValuesOf(source, column, property, cancel);
    }

    /// <summary>The items that the map had when the import began.</summary>
    protected IReadOnlyDictionary<string, StoredItem> Items => _items;

    /// <summary>True if the file has the column of <see cref="RowVersion"/>.</summary>
    protected bool HasVersions { get; private set; }

    /// <summary>True if a column may become a property that neither the item type nor an item has.</summary>
    protected virtual bool TakesNewProperties => true;

    /// <summary>Returns true if a property is a shared text, which may be longer than other values.</summary>
    protected virtual bool IsSharedText(string property) => false;

    /// <summary>Returns the value to store for a cell.</summary>
    protected virtual Literal? ValueOf(string key, string property, Literal? value, string? text) => value;

    /// <summary>Returns the text of the cell that gives a property, or null for a row of JSON.</summary>
    protected string? TextOf(ImportRow row, string property) =>
        row.Texts?.Where((_, i) => _names.Of(WithoutSlash(row.Fields![i].Key)) == property).LastOrDefault();

    private void RequireKnown(IEnumerable<string> columns)
    {
        if (columns.FirstOrDefault(column => !_names.Has(WithoutSlash(column))) is not { } unknown) return;
        string fields = string.Join(", ", type!.Properties);
        throw new ImportException($"the map has no field for the column '{Reject.Excerpt(unknown)}': rename or delete the column. The fields are {fields}");
    }

    // Replaces the slashes in a column name, so that it can be a property name.
    // A map stores each property under the name KEY/PROPERTY, so the slash is reserved.
    private static string WithoutSlash(string column) => column.Replace('/', '-');

    // Returns true if the stored items already have the column's values in the given property.
    // For example, earlier releases imported the column "Price €" into the property "Price".
    // A repeated import of that file can safely keep using "Price", because no value would change.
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

    // Returns the map key of a row. If an existing item has the same key written differently, returns that item's key.
    // For example, the cell 12.50 can be read as the text "12.50" in one file, but as the number 12.5 in the next.
    private string KeyIn(ImportRow row)
    {
        int at = row.Fields!.Count - 1;
        while (at >= 0 && row.Fields[at].Key != _key) at--;
        if (at < 0) return "";
        string key = KeyOf(row.Fields[at].Value);
        if (_items.Count == 0 || key.Length == 0) return key;
        string? cell = row.Texts?[at];
        if (cell is [not CellText.Mark, ..] && _items.ContainsKey(cell)) return cell;
        // Also look for the key in other Unicode normalization forms, because macOS writes an accented letter as two code points.
        if (!Ascii.IsValid(key) && NameNormalizer.Spellings(key).FirstOrDefault(_items.ContainsKey) is { } spelled) return spelled;
        if (cell != key) return key;
        string?[] dates = [DateSpelling.Read(key, dayFirst: true), DateSpelling.Read(key, dayFirst: false)];
        return dates.OfType<string>().Distinct().ToArray() is [var only] && _items.ContainsKey(only) ? only : key;
    }

    // Creates the exception for a missing key column. It suggests the columns whose values are unique.
    private static ImportException NoKeyError(IImportSource source, string[] columns, CancellationToken cancel)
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

    private async Task LoadItemsAsync(ObjectHandle record, CancellationToken cancel)
    {
        var items = await record.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.Get(), null, cancel).ConfigureAwait(false);
        foreach (var item in items) _items.Add(item.Key, item);
        foreach (var item in _items.Values) foreach (var (name, _) in item.Properties.Entries) _names.Add(name);
        _isEmpty = _items.Count == 0 && !await HadItemsAsync(record, cancel).ConfigureAwait(false);
    }

    /// <summary>Returns true if a map that is empty now may have had items.</summary>
    protected virtual async Task<bool> HadItemsAsync(ObjectHandle record, CancellationToken cancel)
    {
        var fields = await new RecordHandle(record).FieldsAsync(cancel: cancel).ConfigureAwait(false);
        if (fields.Any(field => StoredItem.Of(field.Name).Key is null))
            throw new ImportException("the target is a record with its own fields, not a map: import into another object");
        return fields.Count > 0 || await record.AskAsync<bool>(new MapMessages.HadItems(), null, cancel).ConfigureAwait(false);
    }

    private async Task FindOutdatedInAsync(ImportRow[] rows, CancellationToken cancel)
    {
        var changes = new Dictionary<string, (int Line, StoredItem Item)>(StringComparer.Ordinal);
        foreach (var row in rows)
        {
            if (!TryReadRow(row, out string key, out var properties, out _) || ChangeOf(key, properties) is not { } change) continue;
            if (!TryFindOutdatedByVersion(row, change)) changes.Add(key, (row.Line, change));
        }
        if (changes.Count == 0) return;
        foreach (var past in await PastOfAsync([.. changes.Values.Select(change => change.Item)], cancel).ConfigureAwait(false))
        {
            var (line, change) = changes[past.Key];
            if (past.Itself is null) Outdated.AddRow(line, past.Key);
            if (past.Itself is null || !_items.TryGetValue(past.Key, out var present)) continue;
            if (!IsSame(present.Itself, change.Itself)) Outdated.AddIfPast(line, past.Key, new(ItselfColumn, change.Itself!), present.Itself, past.Itself);
            foreach (var cell in change.Properties.Entries) Outdated.AddIfPast(line, past.Key, cell, present.Properties[cell.Key], past.Properties[cell.Key]);
        }
    }

    /// <summary>Notes the outdated cells of a row that says which version it was exported from. Returns false for any other row.</summary>
    protected virtual bool TryFindOutdatedByVersion(ImportRow row, StoredItem change) => false;

    /// <summary>Returns the overwritten values of items, in the form of <see cref="PastMessages.ItemValues"/>.</summary>
    protected virtual Task<IReadOnlyList<StoredItem>> PastOfAsync(StoredItem[] changes, CancellationToken cancel) =>
        Map!.AskAsync<IReadOnlyList<StoredItem>>(new PastMessages.ItemValues(changes), null, cancel);

    /// <inheritdoc/>
    public override Task ImportAsync(IReadOnlyList<ImportRow> rows, CancellationToken cancel)
    {
        var lines = new Dictionary<string, int>(StringComparer.Ordinal);
        var items = new List<StoredItem>();
        foreach (var row in rows)
        {
            if (DifferenceOf(row) is not { } item) continue;
            lines.Add(item.Key, row.Line);
            items.Add(item);
        }
        return WriteItemsAsync(items, lines, cancel);
    }

    /// <summary>Writes new items, and the changed properties of others. <paramref name="lines"/> has the line of each key.</summary>
    protected virtual async Task WriteItemsAsync(List<StoredItem> items, Dictionary<string, int> lines, CancellationToken cancel)
    {
        var (changed, added) = (items.FindAll(item => _items.ContainsKey(item.Key)), items.FindAll(item => !_items.ContainsKey(item.Key)));
        // A removed item with the same key may have left properties behind. Let the map extend each new item so that it clears those properties.
        if (!_isEmpty) added = [.. await Map!.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.New(added), null, cancel).ConfigureAwait(false)];
        string last = "";
        foreach (var batch in ItemBatches.Of([.. changed, .. added]))
        {
            // A large item can be split over several batches. Count such an item only in its first batch.
            string[] keys = [.. batch.Select(item => item.Key).Where(key => key != last)];
            last = batch[^1].Key;
            int old = keys.Count(_items.ContainsKey);
            await WriteAsync(() => PutAsync(batch), batch.Max(item => lines[item.Key]), keys.Length - old, old).ConfigureAwait(false);
        }
    }

    // Returns the changes to write for a row. Returns null if the row is rejected or already stored.
    private StoredItem? DifferenceOf(ImportRow row)
    {
        if (!TryReadRow(row, out string key, out var properties, out string why))
        {
            RejectRow(row.Line, why);
            return null;
        }
        if (Outdated.ConflictIn(row.Line) is { } conflict)
        {
            RejectRow(row.Line, conflict);
            return null;
        }
        AddToPreview(() => _keyIsProperty ? MapOf(properties) : MapOf(properties).With(_key!, key));
        properties.RemoveAll(p => Outdated.Has(row.Line, p.Key));
        if (Outdated.Has(row.Line) || ChangeOf(key, properties) is not { } change)
        {
            CountUnchanged();
            return null;
        }
        if (type?.Validate(ValueAfter(change)) is not { } invalidReason) return Complete(change);
        RejectRow(row.Line, invalidReason);
        return null;
    }

    // The app's function can turn a cell into the stored value, such as a name into its id.
    private StoredItem? Complete(StoredItem change)
    {
        if (type?.Complete?.Invoke(change, ValueAfter(change)) is not { } completed) return change;
        if (!_items.TryGetValue(change.Key, out var stored) || !ValueAfter(completed).Equals(ValueAfter(stored))) return completed;
        CountUnchanged();
        return null;
    }

    // Returns the cells that differ from the stored item, or null if there are none.
    private StoredItem? ChangeOf(string key, List<KeyValuePair<string, Literal?>> properties)
    {
        var old = _items.GetValueOrDefault(key);
        var known = old?.Properties ?? Literal.Map.Empty;
        var itself = properties.Find(p => p.Key == ItselfColumn).Value ?? old?.Itself ?? Literal.Boolean.True;
        properties.RemoveAll(p => p.Key == ItselfColumn);
        // Keep a stored barcode with all its digits if a spreadsheet has rounded the cell to 4.00638E+12.
        properties.RemoveAll(p => p.Value is Literal.String text && RoundedCode.IsRoundingOf(text.Value, known[p.Key]));
        properties.RemoveAll(p => IsSame(known[p.Key], p.Value));
        if (old is not null && properties.Count == 0 && IsSame(old.Itself, itself)) return null;
        return new(key, itself, Literal.Map.FromPairs([.. properties.Select(p => KeyValuePair.Create(p.Key, p.Value ?? ItemJson.Absent))]));
    }

    private Literal ValueAfter(StoredItem change)
    {
        if (!change.Itself!.Equals(Literal.Boolean.True)) return change.Itself;
        var known = _items.GetValueOrDefault(change.Key)?.Properties ?? Literal.Map.Empty;
        var merged = Literal.Map.FromPairs([.. known.Entries, .. change.Properties.Entries]);
        return Literal.Map.FromPairs([.. merged.Entries.ToArray().Where(StoredItem.IsPresent)]);
    }

    // If a name occurs several times, the last occurrence wins, even if its cell is empty.
    private static Literal.Map MapOf(IReadOnlyList<KeyValuePair<string, Literal?>> properties)
    {
        var latest = properties.Reverse().DistinctBy(p => p.Key);
        return Literal.Map.FromPairs([.. latest.Where(p => p.Value is not null).Select(p => KeyValuePair.Create(p.Key, p.Value!))]);
    }

    // Writes a batch of items. If the map refuses the batch as too large, each half is written separately.
    // The size cannot be checked here, because only the map knows how many fields the items need.
    private async Task PutAsync(IReadOnlyList<StoredItem> items)
    {
        try
        {
            await Map!.ApplyAsync(new MapMessages.Put(items)).ConfigureAwait(false);
        }
        catch (HhsException tooLarge) when (tooLarge.Why == MapMessages.TooMuch)
        {
            foreach (var half in items.Chunk((items.Count + 1) / 2)) await PutAsync(half).ConfigureAwait(false);
        }
    }

    private bool TryReadRow(ImportRow row, out string key, out List<KeyValuePair<string, Literal?>> properties, out string why)
    {
        (key, properties, why) = ("", [], row.Problem ?? "");
        if (row.Problem is not null) return false;
        why = "it is not a map of names and values";
        if (row.Fields is null) return false;
        key = KeyIn(row);
        if (IsRounded(key, row))
        {
            why = $"'{_key}' is {key}: a spreadsheet has cut digits off this key";
            return false;
        }
        foreach (var (i, (column, value)) in row.Fields.Index())
        {
            if ((column == _key && !_keyIsProperty) || column == RowVersion.Column) continue;
            string name = column == ItselfColumn ? column : _names.Of(WithoutSlash(column));
            why = $"'{Reject.Excerpt(column)}' cannot be a property: it has no name, or one that is too long";
            if (name.Length is 0 or >= RecordPayloads.NameUnitsMax) return false;
            if (value is not null && !IsSharedText(name) && SizeError(value) is { } sizeError)
            {
                why = $"'{column}': {sizeError}";
                return false;
            }
            properties.Add(new(name, ValueOf(key, name, value, row.Texts?[i])));
        }
        int longest = properties.Count == 0 ? 0 : properties.Max(p => p.Key.Length);
        if (key.Length == 0) why = $"'{_key}' is empty";
        else if (key.Length + 1 + longest > RecordPayloads.NameUnitsMax)
            why = $"the key and the name of a property have more than {RecordPayloads.NameUnitsMax - 1} characters together";
        else why = _keys.Add(key) ? "" : $"'{_key}' is '{Reject.Excerpt(key)}', as in a line before";
        return why.Length == 0;
    }

    // Returns true if the key is new and looks like a long number that a spreadsheet has rounded, such as 4.00638E+12.
    // Returns false if the cell is escaped as text, or if ImportOptions.Text lists the key column.
    private bool IsRounded(string key, ImportRow row) =>
        RoundedCode.Is(key) && !_items.ContainsKey(key) && row.Texts?.Contains(key) == true && !Options.Text.Contains(_key, StringComparer.OrdinalIgnoreCase);

    /// <summary>Converts a cell's value to a map key.</summary>
    public static string KeyOf(Literal? value) => value switch { null => "", Literal.String text => text.Value, _ => value.ToString() };

    /// <summary>Returns true if a column is used as the key column by default.</summary>
    public static bool IsKey(string column) => column is KeyColumn or KeyBesideKey || IsId(column);

    /// <summary>Returns true for the <c>id</c> column, which holds the keys if no column is named <c>key</c>.</summary>
    public static bool IsId(string column) => PropertyNames.AreSame(column, "id");

    /// <summary>Returns true if a cell has a stored value. A null value is an empty cell.</summary>
    public static bool IsSame(Literal? stored, Literal? value)
    {
        if (value is null) return stored is null || stored.Equals(ItemJson.Null);
        return value.Equals(stored) || IsSameNumber(value, stored) || IsSameNumber(stored, value);
    }

    // Returns true if `text` is a string with the same numeric value as `number`.
    // This is needed because a C# decimal such as 1.10 is stored as a string, to keep its trailing zero. See ItemJson.
    private static bool IsSameNumber(Literal? number, Literal? text)
    {
        if (number is not Literal.Number { Value: var value } || text is not Literal.String { Value: var written }) return false;
        return double.TryParse(written, NumberStyles.Float, CultureInfo.InvariantCulture, out double same) && same == value;
    }
}
