namespace Hhs.Sql.Kept;

/// <summary>Statements that the triggers of a table refuse, in every database.</summary>
/// <param name="note">The table.</param>
/// <param name="differsFrom">The database's words for two values that differ, NULL being one of them.</param>
internal sealed class TableRules(TableNote note, string differsFrom)
{
    /// <summary>The columns whose changes are edits.</summary>
    public IReadOnlyList<TableColumn> Edited { get; } =
        [.. note.Columns.Where(column => column.Role is ColumnRole.Property or ColumnRole.Item or ColumnRole.Place)];

    /// <summary>The statements, each with its reason and a condition on the row.</summary>
    /// <remarks>Columns that people have added are theirs: an update of these alone is never refused.</remarks>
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

    /// <summary>The condition that an update has changed one of some columns.</summary>
    public string Changed(params IEnumerable<TableColumn> columns)
    {
        var each = columns.Select(column => SqlText.Quoted(column.Name)).Select(name => $"old.{name} {differsFrom} new.{name}");
        return $"({string.Join(" or ", each.Append("1 = 0"))})";
    }

    /// <summary>A text in a statement.</summary>
    public static string Text(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    /// <summary>Reason for which a table without <c>--write</c> refuses edits.</summary>
    public const string OnlyRead = "it is only read here: change the object, or add the table with --write";

    /// <summary>Reason for which a database refuses an earlier release.</summary>
    public const string NeedsNewerRelease = "this database has typed tables, which need a newer release of hhs: upgrade it";

    /// <summary>Reason for which a log refuses a delete.</summary>
    public const string LogsGrow = "nothing is taken out of a log";
}
