using System.Data.Common;
using System.Globalization;
using System.Text.Json;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Sql.Kept;

/// <summary>Note of a database on one of its tables that shows an object.</summary>
/// <param name="Name">The table's name.</param>
/// <param name="Object">The object.</param>
internal sealed record TableNote(string Name, ContentHash Object)
{
    /// <summary>The member, where the object is a space; null for the object itself.</summary>
    public ContentHash? Part { get; init; }

    /// <summary>The version that the table shows, and that its edits stand on; null before it is filled.</summary>
    public Position? Version { get; init; }

    /// <summary>The kind of its object; null in a new note, and in one of an earlier release.</summary>
    public RowKind? Kind { get; init; }

    /// <summary>The work that it needs besides the changes since its version.</summary>
    public Owed Owed { get; init; } = Owed.Columns;

    /// <summary>Key id of the node that keeps it; null as long as none has.</summary>
    public string? Keeper { get; init; }

    /// <summary>Its columns, with what the object calls them.</summary>
    public IReadOnlyList<TableColumn> Columns { get; init; } = [];

    /// <summary>The tables whose keys some columns have, by the columns' names.</summary>
    public IReadOnlyDictionary<string, string> Refers { get; init; } = new Dictionary<string, string>();

    /// <summary>The same for the columns that there are by now.</summary>
    public IEnumerable<(TableColumn Column, string Target)> References => from reference in Refers
        let column = ColumnOf(reference.Key)
        where column is not null
        select (column, reference.Value);

    /// <summary>Whether what others write there is written to the object.</summary>
    public bool IsWritten { get; init; }

    /// <summary>Why it does not follow its object; null if it does.</summary>
    public string? Trouble { get; init; }

    /// <summary>The table that has its rows: objects that are one value share one.</summary>
    public string Table => Kind == RowKind.Value ? ObjectRows.Values : Name;

    /// <summary>Whether a new row is a value, and has no properties.</summary>
    public bool ArePlain => Columns.All(column => column.Role != ColumnRole.Property);

    /// <summary>Whether its columns are those of <see cref="TableChoice.Typed"/>.</summary>
    public bool IsTyped => Columns.Any(column => column.Typed is not null);

    /// <summary>The columns that it has as a typed table.</summary>
    public IEnumerable<TableColumn> Declared => Columns.Where(column => column.Typed is not null || column.Role == ColumnRole.Rest);

    /// <summary>A column by its name in SQL or in the object; null if there is none.</summary>
    public TableColumn? ColumnOf(string name) => Columns.FirstOrDefault(column => IsName(column.Name, name) || IsName(column.Property, name));

    /// <summary>All of them, by name.</summary>
    public static IReadOnlyList<TableNote> In(DbConnection database)
    {
        using var command = database.Command($"select name, {string.Join(", ", Fields)} from hhs_tables order by name");
        using var read = command.ExecuteReader();
        string? Text(string field) => read[field] as string;
        var notes = new List<TableNote>();
        while (read.Read())
        {
            notes.Add(new(Text("name")!, ContentHash.Parse(Text("object")))
            {
                Version = Text("version") is { } version
                    ? Position.Of([.. JsonSerializer.Deserialize<string[]>(version)!.Select(entry => ContentHash.Parse(entry))]) : null,
                Columns = JsonSerializer.Deserialize<TableColumn[]>(Text("columns")!)!,
                Trouble = Text("trouble"), IsWritten = read["is_written"] is not 0L, Keeper = Text("keeper"),
                Part = Text("part") is { } part ? ContentHash.Parse(part) : null,
                Refers = JsonSerializer.Deserialize<Dictionary<string, string>>(Text("refers") ?? "{}")!,
                Kind = Text("kind") is { } kind ? Enum.Parse<RowKind>(kind) : null,
                Owed = Text("owed") is { } owed ? Enum.Parse<Owed>(owed) : Owed.Rows,
            });
        }
        return notes;
    }

    /// <summary>Writes it, in the place of what was said of the table before.</summary>
    public void Write(DbConnection database)
    {
        string? version = Version is null ? null : JsonSerializer.Serialize(Version.Select(entry => entry.ToString()));
        database.Execute($"insert into hhs_tables (name, {string.Join(", ", Fields)}) values (@p0{string.Concat(Fields.Select((_, i) => $", @p{i + 1}"))}) "
            + $"on conflict (name) do update set {string.Join(", ", Fields.Select(field => $"{field} = excluded.{field}"))}",
            Name, Object.ToString(), version, Now, JsonSerializer.Serialize(Columns), Trouble, IsWritten ? 1L : 0L, Part?.ToString(),
            Refers.Count == 0 ? null : JsonSerializer.Serialize(Refers), Keeper, Kind?.ToString(), Owed.ToString());
    }

    /// <summary>The time, as our tables have it.</summary>
    public static string Now => DateTime.UtcNow.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private static bool IsName(string one, string other) => one.Equals(other, StringComparison.OrdinalIgnoreCase);

    private static readonly string[] Fields = ["object", "version", "at", "columns", "trouble", "is_written", "part", "refers", "keeper", "kind", "owed"];
}

/// <summary>Work that a table needs besides the changes since its version.</summary>
internal enum Owed
{
    /// <summary>None.</summary>
    Nothing,

    /// <summary>All its rows are compared with the object.</summary>
    Rows,

    /// <summary>It also gets a column for each property that its object has by now.</summary>
    Columns,
}
