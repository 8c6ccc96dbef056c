using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Sql;

/// <summary>Kind of an object that is a table.</summary>
internal enum RowKind
{
    /// <summary>Items by their keys.</summary>
    Map,

    /// <summary>The same in an order.</summary>
    List,

    /// <summary>Fields with a value each.</summary>
    Record,

    /// <summary>Records that stay.</summary>
    Log,

    /// <summary>Elements.</summary>
    Set,

    /// <summary>One value: a text, counter or register, which is a row of a table for all of them.</summary>
    Value,
}

/// <summary>Rows of an object that is a table, or of a member of a space.</summary>
internal interface IObjectRows
{
    /// <summary>What it is.</summary>
    RowKind Kind { get; }

    /// <summary>The columns that it has of itself, before those of its properties.</summary>
    IReadOnlyList<string> Columns => Kind switch
    {
        RowKind.List => ["key", "place"],
        RowKind.Log => ["key", "author"],
        _ => ["key"],
    };

    /// <summary>All rows of a version.</summary>
    IAsyncEnumerable<Row> AllAsync(Position at, CancellationToken cancel);

    /// <summary>The rows that changed since a version, until another one or what is known now, and that one.</summary>
    /// <returns>Null instead of rows where all may have changed: read them again.</returns>
    /// <exception cref="HhsException">The version is not here.</exception>
    Task<(IReadOnlyList<Row>? Changed, Position At)> SinceAsync(Position version, Position? until, CancellationToken cancel);

    /// <summary>What people have written apart, in some rows or in all.</summary>
    Task<IReadOnlyList<Disputed>> DisputedAsync(IReadOnlyList<string>? keys, Position at, CancellationToken cancel);
}

/// <summary>Value that somebody wrote while another one wrote what is shown.</summary>
internal sealed record Disputed(string Key, string Property, string? Shown, string? Other, string? Author)
{
    /// <summary>Those of a record's conflicts that are about its rows.</summary>
    public static IReadOnlyList<Disputed> In(IEnumerable<Conflict> conflicts, RowKind kind) => [.. from conflict in conflicts
        let field = kind == RowKind.Record ? (Key: conflict.Subject, Property: "value") : StoredItem.Of(conflict.Subject)
        where field.Key is not null
        let shown = conflict.Candidates[Conflict.Shown]
        from other in conflict.Candidates
        where conflict.Hint is null ? !Equals(other.Value, shown.Value) : other.Entry != shown.Entry   // equal numbers can hide a sale
        select new Disputed(field.Key!, field.Property, TextOf(shown.Value), TextOf(other.Value), other.Author)];

    private static string? TextOf(Literal? value) => value is null || value.Equals(ItemJson.Absent) ? null
        : value is Literal.String { Value: var text } ? text : TableColumns.Json(value);
}
