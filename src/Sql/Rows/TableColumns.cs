using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Model.Json;

namespace Hhs.Sql;

/// <summary>Column of a table.</summary>
/// <param name="Property">What the object calls it.</param>
/// <param name="Name">What it is called in SQL.</param>
/// <param name="Holds">The kinds of its values when its table was last filled.</param>
internal sealed record TableColumn(string Property, string Name, ColumnValues Holds = ColumnValues.Any)
{
    /// <summary>The part of an item that it shows. Names say nothing about that: a property can be called key, value or more.</summary>
    public ColumnRole Role { get; init; }

    /// <summary>The type that an app has named for it; null if none has.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CellType? Type { get; init; }

    /// <summary>Its property, if the table is typed; else null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TypedProperty? Typed { get; init; }

    /// <summary>Whether it holds values of its type only. In a typed table all do, except where a converter decides what a property's JSON is.</summary>
    [JsonIgnore]
    public bool IsStrict => Typed is not null && Type is not null;

    /// <summary>Whether it shows items without properties that are meant to be of one kind. The fields of a record are not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUniform { get; init; }

    /// <summary>The properties within its JSON that hold texts. In all others '1.10' is a decimal. Null if nobody has looked: then all stay texts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? NestedTexts { get; init; }
}

/// <summary>Part of an item that a column shows.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ColumnRole>))]
internal enum ColumnRole
{
    /// <summary>One of its properties.</summary>
    Property,

    /// <summary>Its key.</summary>
    Key,

    /// <summary>Its place in a list, from 1.</summary>
    Place,

    /// <summary>The author of a log's record.</summary>
    Author,

    /// <summary>The item itself, which has no properties. In a table with both kinds of items it shares a column with the property <c>value</c>.</summary>
    Item,

    /// <summary>All properties that have no column, as JSON.</summary>
    Rest,
}

/// <summary>Kinds of values that databases do not tell apart, or have to.</summary>
[Flags]
internal enum ColumnValues
{
    /// <summary>None yet. Earlier releases noted different ones so, too.</summary>
    Any = 0,

    /// <summary>True and false.</summary>
    Truths = 1,

    /// <summary>Lists and maps.</summary>
    Json = 2,

    /// <summary>Numbers such as 1.10, which are texts since JSON has none that is written so; and others.</summary>
    Decimals = 4,

    /// <summary>Texts.</summary>
    Texts = 8,

    /// <summary>Numbers.</summary>
    Numbers = 16,

    /// <summary>Texts such as 2026-12-31.</summary>
    Dates = 32,

    /// <summary>Texts such as 2026-12-31T18:30:00.</summary>
    Times = 64,

    /// <summary>The same with a zone.</summary>
    ZonedTimes = 128,
}

/// <summary>Columns of one table, which follow from its first rows.</summary>
/// <param name="nameOf">What a property is called in SQL, where no other is called so.</param>
/// <param name="known">Those of a table that is there.</param>
internal sealed class TableColumns(Func<string, string> nameOf, IReadOnlyList<TableColumn> known)
{
    private readonly Dictionary<(string, ColumnRole), int> _numbers = known.Select((column, i) => (SlotOf(column.Property, column.Role), i)).ToDictionary();
    private readonly List<TableColumn> _all = [.. known];
    private readonly List<SeenValues> _seen = [.. known.Select(_ => new SeenValues())];
    private bool _isTyped = known.Any(column => column.Typed is not null);

    public IReadOnlyList<TableColumn> All => _all;

    /// <summary>Whether rows say something about the columns. In a typed table they seldom do.</summary>
    public bool FollowsRows => !_isTyped || _all.Exists(column => column is { Role: ColumnRole.Property or ColumnRole.Item, IsStrict: false });

    /// <summary>Whether rows add none any more: what they have besides goes into one for the rest. A stranger could make thousands.</summary>
    public bool IsClosed { get; set; } = known.Count > 0;

    /// <summary>Makes the columns that an object has of itself: key or name, place, author, and value for items without properties.</summary>
    /// <param name="own">Their names.</param>
    /// <param name="holds">The values of those that are not the place.</param>
    public void Open(IEnumerable<string> own, ColumnValues holds = ColumnValues.Any)
    {
        foreach (string name in own)
        {
            var role = name switch { "place" => ColumnRole.Place, "author" => ColumnRole.Author, Value => ColumnRole.Item, _ => ColumnRole.Key };
            Begin(name, role, role == ColumnRole.Place ? ColumnValues.Numbers : holds);
        }
    }

    /// <summary>Makes the columns of an app's properties, whatever rows bring. Those that are there get their types.</summary>
    public void Begin(IEnumerable<(string Property, CellType? Type)> properties)
    {
        foreach (var (property, type) in properties)
        {
            Begin(property, ColumnRole.Property, type?.Holds ?? ColumnValues.Any);
            int column = _numbers[(property, ColumnRole.Property)];
            _all[column] = _all[column] with { Type = type, Role = ColumnRole.Property };
        }
    }

    /// <summary>Makes the columns of a typed table. One that is there under a property's name in SQL becomes that property's.</summary>
    public void BeginTyped(IReadOnlyList<TableColumn> wanted)
    {
        _isTyped = true;
        foreach (var (property, type, typed) in wanted.Select(column => (column.Property, column.Type, column.Typed)))
        {
            string name = nameOf(property);
            bool IsNamesake(TableColumn other) => other.Role is ColumnRole.Property or ColumnRole.Item
                && other.Name.Equals(name, StringComparison.OrdinalIgnoreCase) && wanted.All(each => each.Property != other.Property);
            int column = _numbers.GetValueOrDefault((property, ColumnRole.Property), _all.FindIndex(IsNamesake));
            if (column < 0) column = Add(property, ColumnRole.Property);
            var holds = type?.Holds ?? (_all[column].IsStrict ? ColumnValues.Any : _all[column].Holds);
            _numbers.Remove((_all[column].Property, ColumnRole.Property));
            _numbers[(property, ColumnRole.Property)] = column;
            _all[column] = new(property, _all[column].Name, holds) { Type = type, Typed = typed };
        }
        Begin(More, ColumnRole.Rest, ColumnValues.Json);
    }

    /// <summary>The cells of a row by their columns.</summary>
    /// <param name="cells">The cells.</param>
    /// <param name="fits">Whether the column of that number can hold a value; else that goes to the rest.</param>
    public IReadOnlyDictionary<int, Literal> Place(IEnumerable<Cell> cells, Func<int, Literal, bool>? fits = null)
    {
        var more = new List<KeyValuePair<string, Literal>>();
        var placed = new Dictionary<int, Literal>();
        foreach (var (name, value, role, isField) in _isTyped ? PlaceStrict([.. cells], placed) : cells)
        {
            if (value is null || value.Equals(ItemJson.Null) || value.Equals(ItemJson.Absent)) continue;
            bool hasColumn = _numbers.TryGetValue(SlotOf(name, role), out int column) || TryAdd(name, role, out column);
            if (hasColumn && !_all[column].IsStrict && fits?.Invoke(column, value) != false)
            {
                if (!IsClosed && role == ColumnRole.Property && _all[column].Role == ColumnRole.Item) _all[column] = _all[column] with { Role = role };
                if (!IsClosed) _seen[column].Add(value, isField);
                placed[column] = value;
            }
            else more.Add(new(name, value));
        }
        if (more.Count == 0) return placed;
        placed[_numbers.TryGetValue((More, ColumnRole.Rest), out int rest) ? rest : Add(More, ColumnRole.Rest)] = Literal.Map.FromPairs([.. more]);
        return placed;
    }

    /// <summary>All first rows are there: each column notes what they have shown.</summary>
    /// <param name="canChange">Whether the column of that number can become the one that its values ask for.</param>
    public void Close(Func<int, TableColumn, bool>? canChange = null)
    {
        IsClosed = true;
        for (int i = 0; i < _all.Count; i++)
        {
            var seen = _seen[i].Describe(_all[i]);
            if (canChange?.Invoke(i, seen) != false) _all[i] = seen;
        }
    }

    /// <summary>The columns whose first rows have numbers that are stored as texts.</summary>
    public IEnumerable<TableColumn> WithStoredNumbers => _all.Where((_, i) => _seen[i].HasStoredNumbers);

    public static string Json(Literal value) => System.Text.Encoding.UTF8.GetString(ItemJson.Write(JsonText.Write(value)));

    // Answers the cells that are left for other columns.
    private List<Cell> PlaceStrict(Cell[] cells, Dictionary<int, Literal> placed)
    {
        var names = Array.ConvertAll(cells, cell => cell.Role == ColumnRole.Property ? cell.Name : null);
        var (left, isShown) = (new List<Cell>(), new bool[cells.Length]);
        for (int i = 0; i < _all.Count; i++)
        {
            if (_all[i] is not { Typed: { } typed, Type: var type } column) continue;
            int found = TypedProperty.Find(column, names, _all);
            var stored = found < 0 ? null : cells[found].Value;
            var cell = stored is null || type is null ? stored : TypedCells.Show(type, stored);
            bool isNull = typed.IsNullable && ItemJson.Null.Equals(stored);
            if (found >= 0) isShown[found] |= cell is not null || isNull;
            if (type is null) left.Add(new(column.Property, cell ?? typed.Missing));
            else if (!isNull && (cell ?? (typed.Missing is { } missing ? TypedCells.Show(type, missing) : null)) is { } shown) placed[i] = shown;
        }
        for (int i = 0; i < cells.Length; i++) if (!isShown[i]) left.Add(cells[i]);
        return left;
    }

    private static (string, ColumnRole) SlotOf(string property, ColumnRole role) => (property, role == ColumnRole.Item ? ColumnRole.Property : role);

    private void Begin(string property, ColumnRole role, ColumnValues holds)
    {
        if (_numbers.ContainsKey(SlotOf(property, role))) return;
        int column = Add(property, role);
        _all[column] = _all[column] with { Holds = holds };
    }

    private bool TryAdd(string property, ColumnRole role, out int column)
    {
        bool isFree = !IsClosed && !_isTyped && _all.Count < ColumnsMax;
        column = isFree ? Add(property, role) : -1;
        return isFree;
    }

    // No database tells letters from capitals where nobody quotes.
    private int Add(string property, ColumnRole role)
    {
        string plain = SqlText.NameOf(property), name = nameOf(property);
        bool IsOwn(TableColumn other) => other.Role is ColumnRole.Key or ColumnRole.Place or ColumnRole.Author;
        if (_all.Exists(other => IsOwn(other) && other.Name.Equals(name, StringComparison.OrdinalIgnoreCase))) name += "_";
        for (int i = 2; _all.Exists(other => other.Name.Equals(name, StringComparison.OrdinalIgnoreCase)); i++) name = $"{nameOf(plain)}_{i}";
        _all.Add(new(property, name) { Role = role });
        _seen.Add(new());
        return _numbers[SlotOf(property, role)] = _all.Count - 1;
    }

    private const int ColumnsMax = 200;

    /// <summary>The column for what has none.</summary>
    public const string More = "more";

    /// <summary>The column of items that have no properties.</summary>
    public const string Value = "value";
}
