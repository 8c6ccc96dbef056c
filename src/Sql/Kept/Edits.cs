using System.Data.Common;
using System.Globalization;
using Hhs.Actors.Collections;
using Hhs.Model.Json;

namespace Hhs.Sql.Kept;

/// <summary>Edit that somebody has made in a table, by whatever program.</summary>
/// <param name="Id">Names it, so that nothing is written twice.</param>
/// <param name="What">insert, update or delete.</param>
/// <param name="Key">The row's key; of what a log or set takes a provisional one.</param>
/// <param name="Cells">What was written, by the names that the object has for it; <see cref="ItemJson.Absent"/> for NULL.</param>
internal sealed record Edit(string Id, string What, string Key, IReadOnlyList<KeyValuePair<string, Literal>> Cells)
{
    /// <summary>Why it can be no operation; null if it can.</summary>
    public string? Trouble { get; set; }

    /// <summary>Its place among all edits.</summary>
    public long Number { get; init; }

    /// <summary>The table.</summary>
    public string Table { get; init; } = "";

    /// <summary>What the edits of one transaction have in common, with '?' in front as long as that has no end; null for one by itself.</summary>
    public string? Together { get; init; }

    /// <summary>What was inserted, for an object whose rows stay as they are.</summary>
    /// <param name="arePlain">Whether that is a value, and has no properties.</param>
    public Literal ToValue(bool arePlain) => arePlain ? Cells.FirstOrDefault().Value ?? "" : Literal.Map.FromPairs([.. Cells]);
}

/// <summary>Edits that triggers have noted in a database, and what became of them.</summary>
internal static class Edits
{
    /// <summary>Whether there are any of a table.</summary>
    public static bool Any(DbConnection database, string table) => database.Texts("select id from hhs_edits where source = @p0 limit 1", table).Count > 0;

    /// <summary>Has some of each table be those that are taken next, also if this process is killed: then they make the same entries once more.</summary>
    /// <param name="database">The database.</param>
    /// <param name="placed">Tables whose rows are known by their places. Of these all are taken: the next ones would name other rows then.</param>
    public static void Choose(DbConnection database, IReadOnlySet<string> placed)
    {
        foreach (string table in database.Texts("select source from hhs_edits group by source having max(is_taken) is null"))
        {
            database.Execute("update hhs_edits set is_taken = 1 where number in "
                + "(select number from hhs_edits where source = @p0 order by number limit @p1)", table, placed.Contains(table) ? int.MaxValue : AtOnce);
        }
    }

    /// <summary>The chosen ones of a table, or all, in their order.</summary>
    public static IReadOnlyList<Edit> Of(TablesDatabase database, TableNote table, bool all = false)
    {
        var columns = table.Columns.ToDictionary(column => column.Name, StringComparer.Ordinal);
        using var command = database.Connection.Command("select number, id, what, key, name, value, together "
            + $"from hhs_edits left join hhs_cells on edit = number where source = @p0{(all ? "" : " and is_taken = 1")} order by number", table.Name);
        using var read = command.ExecuteReader();
        var edits = new List<(long Number, Edit Edit, List<KeyValuePair<string, Literal>> Cells)>();
        while (read.Read())
        {
            if (edits.Count == 0 || edits[^1].Number != read.GetInt64(0))
            {
                var cells = new List<KeyValuePair<string, Literal>>();
                var edit = new Edit(read.GetString(1), read.GetString(2), read.IsDBNull(3) ? "" : read.GetString(3), cells)
                {
                    Number = read.GetInt64(0), Table = table.Name, Together = read.IsDBNull(6) ? null : read.GetString(6),
                };
                edits.Add((edit.Number, edit, cells));
            }
            if (read.IsDBNull(4) || !columns.TryGetValue(read.GetString(4), out var column)) continue;
            var (value, why) = database.Read(column, read.GetValue(5));
            if (value is not null) edits[^1].Cells.Add(new(column.Property, value));
            else edits[^1].Edit.Trouble = why;
        }
        return [.. edits.Select(each => each.Edit)];
    }

    /// <summary>The chosen ones of a table are done with, or all.</summary>
    public static void Finish(DbConnection database, string table, bool all = false)
    {
        string which = $"select number from hhs_edits where source = @p0{(all ? "" : " and is_taken = 1")}";
        database.Execute($"delete from hhs_cells where edit in ({which})", table);
        database.Execute($"delete from hhs_edits where number in ({which})", table);
    }

    /// <summary>Notes what became of some: the object has taken those that it has not refused.</summary>
    public static void Settle(TablesDatabase database, IEnumerable<Edit> edits, IReadOnlyList<(Edit Edit, string Why)> refused)
    {
        foreach (var (edit, why) in refused) Refuse(database, edit, why);
        var taken = edits.ExceptBy(refused.Select(each => each.Edit.Number), edit => edit.Number);
        database.Settled.AddRange(taken.Select(edit => new TableEdit(edit.Table, edit.Key, edit.What, EditFate.Taken, null)));
    }

    /// <summary>Notes that one was refused, or has lost later.</summary>
    public static void Refuse(TablesDatabase database, Edit edit, string why, EditFate fate = EditFate.Refused)
    {
        database.Settled.Add(new(edit.Table, edit.Key, edit.What, fate, why));
        string now = DateTime.UtcNow.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        database.Connection.Execute("insert into hhs_refused (source, key, what, reason, at, together) values (@p0, @p1, @p2, @p3, @p4, @p5)",
            edit.Table, edit.Key, edit.What, why, now, edit.Together?.TrimStart('?'));
        database.Connection.Execute("delete from hhs_refused where number <= (select max(number) from hhs_refused) - @p0", RefusedMax);
    }

    /// <summary>Notes that a transaction has won after all.</summary>
    public static void Restore(TablesDatabase database, string together)
    {
        using var command = database.Connection.Command("delete from hhs_refused where together = @p0 returning source, key, what", together);
        using var won = command.ExecuteReader();
        while (won.Read()) database.Settled.Add(new(won.GetString(0), won.GetString(1), won.GetString(2), EditFate.Taken, null));
    }

    /// <summary>How many of a table were refused, of the last thousand.</summary>
    public static int RefusedOf(DbConnection database, string table) => database.Texts("select reason from hhs_refused where source = @p0", table).Count;

    private const int AtOnce = 5_000;
    private const int RefusedMax = 1_000;
}
