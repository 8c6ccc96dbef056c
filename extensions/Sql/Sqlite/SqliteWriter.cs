using System.Data.Common;
using Microsoft.Data.Sqlite;

namespace Hhs.Sql;

/// <summary>Writes the rows of one SQLite table, one at a time.</summary>
internal sealed class SqliteWriter : IRowWriter
{
    private readonly SqliteConnection _database;
    private readonly string _name, _table;
    private readonly TableColumns _columns;
    private DbCommand? _write, _remove;
    private int _createdColumns;   // The number of columns that already exist in the database.
    // Whether this writer is creating the table. The column types are then inferred from the rows, and are known only after the last row.
    private bool _isNew;

    /// <summary>Creates a writer. The table is created when it is first written.</summary>
    /// <param name="database">The connection to the database.</param>
    /// <param name="table">The table's name.</param>
    /// <param name="known">The table's columns; empty to derive them from the rows.</param>
    public SqliteWriter(SqliteConnection database, string table, params IReadOnlyList<TableColumn> known)
    {
        (_database, _name, _table, _columns) = (database, table, SqlText.Quoted(table), new(name => SqliteCells.NameOf(database, name), known));
        if (known.Count > 0 && database.QueryStrings("select name from sqlite_master where type = 'table' and name = @p0", table).Count > 0)
            _createdColumns = known.Count;
    }

    /// <inheritdoc/>
    public IReadOnlyList<TableColumn> Columns => _columns.All;

    /// <inheritdoc/>
    public bool ExaminesRowsFirst => _createdColumns > 0 && _columns.DependsOnRows;

    /// <inheritdoc/>
    public Action<string>? OnChanged { get; set; }

    /// <inheritdoc/>
    public bool CompareOnly { get; set; }

    /// <inheritdoc/>
    public void OpenColumns(IEnumerable<string> columns)
    {
        _isNew |= _createdColumns == 0;
        _columns.IsClosed = false;
        _columns.AddBuiltIn(columns);
    }

    /// <inheritdoc/>
    public void AddColumns(IEnumerable<(string Property, CellType? Type)> properties)
    {
        _columns.Declare(properties);
        if (_createdColumns > 0) CreateColumns();
    }

    /// <inheritdoc/>
    public void Examine(Row row) => _columns.Place(row.Cells!);

    /// <inheritdoc/>
    public void Write(Row row)
    {
        if (row.Cells is null)
        {
            _remove ??= _database.CreateSqlCommand($"{(CompareOnly ? "select 1" : "delete")} from {_table} where {SqlText.Quoted(Columns[0].Name)} = @p0", "");
            _remove.Parameters[0].Value = row.Key;
            Run(_remove, row);
            return;
        }
        var cells = _columns.Place(row.Cells);
        // For an existing table, the caller has passed all rows to Examine first, so the columns can be finalized now.
        if (!_isNew && !_columns.IsClosed) _columns.Close();
        if (_write is null || _createdColumns < Columns.Count)
        {
            CreateColumns();
            _write?.Dispose();
            _write = _database.CreateSqlCommand(CompareOnly ? CompareQuery : Upsert, new object?[Columns.Count]);
        }
        for (int i = 0; i < Columns.Count; i++)
        {
            var column = _isNew && !Columns[i].IsStrict ? Unknown : Columns[i];
            _write.Parameters[i].Value = cells.TryGetValue(i, out var value) ? SqliteCells.Write(column, value) : DBNull.Value;
        }
        Run(_write, row);
    }

    private void Run(DbCommand command, Row row)
    {
        if (CompareOnly ? command.ExecuteScalar() is not null : command.ExecuteNonQuery() > 0) OnChanged?.Invoke(row.Key);
    }

    /// <inheritdoc/>
    public void Finish()
    {
        if (_columns.IsClosed) return;
        CreateColumns();
        _columns.Close();
        // While a new table is filled, numbers such as 1.10 are written as strings. Convert them now that the column types are known.
        // Skip hhs_values, because each of its rows is a separate object with its own type.
        if (_isNew && _name != ObjectRows.ValuesTable) foreach (var column in _columns.WithStoredNumbers) Rewrite(column);
        _isNew = false;
    }

    private void Rewrite(TableColumn column)
    {
        string name = SqlText.Quoted(column.Name);
        _database.CreateFunction("hhs_rewritten", (string text) => SqliteCells.Rewrite(column, text));
        _database.Execute($"update {_table} set {name} = hhs_rewritten({name}) where typeof({name}) = 'text'");
        _database.CreateFunction<string, object>("hhs_rewritten", null);
    }

    /// <summary>
    /// Adds the inferred column types to the table's schema, so that SQLite converts values when it compares them.
    /// For example, the number 1 in another table then matches the key '1'.
    /// </summary>
    /// <remarks>
    /// Call this only after the last write. Once a column is declared numeric, SQLite would convert a written string such as '0471' to a
    /// number. The caller must reload the schema afterwards.
    /// </remarks>
    public void DeclareTypes()
    {
        string[] columns = [.. Columns.Select((column, i) => $"{SqlText.Quoted(column.Name)} {(i == 0 ? "text primary key" : TypeOf(column))}")];
        _database.Execute("pragma writable_schema = on");
        _database.Execute("update sqlite_master set sql = @p0 where type = 'table' and name = @p1",
            $"create table {_table} ({string.Join(", ", columns)})", _name);
    }

    private static string TypeOf(TableColumn column) => CellKinds.Of(column.Holds) switch
    {
        CellKind.Number or CellKind.Truth => "numeric",
        CellKind.Text or CellKind.Date or CellKind.Time => "text",
        _ => "",
    };

    public void Dispose()
    {
        _write?.Dispose();
        _remove?.Dispose();
    }

    private void CreateColumns()
    {
        string[] names = [.. Columns.Select(SqliteTypes.Declaration)];
        // Declare the key column as text, so that SQLite converts a key given as the number 5 to '5', in both writes and queries.
        if (_createdColumns == 0)
            _database.Execute($"create table {_table} ({names[0]} text primary key{string.Concat(names[1..].Select(name => $", {name}"))})");
        else foreach (string name in names[_createdColumns..]) _database.Execute($"alter table {_table} add column {name}");
        _createdColumns = Columns.Count;
    }

    private string CompareQuery => $"select 1 where not exists (select 1 from {_table} "
        + $"where {string.Join(" and ", Columns.Select((column, i) => $"{SqlText.Quoted(column.Name)} is @p{i}"))})";

    // The statement skips unchanged rows, so that the user's triggers and cascades do not fire for them.
    private string Upsert
    {
        get
        {
            string[] names = [.. Columns.Select(column => SqlText.Quoted(column.Name))], others = names[1..];
            string insert = $"insert into {_table} ({string.Join(", ", names)}) values ({string.Join(", ", names.Select((_, i) => $"@p{i}"))})";
            if (others.Length == 0) return $"{insert} on conflict ({names[0]}) do nothing";
            string changed = string.Join(", ", others.Select(name => $"{name} = excluded.{name}"));
            string differs = string.Join(" or ", others.Select(name => $"{_table}.{name} is not excluded.{name}"));
            return $"{insert} on conflict ({names[0]}) do update set {changed} where {differs}";
        }
    }

    private static readonly TableColumn Unknown = new("", "");
}
