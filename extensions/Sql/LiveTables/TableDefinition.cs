using System.Data.Common;
using System.Globalization;
using System.Text.Json;

namespace Hhs.Sql;

/// <summary>Definition and state of one live table, stored as a row of <c>hhs_tables</c>.</summary>
/// <param name="Name">The table's name.</param>
/// <param name="Object">The id of the object that the table shows, or of its space.</param>
internal sealed record TableDefinition(string Name, ContentHash Object)
{
    /// <summary>If <see cref="Object"/> is a space, the id of the one object in it that the table shows. Otherwise null.</summary>
    public ContentHash? Member { get; init; }

    /// <summary>The version that the table shows, and on which its edits are based; null until the table is filled.</summary>
    public Position? Version { get; init; }

    /// <summary>The kind of the object; null in a new definition, and in a definition from an earlier release.</summary>
    public RowKind? Kind { get; init; }

    /// <summary>
    /// The extra work that the next sync must do for this table, such as comparing all rows. Normally a sync applies only the object's new changes.
    /// </summary>
    public PendingWork PendingWork { get; init; } = PendingWork.Columns;

    /// <summary>The key id of the node that owns the table; null if no node has updated it yet.</summary>
    public string? Owner { get; init; }

    /// <summary>The table's columns, each with its property name in the object.</summary>
    public IReadOnlyList<TableColumn> Columns { get; init; } = [];

    /// <summary>Maps the name of each referencing column to the table whose keys it contains.</summary>
    public IReadOnlyDictionary<string, string> ReferenceTargets { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// The table's references, which are like foreign keys. Each has a column and the name of the target table.
    /// A declared reference is left out if its column does not exist yet.
    /// </summary>
    public IEnumerable<(TableColumn Column, string Target)> References => from reference in ReferenceTargets
        let column = ColumnOf(reference.Key)
        where column is not null
        select (column, reference.Value);

    /// <summary>Whether the table accepts edits and writes them to the object.</summary>
    public bool IsWritable { get; init; }

    /// <summary>The reason why the table cannot be updated; null if there is no error.</summary>
    public string? Error { get; init; }

    /// <summary>The name of the SQL table that contains the rows. Each text, counter and register is one row of the shared table <c>hhs_values</c>.</summary>
    public string Table => Kind == RowKind.Value ? ObjectRows.ValuesTable : Name;

    /// <summary>Whether the table has no property columns. In such a table, a new row is stored as a simple value, such as a string or a number.</summary>
    public bool ArePlain => Columns.All(column => column.Role != ColumnRole.Property);

    /// <summary>Whether the table was created with <see cref="TableChoice.Typed"/>.</summary>
    public bool IsTyped => Columns.Any(column => column.Typed is not null);

    /// <summary>
    /// The columns that a typed table gets from its .NET type. There is one for each property, plus the JSON column <c>more</c> for all other data.
    /// </summary>
    public IEnumerable<TableColumn> DeclaredColumns => Columns.Where(column => column.Typed is not null || column.Role == ColumnRole.Rest);

    /// <summary>Returns the column with this SQL name or property name, ignoring case; null if there is none.</summary>
    public TableColumn? ColumnOf(string name) => Columns.FirstOrDefault(column => NamesEqual(column.Name, name) || NamesEqual(column.Property, name));

    /// <summary>Reads the definitions of all tables, ordered by name.</summary>
    public static IReadOnlyList<TableDefinition> ReadAll(DbConnection database)
    {
        using var command = database.CreateSqlCommand($"select name, {string.Join(", ", Fields)} from hhs_tables order by name");
        using var read = command.ExecuteReader();
        string? Text(string field) => read[field] as string;
        var definitions = new List<TableDefinition>();
        while (read.Read())
        {
            definitions.Add(new(Text("name")!, ContentHash.Parse(Text("object")))
            {
                Version = Text("version") is { } version
                    ? Position.Of([.. JsonSerializer.Deserialize<string[]>(version)!.Select(entry => ContentHash.Parse(entry))]) : null,
                Columns = JsonSerializer.Deserialize<TableColumn[]>(Text("columns")!)!,
                Error = Text("trouble"), IsWritable = read["is_written"] is not 0L, Owner = Text("keeper"),
                Member = Text("part") is { } part ? ContentHash.Parse(part) : null,
                ReferenceTargets = JsonSerializer.Deserialize<Dictionary<string, string>>(Text("refers") ?? "{}")!,
                Kind = Text("kind") is { } kind ? Enum.Parse<RowKind>(kind) : null,
                PendingWork = Text("owed") is { } pendingWork ? Enum.Parse<PendingWork>(pendingWork) : PendingWork.Rows,
            });
        }
        return definitions;
    }

    /// <summary>Saves this definition, replacing the previous definition of the table.</summary>
    public void Write(DbConnection database)
    {
        string? version = Version is null ? null : JsonSerializer.Serialize(Version.Select(entry => entry.ToString()));
        database.Execute($"insert into hhs_tables (name, {string.Join(", ", Fields)}) values (@p0{string.Concat(Fields.Select((_, i) => $", @p{i + 1}"))}) "
            + $"on conflict (name) do update set {string.Join(", ", Fields.Select(field => $"{field} = excluded.{field}"))}",
            Name, Object.ToString(), version, Now, JsonSerializer.Serialize(Columns), Error, IsWritable ? 1L : 0L, Member?.ToString(),
            ReferenceTargets.Count == 0 ? null : JsonSerializer.Serialize(ReferenceTargets), Owner, Kind?.ToString(), PendingWork.ToString());
    }

    /// <summary>The current UTC time, in the format of the bookkeeping tables.</summary>
    public static string Now => DateTime.UtcNow.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private static bool NamesEqual(string one, string other) => one.Equals(other, StringComparison.OrdinalIgnoreCase);

    private static readonly string[] Fields = ["object", "version", "at", "columns", "trouble", "is_written", "part", "refers", "keeper", "kind", "owed"];
}

/// <summary>
/// Extra work that the next sync must do for a table, beyond applying the object's new changes.
/// The names of this enum's members are stored in <c>hhs_tables</c>.
/// </summary>
internal enum PendingWork
{
    /// <summary>No additional work is needed.</summary>
    Nothing,

    /// <summary>All rows must be compared with the object.</summary>
    Rows,

    /// <summary>All rows must be compared, and the table gets a column for each property that the object has now.</summary>
    Columns,
}
