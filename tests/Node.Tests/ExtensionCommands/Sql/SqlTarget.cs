using System.Data.Common;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Hhs.Node.Tests.Commands.Tables;

/// <summary>A SQLite file in a folder, or a PostgreSQL server of its own, as another program uses it.</summary>
internal sealed class SqlTarget : IDisposable
{
    public SqlTarget(DataFolder folder, string kind)
    {
        Assert.SkipWhen(kind != "sqlite" && PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        Server = kind == "sqlite" ? null : PostgresServer.Start();
        Address = Server is null ? Path.Combine(folder.Path, "shop.db") : $"postgresql://postgres@127.0.0.1:{Server.Port}/postgres";
    }

    public PostgresServer? Server { get; }

    public string Address { get; }

    public DbConnection Open()
    {
        DbConnection database = Server is null ? new SqliteConnection($"Data Source={Address};Pooling=false")
            : new NpgsqlConnection(Server.ConnectionString + ";Pooling=false");
        database.Open();
        return database;
    }

    public List<string> Ask(string sql)
    {
        using var database = Open();
        return Ask(database, sql);
    }

    public static List<string> Ask(DbConnection database, string sql)
    {
        using var command = database.CreateCommand();
        command.CommandText = sql;
        using var rows = command.ExecuteReader();
        var lines = new List<string>();
        do
        {
            while (rows.Read()) lines.Add(string.Join(' ', Enumerable.Range(0, rows.FieldCount).Select(i => FormattableString.Invariant($"{rows.GetValue(i)}"))));
        }
        while (rows.NextResult());
        return lines;
    }

    /// <summary>The answer of a node's objects, in the same form.</summary>
    public static async Task<List<string>> HeldAsync(DataFolder node, string sql)
    {
        var answer = await node.HhsAsync("query", sql, "--json");
        Assert.True(answer.Code == 0, answer.Errors);
        return [.. answer.Json.Select(row => string.Join(' ', row.EnumerateObject().Select(cell => cell.Value.ToString())))];
    }

    public void Dispose() => Server?.Dispose();
}
