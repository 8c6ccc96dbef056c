using System.Data.Common;
using System.Globalization;
using Hhs.Actors.Collections;
using Hhs.Model.Json;

namespace Hhs.Sql.Kept;

/// <summary>Edit that somebody has made in a table, by whatever program.</summary>
/// <param name="Number">Its place among all edits.</param>
/// <param name="Id">Names it, so that nothing is written twice.</param>
/// <param name="Table">The table.</param>
/// <param name="What">insert, update or delete.</param>
/// <param name="Key">The row's key. That of a new row in a log, set or sequence is provisional.</param>
internal sealed record Edit(long Number, string Id, string Table, string What, string Key)
{
    /// <summary>The cells that were written, by the names that the object has for them; <see cref="ItemJson.Absent"/> for NULL.</summary>
    public List<KeyValuePair<string, Literal>> Cells { get; } = [];

    /// <summary>The index in a list that was written; null for none.</summary>
    public int? Index { get; set; }

    /// <summary>Its size, roughly.</summary>
    public int Bytes { get; set; } = 32;

    /// <summary>Why it can be no operation; null if it can.</summary>
    public string? Trouble { get; set; }

    /// <summary>What the edits of one transaction have in common, with '?' in front as long as that has no end; null for one by itself.</summary>
    public string? Together { get; init; }

    /// <summary>Whether an insert of its row follows. A trigger of the user that changes a new row can be noted before the insert.</summary>
    public bool IsOverwritten { get; set; }

    /// <summary>Whether it is an update of none of our columns.</summary>
    public bool IsEmpty => What == "update" && Cells.Count == 0 && Index is null && Trouble is null;

    /// <summary>Its fate.</summary>
    /// <param name="whyNot">The reason for which it is refused; null if it is taken.</param>
    public Fate Settled(string? whyNot) => new(new(Table, Key, What, whyNot is null ? EditFate.Taken : EditFate.Refused, whyNot), Together?.TrimStart('?'));
}

/// <summary>Fate of an edit, and the transaction that it was in.</summary>
internal readonly record struct Fate(TableEdit Edit, string? Together);

/// <summary>Edits that triggers have noted in a database, and what became of them.</summary>
internal static class Edits
{
    /// <summary>Whether there are any of a table.</summary>
    public static bool Any(DbConnection database, string table) => database.Texts("select id from hhs_edits where source = @p0 limit 1", table).Count > 0;

    /// <summary>How many wait, of one table or of all.</summary>
    public static int Count(DbConnection database, string? table = null) => int.Parse(table is null
        ? database.Texts("select cast(count(*) as text) from hhs_edits where source in (select name from hhs_tables)")[0]
        : database.Texts("select cast(count(*) as text) from hhs_edits where source = @p0", table)[0], CultureInfo.InvariantCulture);

    /// <summary>The id of a table's last one; empty if there is none.</summary>
    public static string Last(DbConnection database, string table) =>
        string.Concat(database.Texts("select id from hhs_edits where source = @p0 order by number desc limit 1", table));

    /// <summary>The numbers and ids of all of a table, and whether an earlier release has chosen them.</summary>
    public static IEnumerable<(long Number, string Id, bool IsChosen)> Ids(DbConnection database, string table)
    {
        using var command = database.Command("select number, id, is_taken from hhs_edits where source = @p0 order by number", table);
        using var read = command.ExecuteReader();
        while (read.Read()) yield return (read.GetInt64(0), read.GetString(1), !read.IsDBNull(2));
    }

    /// <summary>The next ones of a table, in their order: as many as are taken at once, or fewer large ones.</summary>
    public static List<Edit> After(TablesDatabase database, TableNote table, long number)
    {
        var columns = table.Columns.Where(column => column.Role is ColumnRole.Property or ColumnRole.Item or ColumnRole.Place)
            .ToDictionary(column => column.Name, StringComparer.Ordinal);
        const string Next = "where source = @p0 and number > @p1";
        using var command = database.Connection.Command("select number, id, what, key, name, value, together from hhs_edits left join hhs_cells "
            + $"on edit = number {Next} and number <= (select max(number) from (select number from hhs_edits {Next} order by number limit @p2) n) "
            + "order by number", table.Name, number, database.EditsAtOnce);
        using var read = command.ExecuteReader();
        var edits = new List<Edit>();
        for (long bytes = 0; read.Read();)
        {
            if (edits.Count == 0 || edits[^1].Number != read.GetInt64(0))
            {
                if (edits.Count > 0 && (bytes += edits[^1].Bytes) > BytesAtOnce) break;
                edits.Add(new(read.GetInt64(0), read.GetString(1), table.Name, read.GetString(2), read.IsDBNull(3) ? "" : read.GetString(3))
                {
                    Together = read.GetValue(6) as string, Trouble = table is { Version: null, Kind: RowKind.Value } ? NoVersion : null,
                });
            }
            if (!read.IsDBNull(4) && columns.TryGetValue(read.GetString(4), out var column)) Add(edits[^1], column, read.GetValue(5), database);
        }
        read.Close();
        // Triggers note no NULL of a new row, and the row would come back with the default.
        foreach (var column in table.Columns.Where(column => column is { IsStrict: true, Typed: { IsNullable: true, Default: not null } }))
        {
            foreach (var edit in edits.Where(edit => edit.What == "insert" && edit.Cells.All(cell => cell.Key != column.Property)))
                edit.Cells.Add(new(column.Property, ItemJson.Null));
        }
        var inserted = new HashSet<string>(StringComparer.Ordinal);
        // The insert of the last row can be the first of the next edits.
        const string Inserted = $"select key from hhs_edits {Next} and key = @p2 and what = 'insert' limit 1";
        if (edits is [.., { What: "update" } last]) inserted.UnionWith(database.Connection.Texts(Inserted, table.Name, last.Number, last.Key));
        foreach (var edit in Enumerable.Reverse(edits))
        {
            if (edit.What == "insert") inserted.Add(edit.Key);
            else edit.IsOverwritten = inserted.Contains(edit.Key);
        }
        return edits;
    }

    /// <summary>Those of a table up to a number are done with.</summary>
    public static void Finish(DbConnection database, string table, long last = long.MaxValue)
    {
        database.Execute("delete from hhs_cells where edit in (select number from hhs_edits where source = @p0 and number <= @p1)", table, last);
        database.Execute("delete from hhs_edits where source = @p0 and number <= @p1", table, last);
    }

    /// <summary>Refuses the waiting edits of a table, except those of rows that waiting edits have inserted, if these are to stay.</summary>
    public static void Refuse(TablesDatabase database, TableNote table, bool keepsNewRows, string why)
    {
        var inserted = new HashSet<string>(StringComparer.Ordinal);
        for (long read = 0; After(database, table, read) is [.., var last] some; read = last.Number)
        {
            var refused = new List<Fate>();
            foreach (var edit in some)
            {
                if (edit.What == "insert") inserted.Add(edit.Key);
                if (keepsNewRows && inserted.Contains(edit.Key)) continue;
                database.Connection.Execute("delete from hhs_cells where edit = @p0", edit.Number);
                database.Connection.Execute("delete from hhs_edits where number = @p0", edit.Number);
                refused.Add(edit.Settled(why));
            }
            Settle(database, refused);
        }
    }

    /// <summary>Notes what became of some. The last thousand that were not taken are kept in <c>hhs_refused</c>.</summary>
    public static void Settle(TablesDatabase database, IReadOnlyList<Fate> fates)
    {
        database.Settled.AddRange(fates);
        Fate[] refused = [.. fates.Where(fate => fate.Edit.Reason is not null).TakeLast(RefusedMax)];
        foreach (var (edit, together) in refused)
        {
            database.Connection.Execute("insert into hhs_refused (source, key, what, reason, at, together) values (@p0, @p1, @p2, @p3, @p4, @p5)",
                edit.Table, edit.Key, edit.What, edit.Reason, TableNote.Now, together);
        }
        if (refused.Length == 0) return;
        database.Connection.Execute("delete from hhs_refused where number not in (select number from hhs_refused order by number desc limit @p0)", RefusedMax);
    }

    /// <summary>Notes that a transaction has won after all.</summary>
    public static void Restore(TablesDatabase database, string together)
    {
        using var command = database.Connection.Command("delete from hhs_refused where together = @p0 returning source, key, what", together);
        using var won = command.ExecuteReader();
        while (won.Read()) database.Settled.Add(new(new(won.GetString(0), won.GetString(1), won.GetString(2), EditFate.Taken, null), null));
    }

    /// <summary>How many of a table were refused, of the last thousand.</summary>
    public static int RefusedOf(DbConnection database, string table) => database.Texts("select reason from hhs_refused where source = @p0", table).Count;

    private static void Add(Edit edit, TableColumn column, object cell, TablesDatabase database)
    {
        var (value, why) = database.Read(column, cell);
        edit.Bytes += column.Name.Length + 8 + ((cell as string)?.Length ?? (2 * (cell as byte[])?.Length) ?? 0);
        if (value is null) edit.Trouble ??= why;
        else if (column.Role != ColumnRole.Place) edit.Cells.Add(new(column.Property, value));
        else if (value is Literal.Number { Value: var place }) edit.Index = (int)Math.Clamp(place - 1, 0, int.MaxValue);
        else if (!value.Equals(ItemJson.Absent)) edit.Trouble ??= $"{column.Name} is a number, from 1";
    }

    private const string NoVersion = "hhs_tables has lost the version that this edit stood on: look, and write it again";
    private const int BytesAtOnce = 2 << 20;
    private const int RefusedMax = 1_000;
}
