using Hhs.Sql.Kept;
using Microsoft.Data.Sqlite;
using static Hhs.Sql.Kept.TableRules;

namespace Hhs.Sql.Sqlite;

/// <summary>SQLite triggers of one live table, which record or reject the writes of other programs.</summary>
/// <remarks>
/// SQLite runs the newest trigger first, so a user's trigger may already have changed the row again.
/// These triggers therefore record the row's current values.
/// </remarks>
/// <param name="database">The connection to the database.</param>
/// <param name="note">The table's definition.</param>
internal sealed class SqliteTriggers(SqliteConnection database, TableNote note)
{
    private readonly string _table = SqlText.Quoted(note.Table), _key = SqlText.Quoted(note.Columns[0].Name);
    private readonly TableRules _rules = new(note, "is not");

    /// <summary>Whether the table's library triggers are exactly the expected ones.</summary>
    public bool AreThere => database.Texts($"select sql {Ours}", note.Table).ToHashSet(StringComparer.Ordinal).SetEquals(Statements());

    /// <summary>Creates the triggers, replacing the table's previous library triggers.</summary>
    public void Make()
    {
        // If a user renames the table, its triggers move with it. Drop them there too, because the recreated table needs their names.
        var lost = database.Texts("select name from sqlite_master where type = 'trigger'").Where(IsOurs);
        foreach (string old in Of(database, note.Table).Union(lost)) database.Execute($"drop trigger {SqlText.Quoted(old)}");
        foreach (string statement in Statements()) database.Execute(statement);
    }

    /// <summary>Returns the names of the library's triggers on a table.</summary>
    public static IReadOnlyList<string> Of(SqliteConnection database, string table) => database.Texts($"select name {Ours}", table);

    private IEnumerable<string> Statements() => All().Select((each, i) => $"CREATE TRIGGER {SqlText.Quoted(Prefix + i)} {each.At} on {_table} "
        + $"when not exists (select 1 from hhs_own where is_writing in (1, {Source(each.At)})) and {each.When} begin {each.What} end");

    private IEnumerable<(string At, string When, string What)> All()
    {
        foreach (var (what, why, when) in _rules.Refusals()) yield return Refuse(what, why, when);
        string stands = $"exists (select 1 from {_table} hhs_row where hhs_row.{_key} = new.{_key})";
        if (note.Kind == RowKind.Value)
        {
            string isRead = $"not exists (select 1 from hhs_tables where name = old.{_key} and is_written = 1)";
            yield return Refuse("update", OnlyRead, $"{_rules.Changed(_rules.Edited)} and {isRead}");
        }
        else if (!note.IsWritten) yield break;
        else
        {
            yield return Refuse("insert", "a key is a text, and not bytes", $"typeof(new.{_key}) = 'blob'");
            // A row without a key gets a random key.
            yield return ("after insert", $"(new.{_key} is null or {stands})", Note("insert", $"coalesce(new.{_key}, lower(hex(randomblob(8))))")
                + $"update {_table} set {_key} = (select key {LastEdit}) where new.{_key} is null and {_key} is null; "
                + Cells(column => $"hhs_row.{SqlText.Quoted(column.Name)} is not null"));
            yield return ("after delete", $"old.{_key} is not null and not {stands.Replace("= new.", "= old.", StringComparison.Ordinal)}",
                Note("delete", $"old.{_key}"));
        }
        yield return ("after update", $"old.{_key} is not null and {_rules.Changed(_rules.Edited)} and {stands}",
            Note("update", $"new.{_key}") + Cells(column => _rules.Changed(column)));
    }

    private string Prefix => $"hhs_{note.Table}_";   // Each trigger's name is this prefix and a number.

    private bool IsOurs(string trigger) => trigger.StartsWith(Prefix, StringComparison.Ordinal) && trigger[Prefix.Length..].All(char.IsAsciiDigit);

    private string Source(string statement) =>
        note.Kind != RowKind.Value ? Text(note.Name) : $"{(statement.EndsWith("insert", StringComparison.Ordinal) ? "new" : "old")}.{_key}";

    private string Note(string what, string key) => $"insert into hhs_edits (source, what, key) values ({Source(what)}, '{what}', {key}); ";

    private string Cells(Func<TableColumn, string> when) => string.Concat(from column in _rules.Edited
        select $"insert into hhs_cells select (select number {LastEdit}), {Text(column.Name)}, hhs_row.{SqlText.Quoted(column.Name)} "
            + $"from {_table} hhs_row where {when(column)} and hhs_row.{_key} = (select key {LastEdit}); ");

    private (string, string, string) Refuse(string what, string why, string when) =>
        ($"before {what}", when, $"select raise(abort, {Text($"{note.Table} shows an object of hhs: {why}")});");

    private const string LastEdit = "from hhs_edits order by number desc limit 1";
    private const string Ours = "from sqlite_master where type = 'trigger' and tbl_name = @p0 and substr(name, 1, 4) = 'hhs_'";
}
