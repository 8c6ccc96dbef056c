namespace Hhs.Sql;

/// <summary>Writes rows to one table, and creates the table and its columns as needed.</summary>
internal interface IRowWriter : IDisposable
{
    /// <summary>The columns that are known so far.</summary>
    IReadOnlyList<TableColumn> Columns { get; }

    /// <summary>Whether the column types are derived from the rows. If so, pass every row to <see cref="Examine"/> before writing the first row.</summary>
    bool ExaminesRowsFirst { get; }

    /// <summary>A callback that receives the key of each row that differed from the table. All calls happen before <see cref="Finish"/> returns.</summary>
    Action<string>? OnChanged { get; set; }

    /// <summary>Whether rows are only compared with the table, and not written.</summary>
    bool CompareOnly { get; set; }

    /// <summary>Adds the built-in columns, and allows the rows to add more columns. The first column of a table is its key.</summary>
    void OpenColumns(IEnumerable<string> columns);

    /// <summary>Adds columns with types for an app's properties, even to an existing table. The new cells stay empty until the rows are written.</summary>
    void AddColumns(IEnumerable<(string Property, CellType? Type)> properties);

    /// <summary>Examines a row to derive the columns and their types, without writing it.</summary>
    void Examine(Row row);

    /// <summary>Inserts or updates a row, or deletes it if it has no cells.</summary>
    void Write(Row row);

    /// <summary>
    /// Writes any buffered rows. If <see cref="OpenColumns"/> was called, this also finalizes the columns, so that later rows cannot add more.
    /// </summary>
    void Finish();
}
