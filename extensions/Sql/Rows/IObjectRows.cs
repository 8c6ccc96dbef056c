using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Kind of object that a table shows. The member names are stored in <c>hhs_tables</c>.</summary>
internal enum RowKind
{
    /// <summary>A map, with one row for each item.</summary>
    Map,

    /// <summary>A list or sequence, with one row and a position for each item.</summary>
    List,

    /// <summary>A record, with one row for each field.</summary>
    Record,

    /// <summary>An append-only log, with one row for each record.</summary>
    Log,

    /// <summary>A set, with one row for each element.</summary>
    Set,

    /// <summary>A text, counter or register, which is one row of the shared table <c>hhs_values</c>.</summary>
    Value,
}

/// <summary>Reads an object as table rows. The object can stand alone, or be a member of a space.</summary>
internal interface IObjectRows
{
    /// <summary>The kind of the object.</summary>
    RowKind Kind { get; }

    /// <summary>The built-in columns, which come before the columns of the properties.</summary>
    IReadOnlyList<string> BuiltInColumns => Kind switch
    {
        RowKind.List => ["key", "place"],
        RowKind.Log => ["key", "author"],
        _ => ["key"],
    };

    /// <summary>Returns all rows at a version.</summary>
    IAsyncEnumerable<Row> AllAsync(Position at, CancellationToken cancel);

    /// <summary>
    /// Returns the rows that changed between <paramref name="version"/> and <paramref name="until"/>.
    /// If <paramref name="until"/> is null, the latest version is used.
    /// </summary>
    /// <returns>
    /// The changed rows, and the version that they were read at.
    /// <c>Changed</c> is null if the changed rows are unknown, and the caller must then read all rows again.
    /// </returns>
    /// <exception cref="HhsException">The version is not stored locally.</exception>
    Task<(IReadOnlyList<Row>? Changed, Position At)> ChangedSinceAsync(Position version, Position? until, CancellationToken cancel);

    /// <summary>Returns the conflicts from concurrent writes in the rows with the given keys, or in all rows if <paramref name="keys"/> is null.</summary>
    Task<IReadOnlyList<CellConflict>> ConflictsAsync(IReadOnlyList<string>? keys, Position at, CancellationToken cancel);
}

/// <summary>Conflict in one cell: the value that is shown, and another value that was written concurrently, with its author.</summary>
internal sealed record CellConflict(string Key, string Property, string? Shown, string? Other, string? Author)
{
    /// <summary>Converts a record's conflicts to cell conflicts. Conflicts that belong to no row are omitted.</summary>
    public static IReadOnlyList<CellConflict> From(IEnumerable<Conflict> conflicts, RowKind kind) => [.. from conflict in conflicts
        let field = kind == RowKind.Record ? (Key: conflict.Subject, Property: "value") : StoredItem.Of(conflict.Subject)
        where field.Key is not null
        let shown = conflict.Candidates[ConflictWinner.Index]
        from other in conflict.Candidates
        // Normally only differing values conflict. But two writers can each change a stock from 10 to 9.
        // Such a conflict has a Hint, and its equal values are listed too.
        where conflict.Hint is null ? !Equals(other.Value, shown.Value) : other.Entry != shown.Entry
        select new CellConflict(field.Key!, field.Property, TextOf(shown.Value), TextOf(other.Value), other.Author)];

    private static string? TextOf(Literal? value) => value is null || value.Equals(ItemJson.Absent) ? null
        : value is Literal.String { Value: var text } ? text : TableColumns.Json(value);
}
