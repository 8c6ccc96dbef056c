using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Column of a table. It is stored as JSON in <c>hhs_tables</c>.</summary>
/// <param name="Property">The property's name in the object.</param>
/// <param name="Name">The column's name in SQL.</param>
/// <param name="Holds">The kinds of the column's values when the table was last filled.</param>
internal sealed record TableColumn(string Property, string Name, ColumnValues Holds = ColumnValues.Any)
{
    /// <summary>
    /// The part of an item that the column shows, such as its key or a property.
    /// The column's name does not tell, because an ordinary property can have the name of a built-in column, such as <c>key</c>.
    /// </summary>
    public ColumnRole Role { get; init; }

    /// <summary>The type that an app has declared for the column; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CellType? Type { get; init; }

    /// <summary>
    /// The property's default value, nullability and other details, if the table was created with <c>TableChoice.Typed</c>. Otherwise null.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TypedProperty? Typed { get; init; }

    /// <summary>
    /// Whether the column contains only values of its type. This is true for every property in a typed table, except those with a custom JSON converter.
    /// </summary>
    [JsonIgnore]
    public bool IsStrict => Typed is not null && Type is not null;

    /// <summary>
    /// Whether this is the <c>value</c> column of a collection of simple values, such as strings or numbers.
    /// An edit must then match the type of the existing values. It is false for a record's table, because each field can have its own type.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUniform { get; init; }

    /// <summary>
    /// The names of the text properties inside the column's JSON. Objects store a decimal as a string, so '1.10' can be text or a number.
    /// It stays a string in these properties, and is shown as a JSON number in all others. If this is null, all strings stay strings.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? NestedTexts { get; init; }
}

/// <summary>Part of an item that a column shows. The member names are stored in <c>hhs_tables</c>.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ColumnRole>))]
internal enum ColumnRole
{
    /// <summary>A property of the item.</summary>
    Property,

    /// <summary>The item's key.</summary>
    Key,

    /// <summary>The item's position in a list, counted from 1.</summary>
    Place,

    /// <summary>The author of a log's record.</summary>
    Author,

    /// <summary>The value of an item without properties. If a table also has items with a property named <c>value</c>, both share one column.</summary>
    Item,

    /// <summary>The overflow column, which contains all properties without their own column as JSON.</summary>
    Rest,
}

/// <summary>Kinds of values that were observed in a column. They determine the column's SQL type, and how written cells are converted.</summary>
[Flags]
internal enum ColumnValues
{
    /// <summary>No value has been observed yet. Earlier releases also used this member for a column with values of mixed kinds.</summary>
    Any = 0,

    /// <summary>True and false.</summary>
    Truths = 1,

    /// <summary>Lists and maps.</summary>
    Json = 2,

    /// <summary>Numbers such as 1.10, which objects store as strings to keep their digits. The column may contain ordinary numbers too.</summary>
    Decimals = 4,

    /// <summary>Strings that are not dates, times or decimals.</summary>
    Texts = 8,

    /// <summary>Numbers.</summary>
    Numbers = 16,

    /// <summary>Dates, stored as strings such as 2026-12-31.</summary>
    Dates = 32,

    /// <summary>Times without a time zone, stored as strings such as 2026-12-31T18:30:00.</summary>
    Times = 64,

    /// <summary>Times with a time zone, stored as strings such as 2026-12-31T18:30:00Z.</summary>
    ZonedTimes = 128,
}

/// <summary>Columns of one table. Derives the columns from the rows with which the table is filled, and assigns each cell to a column.</summary>
/// <param name="nameOf">Converts a property's name to an SQL name. A suffix is added if that name is already used.</param>
/// <param name="known">The columns of an existing table; empty for a new table.</param>
internal sealed class TableColumns(Func<string, string> nameOf, IReadOnlyList<TableColumn> known)
{
    private readonly Dictionary<(string, ColumnRole), int> _indexes = known.Select((column, i) => (SlotOf(column.Property, column.Role), i)).ToDictionary();
    private readonly List<TableColumn> _all = [.. known];
    private readonly List<ColumnStatistics> _statistics = [.. known.Select(_ => new ColumnStatistics())];
    private bool _isTyped = known.Any(column => column.Typed is not null);

    public IReadOnlyList<TableColumn> All => _all;

    /// <summary>
    /// Whether the rows must be examined to determine the columns or their types.
    /// This is false only for a typed table in which every property has a declared type.
    /// </summary>
    public bool DependsOnRows => !_isTyped || _all.Exists(column => column is { Role: ColumnRole.Property or ColumnRole.Item, IsStrict: false });

    /// <summary>
    /// Whether the set of columns is final. A row's properties without a column are then put in the JSON column <c>more</c>.
    /// Otherwise an untrusted peer could create thousands of columns.
    /// </summary>
    public bool IsClosed { get; set; } = known.Count > 0;

    /// <summary>
    /// Adds built-in columns by name. These are <c>key</c> or <c>name</c> for the row's key, <c>place</c> for the position in a list,
    /// <c>author</c> for a log record's author, and <c>value</c> for an item without properties.
    /// </summary>
    /// <param name="builtIn">The names of the built-in columns.</param>
    /// <param name="holds">The kinds of values in these columns. The column place always contains numbers.</param>
    public void AddBuiltIn(IEnumerable<string> builtIn, ColumnValues holds = ColumnValues.Any)
    {
        foreach (string name in builtIn)
        {
            var role = name switch { "place" => ColumnRole.Place, "author" => ColumnRole.Author, Value => ColumnRole.Item, _ => ColumnRole.Key };
            Declare(name, role, role == ColumnRole.Place ? ColumnValues.Numbers : holds);
        }
    }

    /// <summary>Adds a column for each of an app's properties, even if no row has it. Existing columns get the declared types.</summary>
    public void Declare(IEnumerable<(string Property, CellType? Type)> properties)
    {
        foreach (var (property, type) in properties)
        {
            Declare(property, ColumnRole.Property, type?.Holds ?? ColumnValues.Any);
            int column = _indexes[(property, ColumnRole.Property)];
            _all[column] = _all[column] with { Type = type, Role = ColumnRole.Property };
        }
    }

    /// <summary>
    /// Adds a column for each property of a typed table's .NET type. An existing column is reused if it already has the SQL name that the property would get.
    /// </summary>
    public void DeclareTyped(IReadOnlyList<TableColumn> wanted)
    {
        _isTyped = true;
        foreach (var (property, type, typed) in wanted.Select(column => (column.Property, column.Type, column.Typed)))
        {
            string name = nameOf(property);
            bool IsNamesake(TableColumn other) => other.Role is ColumnRole.Property or ColumnRole.Item
                && other.Name.Equals(name, StringComparison.OrdinalIgnoreCase) && wanted.All(each => each.Property != other.Property);
            int column = _indexes.GetValueOrDefault((property, ColumnRole.Property), _all.FindIndex(IsNamesake));
            if (column < 0) column = Add(property, ColumnRole.Property);
            var holds = type?.Holds ?? (_all[column].IsStrict ? ColumnValues.Any : _all[column].Holds);
            _indexes.Remove((_all[column].Property, ColumnRole.Property));
            _indexes[(property, ColumnRole.Property)] = column;
            _all[column] = new(property, _all[column].Name, holds) { Type = type, Typed = typed };
        }
        Declare(More, ColumnRole.Rest, ColumnValues.Json);
    }

    /// <summary>Assigns a row's cells to columns, and returns the values by column index.</summary>
    /// <param name="cells">The cells.</param>
    /// <param name="fits">Returns whether the column at an index can store a value. If not, the value goes into the JSON column <c>more</c>.</param>
    public IReadOnlyDictionary<int, Literal> Place(IEnumerable<Cell> cells, Func<int, Literal, bool>? fits = null)
    {
        var overflow = new List<KeyValuePair<string, Literal>>();
        var placed = new Dictionary<int, Literal>();
        foreach (var (name, value, role, isField) in _isTyped ? PlaceStrict([.. cells], placed) : cells)
        {
            if (value is null || value.Equals(ItemJson.Null) || value.Equals(ItemJson.Absent)) continue;
            bool hasColumn = _indexes.TryGetValue(SlotOf(name, role), out int column) || TryAdd(name, role, out column);
            if (hasColumn && !_all[column].IsStrict && fits?.Invoke(column, value) != false)
            {
                if (!IsClosed && role == ColumnRole.Property && _all[column].Role == ColumnRole.Item) _all[column] = _all[column] with { Role = role };
                if (!IsClosed) _statistics[column].Add(value, isField);
                placed[column] = value;
            }
            else overflow.Add(new(name, value));
        }
        if (overflow.Count == 0) return placed;
        placed[_indexes.TryGetValue((More, ColumnRole.Rest), out int rest) ? rest : Add(More, ColumnRole.Rest)] = Literal.Map.FromPairs([.. overflow]);
        return placed;
    }

    /// <summary>Finalizes the set of columns, so that rows can add no more. Each column's type is then inferred from its observed values.</summary>
    /// <param name="canChange">Receives a column's index and its inferred form. It returns false to keep the column unchanged.</param>
    public void Close(Func<int, TableColumn, bool>? canChange = null)
    {
        IsClosed = true;
        for (int i = 0; i < _all.Count; i++)
        {
            var inferred = _statistics[i].Describe(_all[i]);
            if (canChange?.Invoke(i, inferred) != false) _all[i] = inferred;
        }
    }

    /// <summary>The columns that contain a number stored as a string. Objects store a number such as 1.10 that way to keep its digits.</summary>
    public IEnumerable<TableColumn> WithStoredNumbers => _all.Where((_, i) => _statistics[i].HasStoredNumbers);

    public static string Json(Literal value) => System.Text.Encoding.UTF8.GetString(ItemJson.Write(JsonText.Write(value)));

    // Converts the cells that belong to columns with a declared type, and adds them to `placed` by column index. Returns the remaining cells.
    private List<Cell> PlaceStrict(Cell[] cells, Dictionary<int, Literal> placed)
    {
        var names = Array.ConvertAll(cells, cell => cell.Role == ColumnRole.Property ? cell.Name : null);
        var (remaining, isShown) = (new List<Cell>(), new bool[cells.Length]);
        for (int i = 0; i < _all.Count; i++)
        {
            if (_all[i] is not { Typed: { } typed, Type: var type } column) continue;
            int found = TypedProperty.Find(column, names, _all);
            var stored = found < 0 ? null : cells[found].Value;
            var cell = stored is null || type is null ? stored : TypedCells.ToCell(type, stored);
            bool isNull = typed.IsNullable && ItemJson.Null.Equals(stored);
            if (found >= 0) isShown[found] |= cell is not null || isNull;
            if (type is null) remaining.Add(new(column.Property, cell ?? typed.Missing));
            else if (!isNull && (cell ?? (typed.Missing is { } missing ? TypedCells.ToCell(type, missing) : null)) is { } shown) placed[i] = shown;
        }
        for (int i = 0; i < cells.Length; i++) if (!isShown[i]) remaining.Add(cells[i]);
        return remaining;
    }

    private static (string, ColumnRole) SlotOf(string property, ColumnRole role) => (property, role == ColumnRole.Item ? ColumnRole.Property : role);

    private void Declare(string property, ColumnRole role, ColumnValues holds)
    {
        if (_indexes.ContainsKey(SlotOf(property, role))) return;
        int column = Add(property, role);
        _all[column] = _all[column] with { Holds = holds };
    }

    private bool TryAdd(string property, ColumnRole role, out int column)
    {
        bool isFree = !IsClosed && !_isTyped && _all.Count < ColumnsMax;
        column = isFree ? Add(property, role) : -1;
        return isFree;
    }

    // Adds a column with a unique SQL name, and returns its index. Names are compared without case, because databases ignore the case of unquoted names.
    private int Add(string property, ColumnRole role)
    {
        string plain = SqlText.NameOf(property), name = nameOf(property);
        bool IsBuiltIn(TableColumn other) => other.Role is ColumnRole.Key or ColumnRole.Place or ColumnRole.Author;
        if (_all.Exists(other => IsBuiltIn(other) && other.Name.Equals(name, StringComparison.OrdinalIgnoreCase))) name += "_";
        for (int i = 2; _all.Exists(other => other.Name.Equals(name, StringComparison.OrdinalIgnoreCase)); i++) name = $"{nameOf(plain)}_{i}";
        _all.Add(new(property, name) { Role = role });
        _statistics.Add(new());
        return _indexes[SlotOf(property, role)] = _all.Count - 1;
    }

    private const int ColumnsMax = 200;

    /// <summary>The name of the overflow column, which contains the properties without their own column.</summary>
    public const string More = "more";

    /// <summary>The name of the column for items without properties.</summary>
    public const string Value = "value";
}
