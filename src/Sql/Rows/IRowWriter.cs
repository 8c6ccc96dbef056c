namespace Hhs.Sql;

/// <summary>Writer of one table.</summary>
internal interface IRowWriter : IDisposable
{
    /// <summary>The columns so far.</summary>
    IReadOnlyList<TableColumn> Columns { get; }

    /// <summary>Whether a table's columns have types, which follow from its rows: then <see cref="Look"/> sees each before the first is written.</summary>
    bool LooksFirst { get; }

    /// <summary>Told the key of each row that was not there as it was written, by <see cref="Finish"/> at the latest.</summary>
    Action<string>? Changed { get; set; }

    /// <summary>Whether rows are only compared with those of the table, which stays as it is.</summary>
    bool OnlyCompares { get; set; }

    /// <summary>Has a table begin with these columns, of which the first names a row; those of its rows follow.</summary>
    void Open(IEnumerable<string> columns);

    /// <summary>Gives an app's properties their columns and types, also in a table that is there. Their cells stay empty until the rows are written.</summary>
    void Add(IEnumerable<(string Property, CellType? Type)> properties);

    /// <summary>Sees what a row needs.</summary>
    void Look(Row row);

    /// <summary>Writes a row, or takes away one that is gone.</summary>
    void Write(Row row);

    /// <summary>All rows are there. After <see cref="Open"/>, these are all that the table is to have columns for.</summary>
    void Finish();
}
