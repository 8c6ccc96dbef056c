using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Hhs.Sql;

/// <summary>Writes the rows of one PostgreSQL table in batches.</summary>
internal sealed partial class PostgresWriter : IRowWriter
{
    private readonly PostgresTables _database;
    private readonly string _table;
    private readonly TableColumns _columns;
    private readonly Dictionary<string, JsonObject?> _rows = new(StringComparer.Ordinal);
    private int _createdColumns;   // The number of columns that already exist in the database.

    /// <summary>Creates a writer. The table is created when it is first written.</summary>
    /// <param name="database">The database that contains the table.</param>
    /// <param name="table">The table's name.</param>
    /// <param name="known">The table's columns; empty to derive them from the rows.</param>
    public PostgresWriter(PostgresTables database, string table, IReadOnlyList<TableColumn> known)
    {
        (_database, _table, _columns) = (database, SqlText.Quoted(table), new(database.NameOf, known));
        if (known.Count > 0 && database.Exists(table)) _createdColumns = known.Count;
    }

    /// <inheritdoc/>
    public IReadOnlyList<TableColumn> Columns => _columns.All;

    /// <inheritdoc/>
    public bool ExaminesRowsFirst => _columns.DependsOnRows;

    /// <inheritdoc/>
    public Action<string>? OnChanged { get; set; }

    /// <inheritdoc/>
    public bool CompareOnly { get; set; }

    /// <inheritdoc/>
    public void OpenColumns(IEnumerable<string> columns)
    {
        _columns.IsClosed = false;
        _columns.AddBuiltIn(columns, ColumnValues.Texts);
    }

    /// <inheritdoc/>
    public void AddColumns(IEnumerable<(string Property, CellType? Type)> properties)
    {
        _columns.Declare(properties);
        if (_createdColumns > 0) CreateColumns();
    }

    /// <inheritdoc/>
    public void Examine(Row row) => _columns.Place(row.Cells!, Fits);

    /// <inheritdoc/>
    public void Write(Row row)
    {
        if (_createdColumns == 0 || !_columns.IsClosed) CreateColumns();
        JsonObject? cells = null;
        if (row.Cells is not null)
        {
            cells = [];
            foreach (var (column, value) in _columns.Place(row.Cells, Fits)) cells[Columns[column].Name] = ToJson(Columns[column], value);
        }
        _rows[row.Key] = cells;
        if (_rows.Count >= BatchSize) Flush();
    }

    /// <inheritdoc/>
    public void Finish()
    {
        if (_createdColumns == 0 || !_columns.IsClosed) CreateColumns();
        Flush();
    }

    public void Dispose()
    {
    }

    private void CreateColumns()
    {
        // An existing column keeps its type, because the user's views and dashboards depend on it.
        _columns.Close((i, inferred) => i >= _createdColumns || TypeOf(inferred) == TypeOf(Columns[i]));
        string[] columns = [.. Columns.Select((column, i) => $"{SqlText.Quoted(column.Name)} {(i == 0 ? "text primary key" : TypeOf(column))}")];
        if (_createdColumns == 0) _database.Connection.Execute($"create table {_table} ({string.Join(", ", columns)})");
        else foreach (string column in columns[_createdColumns..]) _database.Connection.Execute($"alter table {_table} add column {column}");
        _createdColumns = Columns.Count;
    }

    private void Flush()
    {
        if (_createdColumns < Columns.Count) CreateColumns();
        string[] names = [.. Columns.Select(column => SqlText.Quoted(column.Name))];
        string[] deleted = [.. _rows.Where(row => row.Value is null).Select(row => row.Key)];
        string fromDeleted = $"from {_table} where {names[0]} = any(@p0)";
        if (deleted.Length > 0) Run(CompareOnly ? $"select {names[0]} {fromDeleted}" : $"delete {fromDeleted} returning {names[0]}", deleted);
        JsonNode?[] written = [.. _rows.Values.Where(cells => cells is not null)];
        if (written.Length > 0)
        {
            string all = string.Join(", ", names), onConflict = "nothing";
            if (names.Length > 1)
            {
                onConflict = $"update set {string.Join(", ", names[1..].Select(name => $"{name} = excluded.{name}"))} "
                    + $"where {string.Join(" or ", names[1..].Select(name => $"{_table}.{name} is distinct from excluded.{name}"))}";
            }
            // The server converts each JSON value to the type of its column.
            string rows = $"jsonb_populate_recordset(null::{_table}, @p0::jsonb)";
            string differs = string.Join(" or ", names.Select(name => $"t.{name} is distinct from r.{name}"));
            Run(CompareOnly ? $"select r.{names[0]} from {rows} r left join {_table} t on t.{names[0]} = r.{names[0]} where {differs}"
                : $"insert into {_table} ({all}) select {all} from {rows} on conflict ({names[0]}) do {onConflict} returning {names[0]}",
                new JsonArray(written).ToJsonString());
        }
        _rows.Clear();
    }

    private void Run(string sql, object rows)
    {
        foreach (string key in _database.Connection.QueryStrings(sql, rows)) OnChanged?.Invoke(key);
    }

    /// <summary>Returns the column type, spelled as <c>format_type</c> returns it.</summary>
    public static string TypeOf(TableColumn column) => column.Role == ColumnRole.Rest ? "jsonb" : column.Holds switch
    {
        _ when column.IsStrict => PostgresTypes.Of(column.Type!),
        _ when column.Role == ColumnRole.Key => "text",
        ColumnValues.Truths => "boolean",
        ColumnValues.Numbers or ColumnValues.Decimals => "numeric",
        ColumnValues.Json => "jsonb",
        _ => "text",
    };

    // Returns whether the column's SQL type can store the value.
    // A column that is not created yet accepts any value, because its type will be chosen to fit its values.
    private bool Fits(int column, Literal value) => (column >= _createdColumns && !_columns.IsClosed) || TypeOf(Columns[column]) switch
    {
        "boolean" => value is Literal.Boolean,
        "numeric" => value is Literal.Number || (value is Literal.String { Value: var text } && NumberCells.IsStoredNumber(text)),
        _ => true,
    };

    private static JsonNode? ToJson(TableColumn column, Literal value) => TypeOf(column) switch
    {
        _ when column.IsStrict && PostgresTypes.Write(column.Type!.Kind, value) is { } formatted => formatted,
        "text" => value is Literal.String { Value: var text } ? text.Replace('\0', '\uFFFD') : TableColumns.Json(value),
        "numeric" when value is Literal.String { Value: var number } => JsonNode.Parse(number),
        _ => JsonNode.Parse(EscapedNul().Replace(CellJson.Write(column, value, PostgresTypes.InJson), "$1\uFFFD")),
    };

    // Matches an escaped NUL character, which PostgreSQL cannot store in text.
    [GeneratedRegex(@"(?<!\\)((?:\\\\)*)\\u0000")]
    private static partial Regex EscapedNul();

    private const int BatchSize = 1_000;
}
