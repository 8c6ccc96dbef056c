using System.Data.Common;
using Hhs.Node;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Hhs.Sql.Tests.Typed;

/// <summary>Empty databases for the tests of a class. One PostgreSQL server has all of its kind, since each takes a second to start.</summary>
public sealed class Databases : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-typed-").FullName;
    private readonly Lazy<PostgresServer> _server = new(PostgresServer.Start);
    private int _count;

    internal Database New(string kind)
    {
        string name = $"shop{++_count}", file = Path.Combine(_folder, $"{name}.db");
        if (kind == "sqlite") return new(file, $"Data Source={file};Pooling=false");
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        string settings = $"{_server.Value.ConnectionString};Pooling=false";
        new Database("postgresql:", settings).Ask($"create role {name} login; create schema authorization {name}");
        return new($"postgresql://{name}@127.0.0.1:{_server.Value.Port}/postgres", $"{settings};Username={name}");
    }

    public void Dispose()
    {
        if (_server.IsValueCreated) _server.Value.Dispose();
        Directory.Delete(_folder, recursive: true);
    }
}

/// <summary>A database as the node names it, and as another program opens it.</summary>
internal sealed record Database(string Target, string Settings)
{
    public bool IsSqlite => !Target.StartsWith("postgresql:", StringComparison.Ordinal);

    public DbConnection Open()
    {
        DbConnection database = IsSqlite ? new SqliteConnection(Settings) : new NpgsqlConnection(Settings);
        database.Open();
        return database;
    }

    public List<string> Ask(string sql)
    {
        using var database = Open();
        using var command = database.CreateSqlCommand(sql);
        using var rows = command.ExecuteReader();
        return TextRows.Of(rows);
    }
}
