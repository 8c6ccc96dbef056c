using System.Data.Common;
using System.Globalization;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Edit that any program has made in a live table, as a trigger recorded it.</summary>
/// <param name="Number">The edit's sequence number among all edits in the database.</param>
/// <param name="Id">The edit's random id, which prevents it from being applied twice.</param>
/// <param name="Table">The table.</param>
/// <param name="Statement">The statement: insert, update or delete.</param>
/// <param name="Key">The row's key. The key of a new row in a log, set or sequence is provisional.</param>
internal sealed record Edit(long Number, string Id, string Table, string Statement, string Key)
{
    /// <summary>The written cells, by the property names of the object. <see cref="ItemJson.Absent"/> means NULL.</summary>
    public List<KeyValuePair<string, Literal>> Cells { get; } = [];

    /// <summary>The list index that was written, counted from 0; null if none was written.</summary>
    public int? Index { get; set; }

    /// <summary>The approximate size of the edit in bytes.</summary>
    public int Bytes { get; set; } = 32;

    /// <summary>The reason why the edit cannot be translated into an operation; null if it can.</summary>
    public string? Error { get; set; }

    /// <summary>
    /// The id of the edit's SQL transaction; null if there is none.
    /// In SQLite, programs mark the begin and the end of a transaction in <c>hhs_together</c>. The id starts with '?' if the end was never marked.
    /// </summary>
    public string? TransactionId { get; init; }

    /// <summary>
    /// Whether a later edit inserts the same row, and so supersedes this edit.
    /// That happens if a user's trigger updates a new row, because the update can be recorded before the insert itself.
    /// </summary>
    public bool IsOverwritten { get; set; }

    /// <summary>Whether the edit is an update that changes no synced column.</summary>
    public bool IsEmpty => Statement == "update" && Cells.Count == 0 && Index is null && Error is null;

    /// <summary>Returns the outcome of this edit.</summary>
    /// <param name="refusal">The reason for the refusal; null if the edit was accepted.</param>
    public EditOutcome ToOutcome(string? refusal) =>
        new(new(Table, Key, Statement, refusal is null ? EditFate.Taken : EditFate.Refused, refusal), TransactionId?.TrimStart('?'));
}

/// <summary>Outcome of an edit, with the id of its transaction.</summary>
internal readonly record struct EditOutcome(TableEdit Edit, string? TransactionId);

/// <summary>Access to the pending edits in <c>hhs_edits</c>, and to the refused edits in <c>hhs_refused</c>.</summary>
internal static class EditStore
{
    /// <summary>Returns whether the table has pending edits.</summary>
    public static bool Any(DbConnection database, string table) =>
        database.QueryStrings("select id from hhs_edits where source = @p0 limit 1", table).Count > 0;

    /// <summary>Returns the number of pending edits of one table, or of all tables if <paramref name="table"/> is null.</summary>
    public static int Count(DbConnection database, string? table = null) => int.Parse(table is null
        ? database.QueryStrings("select cast(count(*) as text) from hhs_edits where source in (select name from hhs_tables)")[0]
        : database.QueryStrings("select cast(count(*) as text) from hhs_edits where source = @p0", table)[0], CultureInfo.InvariantCulture);

    /// <summary>Returns the id of the table's newest pending edit; an empty string if there is none.</summary>
    public static string LastId(DbConnection database, string table) =>
        string.Concat(database.QueryStrings("select id from hhs_edits where source = @p0 order by number desc limit 1", table));

    /// <summary>
    /// Returns the number and id of each pending edit of a table.
    /// <c>IsChosen</c> is true if an earlier release of this library had started to apply the edit.
    /// </summary>
    public static IEnumerable<(long Number, string Id, bool IsChosen)> Ids(DbConnection database, string table)
    {
        using var command = database.CreateSqlCommand("select number, id, is_taken from hhs_edits where source = @p0 order by number", table);
        using var read = command.ExecuteReader();
        while (read.Read()) yield return (read.GetInt64(0), read.GetString(1), !read.IsDBNull(2));
    }

    /// <summary>Returns the table's next pending edits after a sequence number, in order. The result is limited by count and by size.</summary>
    public static List<Edit> ReadAfter(TablesDatabase database, TableDefinition table, long number)
    {
        var columns = table.Columns.Where(column => column.Role is ColumnRole.Property or ColumnRole.Item or ColumnRole.Place)
            .ToDictionary(column => column.Name, StringComparer.Ordinal);
        const string Next = "where source = @p0 and number > @p1";
        using var command = database.Connection.CreateSqlCommand("select number, id, what, key, name, value, together from hhs_edits left join hhs_cells "
            + $"on edit = number {Next} and number <= (select max(number) from (select number from hhs_edits {Next} order by number limit @p2) n) "
            + "order by number", table.Name, number, database.EditPageSize);
        using var read = command.ExecuteReader();
        var edits = new List<Edit>();
        for (long bytes = 0; read.Read();)
        {
            if (edits.Count == 0 || edits[^1].Number != read.GetInt64(0))
            {
                if (edits.Count > 0 && (bytes += edits[^1].Bytes) > PageBytesMax) break;
                edits.Add(new(read.GetInt64(0), read.GetString(1), table.Name, read.GetString(2), read.IsDBNull(3) ? "" : read.GetString(3))
                {
                    TransactionId = read.GetValue(6) as string, Error = table is { Version: null, Kind: RowKind.Value } ? NoVersionError : null,
                });
            }
            if (!read.IsDBNull(4) && columns.TryGetValue(read.GetString(4), out var column)) AddCell(edits[^1], column, read.GetValue(5), database);
        }
        read.Close();
        // Triggers do not record the NULL cells of a new row, so the item would lack these properties.
        // The table shows a missing property as its default value. Add an explicit null, so that the cell stays NULL.
        foreach (var column in table.Columns.Where(column => column is { IsStrict: true, Typed: { IsNullable: true, Default: not null } }))
        {
            foreach (var edit in edits.Where(edit => edit.Statement == "insert" && edit.Cells.All(cell => cell.Key != column.Property)))
                edit.Cells.Add(new(column.Property, ItemJson.Null));
        }
        var inserted = new HashSet<string>(StringComparer.Ordinal);
        // If a user's trigger updates a new row, the update can be recorded before the insert.
        // So if this page of edits ends with an update, look for the row's insert in the later edits.
        const string Inserted = $"select key from hhs_edits {Next} and key = @p2 and what = 'insert' limit 1";
        if (edits is [.., { Statement: "update" } last]) inserted.UnionWith(database.Connection.QueryStrings(Inserted, table.Name, last.Number, last.Key));
        foreach (var edit in Enumerable.Reverse(edits))
        {
            if (edit.Statement == "insert") inserted.Add(edit.Key);
            else edit.IsOverwritten = inserted.Contains(edit.Key);
        }
        return edits;
    }

    /// <summary>Deletes the table's pending edits up to and including a sequence number.</summary>
    public static void DeleteUpTo(DbConnection database, string table, long last = long.MaxValue)
    {
        database.Execute("delete from hhs_cells where edit in (select number from hhs_edits where source = @p0 and number <= @p1)", table, last);
        database.Execute("delete from hhs_edits where source = @p0 and number <= @p1", table, last);
    }

    /// <summary>
    /// Refuses the table's pending edits. With <paramref name="keepsNewRows"/>, pending inserts and later edits of the inserted rows stay pending.
    /// </summary>
    public static void Refuse(TablesDatabase database, TableDefinition table, bool keepsNewRows, string reason)
    {
        var inserted = new HashSet<string>(StringComparer.Ordinal);
        for (long read = 0; ReadAfter(database, table, read) is [.., var last] page; read = last.Number)
        {
            var refused = new List<EditOutcome>();
            foreach (var edit in page)
            {
                if (edit.Statement == "insert") inserted.Add(edit.Key);
                if (keepsNewRows && inserted.Contains(edit.Key)) continue;
                database.Connection.Execute("delete from hhs_cells where edit = @p0", edit.Number);
                database.Connection.Execute("delete from hhs_edits where number = @p0", edit.Number);
                refused.Add(edit.ToOutcome(reason));
            }
            RecordOutcomes(database, refused);
        }
    }

    /// <summary>
    /// Records whether edits were accepted or refused.
    /// Edits that were refused or rolled back are also stored in <c>hhs_refused</c>, which keeps the last 1,000.
    /// </summary>
    public static void RecordOutcomes(TablesDatabase database, IReadOnlyList<EditOutcome> outcomes)
    {
        database.Outcomes.AddRange(outcomes);
        EditOutcome[] refused = [.. outcomes.Where(outcome => outcome.Edit.Reason is not null).TakeLast(RefusedMax)];
        foreach (var (edit, transactionId) in refused)
        {
            database.Connection.Execute("insert into hhs_refused (source, key, what, reason, at, together) values (@p0, @p1, @p2, @p3, @p4, @p5)",
                edit.Table, edit.Key, edit.What, edit.Reason, TableDefinition.Now, transactionId);
        }
        if (refused.Length == 0) return;
        database.Connection.Execute("delete from hhs_refused where number not in (select number from hhs_refused order by number desc limit @p0)", RefusedMax);
    }

    /// <summary>
    /// Handles a transaction that a conflict had rolled back, but that is in effect again after more changes arrived.
    /// Reports its edits as accepted, and removes them from <c>hhs_refused</c>.
    /// </summary>
    public static void RecordWon(TablesDatabase database, string transactionId)
    {
        using var command = database.Connection.CreateSqlCommand("delete from hhs_refused where together = @p0 returning source, key, what", transactionId);
        using var won = command.ExecuteReader();
        while (won.Read()) database.Outcomes.Add(new(new(won.GetString(0), won.GetString(1), won.GetString(2), EditFate.Taken, null), null));
    }

    /// <summary>
    /// Returns how many of the table's edits are listed in <c>hhs_refused</c>, which keeps the last 1,000 edits that were refused or rolled back.
    /// </summary>
    public static int CountRefused(DbConnection database, string table) =>
        database.QueryStrings("select reason from hhs_refused where source = @p0", table).Count;

    private static void AddCell(Edit edit, TableColumn column, object cell, TablesDatabase database)
    {
        var (value, reason) = database.Read(column, cell);
        edit.Bytes += column.Name.Length + 8 + ((cell as string)?.Length ?? (2 * (cell as byte[])?.Length) ?? 0);
        if (value is null) edit.Error ??= reason;
        else if (column.Role != ColumnRole.Place) edit.Cells.Add(new(column.Property, value));
        else if (value is Literal.Number { Value: var place }) edit.Index = (int)Math.Clamp(place - 1, 0, int.MaxValue);
        else if (!value.Equals(ItemJson.Absent)) edit.Error ??= $"{column.Name} is a number, from 1";
    }

    private const string NoVersionError = "hhs_tables has lost the version that this edit stood on: look, and write it again";
    private const int PageBytesMax = 2 << 20;
    private const int RefusedMax = 1_000;
}
