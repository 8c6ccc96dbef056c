namespace Hhs.Sql.Kept;

/// <summary>Rules for the statements that a table's triggers reject, shared by SQLite and PostgreSQL.</summary>
/// <param name="note">The table's definition.</param>
/// <param name="differsFrom">The database's operator for inequality that treats NULL as a value.</param>
internal sealed class TableRules(TableNote note, string differsFrom)
{
    /// <summary>The columns in which a change is recorded as an edit.</summary>
    public IReadOnlyList<TableColumn> Edited { get; } =
        [.. note.Columns.Where(column => column.Role is ColumnRole.Property or ColumnRole.Item or ColumnRole.Place)];

    /// <summary>Returns the rejected statements, each with its error message and its SQL condition on the row.</summary>
    /// <remarks>An update that changes only columns added by the user is never rejected.</remarks>
    public IEnumerable<(string What, string Why, string When)> Refusals()
    {
        if (note.Kind == RowKind.Value)
        {
            foreach (string what in (string[])["insert", "delete"]) yield return (what, "'hhs tables' adds and drops its rows", "true");
            yield return ("update", "a row keeps its name", Changed(note.Columns[0]));
            yield break;
        }
        if (!note.IsWritten)
        {
            foreach (string what in (string[])["insert", "update", "delete"]) yield return (what, OnlyRead, what == "update" ? Changed(note.Columns) : "true");
            yield break;
        }
        string hasKey = $"old.{SqlText.Quoted(note.Columns[0].Name)} is not null";
        yield return note.Kind is RowKind.Log or RowKind.Set ? ("update", "its rows stay as they are", $"{hasKey} and {Changed(note.Columns)}")
            : ("update", "a row keeps its key: insert another one", $"{hasKey} and {Changed(note.Columns[0])}");
        if (note.Kind == RowKind.Log) yield return ("delete", LogsGrow, "true");
        if (note.Columns.FirstOrDefault(column => column.Role == ColumnRole.Rest) is not { } rest) yield break;
        string rebuild = $"'hhs tables rebuild' makes columns of what is in {rest.Name}";
        yield return ("insert", rebuild, $"new.{SqlText.Quoted(rest.Name)} is not null");
        yield return ("update", rebuild, Changed(rest));
    }

    /// <summary>Returns the SQL condition that an update has changed at least one of the columns.</summary>
    public string Changed(params IEnumerable<TableColumn> columns)
    {
        var each = columns.Select(column => SqlText.Quoted(column.Name)).Select(name => $"old.{name} {differsFrom} new.{name}");
        return $"({string.Join(" or ", each.Append("1 = 0"))})";
    }

    /// <summary>Returns the text as a quoted SQL string literal.</summary>
    public static string Text(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    /// <summary>The error message for an edit of a table that was added without <c>--write</c>.</summary>
    public const string OnlyRead = "it is only read here: change the object, or add the table with --write";

    /// <summary>The error message that an earlier release gets from a database with typed tables.</summary>
    public const string NeedsNewerRelease = "this database has typed tables, which need a newer release of hhs: upgrade it";

    /// <summary>The error message for a delete from a log.</summary>
    public const string LogsGrow = "nothing is taken out of a log";
}
