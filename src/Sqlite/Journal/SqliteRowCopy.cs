namespace Hhs.Sqlite;

/// <summary>Copies a database row by row into an empty one, which may have another key.</summary>
/// <remarks>Pages cannot be copied, because an encrypted page has less room. SQLite3MC's own conversion needs a plain temporary copy.</remarks>
/// <param name="source">The database to read.</param>
/// <param name="target">The empty database.</param>
/// <param name="progress">Receives the approximate finished share, from 0 to 1. It may throw to cancel the copy.</param>
internal sealed class SqliteRowCopy(SqliteSession source, SqliteSession target, Action<double> progress)
{
    private readonly double _pages = source.QueryNumber("PRAGMA page_count");

    /// <summary>Writes the copy, and flushes it to the disk.</summary>
    internal void Run()
    {
        target.Execute("PRAGMA synchronous = FULL");
        foreach (string setting in (string[])["page_size", "auto_vacuum", "application_id", "user_version"])
            target.Execute($"PRAGMA {setting} = {source.QueryNumber($"PRAGMA {setting}")}");
        target.InTransaction(() =>
        {
            var schema = source["SELECT sql, type, name FROM sqlite_schema WHERE name NOT GLOB 'sqlite_*' ORDER BY type <> 'table', rowid"];
            while (schema.Step())
            {
                target.Execute(schema.Text(0));
                if (schema.Text(1) == "table") CopyTable(schema.Text(2));
            }
        });
    }

    private void CopyTable(string name)
    {
        var rows = source[$"SELECT * FROM [{name}]"];
        var insert = target[$"INSERT INTO [{name}] VALUES ({string.Join(',', Enumerable.Repeat('?', rows.ColumnCount))})"];
        for (long count = 1; rows.Step(); count++)
        {
            insert.BindRow(rows).Run();
            if (count % RowsPerReport == 0) progress(Math.Min(1, target.QueryNumber("PRAGMA page_count") / _pages));
        }
    }

    private const int RowsPerReport = 256;
}
