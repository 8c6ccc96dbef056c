using Hhs.Hosting.Tests;
using Hhs.Node;
using MySql.Data.MySqlClient;
using Npgsql;

[assembly: AssemblyFixture(typeof(Hhs.EntityFrameworkCore.Tests.SharedPostgres))]

namespace Hhs.EntityFrameworkCore.Tests;

public enum Provider { Sqlite, Postgres, MySql }

/// <summary>An empty database for one test.</summary>
internal sealed class TestDatabase : IDisposable
{
    private readonly DataFolder? _folder;

    /// <summary>Skips the test if it needs a server that is not installed.</summary>
    public TestDatabase(Provider provider)
    {
        Provider = provider;
        if (provider == Provider.Sqlite)
        {
            _folder = new();
            Name = Path.Combine(_folder.Path, "app.db");
            ConnectionString = $"Data Source={Name};Pooling=False";
            return;
        }
        Name = $"test_{Guid.NewGuid():N}";
        if (provider == Provider.MySql)
        {
            SharedMySql.Server.Sql($"create database {Name}");
            ConnectionString = SharedMySql.Server.ConnectionStringOf(Name);
            return;
        }
        SharedPostgres.Server.Sql($"create database {Name}");
        int seconds = (int)Hang.Wait.TotalSeconds;
        ConnectionString = new NpgsqlConnectionStringBuilder(SharedPostgres.Server.ConnectionString)
        {
            Database = Name, MaxPoolSize = 10, Timeout = seconds, CommandTimeout = seconds,
        }.ConnectionString;
    }

    public Provider Provider { get; }

    /// <summary>The path of the SQLite file, or the name of the database on its server.</summary>
    public string Name { get; }

    public string ConnectionString { get; }

    public void Configure(DbContextOptionsBuilder options)
    {
        if (Provider == Provider.Sqlite) options.UseSqlite(ConnectionString);
        else if (Provider == Provider.MySql) options.UseMySQL(ConnectionString);
        else options.UseNpgsql(ConnectionString);
    }

    /// <summary>Returns SQL with this database's quotes in place of the double quotes around names.</summary>
    public string WithQuotes(string sql) => Provider == Provider.MySql ? sql.Replace('"', '`') : sql;

    /// <summary>Returns a context outside of any host, as another program would have it.</summary>
    public TDb Open<TDb>() where TDb : DbContext
    {
        var options = new DbContextOptionsBuilder<TDb>();
        Configure(options);
        return (TDb)Activator.CreateInstance(typeof(TDb), options.Options)!;
    }

    public void Dispose()
    {
        _folder?.Dispose();
        // A shared server allows few connections, so end those that the pools still hold.
        if (Provider == Provider.Postgres) SharedPostgres.Server.Sql($"select count(pg_terminate_backend(pid)) from pg_stat_activity where datname = '{Name}'");
        if (Provider != Provider.MySql) return;
        using var connection = new MySqlConnection(ConnectionString);
        MySqlConnection.ClearPool(connection);
    }
}

/// <summary>The one PostgreSQL server of this suite, which starts when a test first needs it. Tests must not stop it.</summary>
public sealed class SharedPostgres : IDisposable
{
    private static readonly Lazy<PostgresServer> Started = new(PostgresServer.Start);

    internal static PostgresServer Server
    {
        get
        {
            Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
            return Started.Value;
        }
    }

    public void Dispose()
    {
        if (Started.IsValueCreated) Started.Value.Dispose();
    }
}
