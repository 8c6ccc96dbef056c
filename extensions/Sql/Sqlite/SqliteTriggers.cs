using Microsoft.Data.Sqlite;
using static Hhs.Sql.TableRules;

namespace Hhs.Sql;

/// <summary>The SQLite triggers of one live table, which record or reject the writes of other programs.</summary>
/// <remarks>
/// SQLite runs the newest trigger first, so a user's trigger can change a row before these triggers see it.
/// The values in <c>new</c> are then outdated. So these triggers read the row from the table.
/// </remarks>
/// <param name="database">The connection to the database.</param>
/// <param name="definition">The table's definition.</param>
internal sealed class SqliteTriggers(SqliteConnection database, TableDefinition definition)
{
    private readonly string _table = SqlText.Quoted(definition.Table), _key = SqlText.Quoted(definition.Columns[0].Name);
    private readonly TableRules _rules = new(definition, "is not");

    /// <summary>Whether the table's library triggers are exactly the expected ones.</summary>
    public bool AreInstalled =>
        database.QueryStrings($"select sql {FromLibraryTriggers}", definition.Table).ToHashSet(StringComparer.Ordinal).SetEquals(Statements());

    /// <summary>Creates the triggers, replacing the table's previous library triggers.</summary>
    public void Create()
    {
        // If a user has renamed the table, its old triggers are now on the renamed table.
        // Drop those too, because trigger names are unique in a database, and the new triggers use the same names.
        var moved = database.QueryStrings("select name from sqlite_master where type = 'trigger'").Where(HasTablePrefix);
        foreach (string old in NamesOn(database, definition.Table).Union(moved)) database.Execute($"drop trigger {SqlText.Quoted(old)}");
        foreach (string statement in Statements()) database.Execute(statement);
    }

    /// <summary>Returns the names of the library's triggers on a table.</summary>
    public static IReadOnlyList<string> NamesOn(SqliteConnection database, string table) => database.QueryStrings($"select name {FromLibraryTriggers}", table);

    private IEnumerable<string> Statements() => Definitions().Select((each, i) => $"CREATE TRIGGER {SqlText.Quoted(Prefix + i)} {each.At} on {_table} "
        + $"when not exists (select 1 from hhs_own where is_writing in (1, {Source(each.At)})) and {each.When} begin {each.What} end");

    private IEnumerable<(string At, string When, string What)> Definitions()
    {
        foreach (var (statement, message, when) in _rules.Refusals()) yield return Refuse(statement, message, when);
        string rowExists = $"exists (select 1 from {_table} hhs_row where hhs_row.{_key} = new.{_key})";
        if (definition.Kind == RowKind.Value)
        {
            string isReadOnly = $"not exists (select 1 from hhs_tables where name = old.{_key} and is_written = 1)";
            yield return Refuse("update", ReadOnlyError, $"{_rules.Changed(_rules.EditableColumns)} and {isReadOnly}");
        }
        else if (!definition.IsWritable) yield break;
        else
        {
            yield return Refuse("insert", "a key is a text, and not bytes", $"typeof(new.{_key}) = 'blob'");
            // A row without a key gets a random key.
            yield return ("after insert", $"(new.{_key} is null or {rowExists})", InsertEdit("insert", $"coalesce(new.{_key}, lower(hex(randomblob(8))))")
                + $"update {_table} set {_key} = (select key {LastEdit}) where new.{_key} is null and {_key} is null; "
                + InsertCells(column => $"hhs_row.{SqlText.Quoted(column.Name)} is not null"));
            yield return ("after delete", $"old.{_key} is not null and not {rowExists.Replace("= new.", "= old.", StringComparison.Ordinal)}",
                InsertEdit("delete", $"old.{_key}"));
        }
        yield return ("after update", $"old.{_key} is not null and {_rules.Changed(_rules.EditableColumns)} and {rowExists}",
            InsertEdit("update", $"new.{_key}") + InsertCells(column => _rules.Changed(column)));
    }

    private string Prefix => $"hhs_{definition.Table}_";   // Each trigger's name is this prefix and a number.

    private bool HasTablePrefix(string trigger) => trigger.StartsWith(Prefix, StringComparison.Ordinal) && trigger[Prefix.Length..].All(char.IsAsciiDigit);

    private string Source(string statement) =>
        definition.Kind != RowKind.Value ? Quote(definition.Name) : $"{(statement.EndsWith("insert", StringComparison.Ordinal) ? "new" : "old")}.{_key}";

    private string InsertEdit(string statement, string key) =>
        $"insert into hhs_edits (source, what, key) values ({Source(statement)}, '{statement}', {key}); ";

    private string InsertCells(Func<TableColumn, string> when) => string.Concat(from column in _rules.EditableColumns
        select $"insert into hhs_cells select (select number {LastEdit}), {Quote(column.Name)}, hhs_row.{SqlText.Quoted(column.Name)} "
            + $"from {_table} hhs_row where {when(column)} and hhs_row.{_key} = (select key {LastEdit}); ");

    private (string, string, string) Refuse(string statement, string message, string when) =>
        ($"before {statement}", when, $"select raise(abort, {Quote($"{definition.Table} shows an object of hhs: {message}")});");

    private const string LastEdit = "from hhs_edits order by number desc limit 1";
    private const string FromLibraryTriggers = "from sqlite_master where type = 'trigger' and tbl_name = @p0 and substr(name, 1, 4) = 'hhs_'";
}
