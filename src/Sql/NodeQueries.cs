using System.Data.Common;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Sql.Sqlite;
using Microsoft.Data.Sqlite;

namespace Hhs.Sql;

/// <summary>Questions in SQL about the objects of a node.</summary>
public static class NodeQueries
{
    /// <summary>Asks a question in SQLite's SQL, in which objects are tables by their names here.</summary>
    /// <remarks>What stands in braces becomes a parameter, so text of people stays text. Source: docs/sql.md.</remarks>
    /// <param name="node">The node.</param>
    /// <param name="sql">The question, such as <c>$"select * from people where city = {city}"</c>.</param>
    /// <param name="cancel">Ends it, also while its rows are read.</param>
    /// <returns>The rows; disposing them forgets the tables.</returns>
    /// <exception cref="HhsException">A table is no object here, or the question makes no sense or needs too much memory; the message says which.</exception>
    public static Task<DbDataReader> QueryAsync(this HhsNode node, FormattableString sql, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(sql);
        return QueryRawAsync(node, TextOf(sql), sql.GetArguments(), cancel);
    }

    /// <summary>The same for a question that is a plain text, with parameters <c>@p0</c>, <c>@p1</c> and so on.</summary>
    public static Task<DbDataReader> QueryRawAsync(
        this HhsNode node, string sql, IReadOnlyList<object?>? parameters = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(sql);
        return AskAsync(node, _ => Task.FromResult(sql), parameters ?? [], cancel);
    }

    /// <summary>The items of a map that a condition holds for, in the order that it asks for: <c>$"city = {city} order by name limit 20"</c>.</summary>
    /// <remarks>
    /// It is what stands behind <c>where</c> in SQLite's SQL, or begins with <c>order by</c> or <c>limit</c>. Columns are the properties that the type has in
    /// JSON, and <c>key</c>; other objects are tables that it can look into. What stands in braces becomes a parameter. Source: docs/sql.md.
    /// </remarks>
    /// <param name="map">The map. That of a list is <see cref="IReplicatedList{T}.Items"/>.</param>
    /// <param name="condition">The condition.</param>
    /// <param name="cancel">Ends it.</param>
    /// <returns>The items by their keys.</returns>
    /// <exception cref="HhsException">The condition makes no sense; the message says why.</exception>
    public static async Task<IReadOnlyDictionary<string, T>> QueryAsync<T>(
        this IReplicatedMap<T> map, FormattableString condition, CancellationToken cancel = default) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(map);
        ArgumentNullException.ThrowIfNull(condition);
        var record = (await map.RecordAsync(cancel).ConfigureAwait(false)).Object;
        var items = await map.ToDictionaryAsync(cancel).ConfigureAwait(false);
        string rest = TextOf(condition).TrimStart();
        if (!Clauses.Contains(rest.Split((char[]?)null, 2)[0], StringComparer.OrdinalIgnoreCase)) rest = "where " + rest;
        var format = (map as ReplicatedMap<T>)?.Format ?? new();
        var rows = items.Select(item => RowOf.Value(format.ToLiteral(item.Value), ("key", item.Key)));
        await using var keys = await AskAsync(((NodeLink)record.Host).Facade!, async tables =>
            $"select key from {await tables.AddAsync(record.Id, TableChoice.ColumnsOf(format), rows, cancel).ConfigureAwait(false)} {rest}",
            condition.GetArguments(), cancel).ConfigureAwait(false);
        var found = new OrderedDictionary<string, T>(StringComparer.Ordinal);
        try
        {
            while (await keys.ReadAsync(cancel).ConfigureAwait(false)) found.Add(keys.GetString(0), items[keys.GetString(0)]);
            return found;
        }
        catch (SqliteException wrong)   // about a later item
        {
            throw HhsException.Invalid(MemoryTables.WordsOf(wrong));
        }
    }

    /// <summary>Asks a question, and tells of each object that it reads: its name, and its status.</summary>
    internal static Task<DbDataReader> QueryTellingAsync(HhsNode node, string sql, Action<string, ObjectProtocol.Status> reads, CancellationToken cancel) =>
        AskAsync(node, tables =>
        {
            tables.Reads = reads;
            return Task.FromResult(sql);
        }, [], cancel);

    private static string TextOf(FormattableString sql) => string.Format(null, sql.Format, [.. sql.GetArguments().Select((_, i) => $"@p{i}")]);

    private static async Task<DbDataReader> AskAsync(
        HhsNode node, Func<MemoryTables, Task<string>> sql, IReadOnlyList<object?> parameters, CancellationToken cancel)
    {
        var tables = await MemoryTables.OpenAsync(node).ConfigureAwait(false);
        try
        {
            return await tables.AskAsync(await sql(tables).ConfigureAwait(false), parameters, cancel).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            string? why = failure is SqliteException wrong ? tables.WhyNot(wrong) : null;
            await tables.DisposeAsync().ConfigureAwait(false);
            if (why is not null) throw HhsException.Invalid(why);
            throw;
        }
    }

    private static readonly string[] Clauses = ["order", "limit", "where"];
}
