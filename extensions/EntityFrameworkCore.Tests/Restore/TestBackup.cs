using Hhs.Hosting.Tests;
using Microsoft.Data.Sqlite;
using MySql.Data.MySqlClient;
using Npgsql;

namespace Hhs.EntityFrameworkCore.Tests.Restore;

/// <summary>A copy of a test's database, with its sequences. It can be taken and put back while the app runs.</summary>
internal sealed class TestBackup : IDisposable
{
    private readonly TestDatabase _database;
    private readonly DataFolder _folder = new();
    private readonly string _copy = $"backup_{Guid.NewGuid():N}";

    public TestBackup(TestDatabase database)
    {
        _database = database;
        if (database.Provider == Provider.Sqlite) CopySqlite(database.ConnectionString, SqliteCopy);
        else if (database.Provider == Provider.MySql) CopyMySql(database.Name, _copy);
        else
        {
            // PostgreSQL copies only a database that nobody uses.
            RunPostgres(
                $"alter database {database.Name} allow_connections false",
                $"create database {_copy} template {database.Name}",
                $"alter database {database.Name} allow_connections true");
        }
    }

    private string SqliteCopy => $"Data Source={Path.Combine(_folder.Path, "backup.db")};Pooling=False";

    public void Restore()
    {
        if (_database.Provider == Provider.Sqlite) CopySqlite(SqliteCopy, _database.ConnectionString);
        else if (_database.Provider == Provider.MySql) CopyMySql(_copy, _database.Name);
        else RunPostgres($"drop database {_database.Name} with (force)", $"create database {_database.Name} template {_copy}");
    }

    public void Dispose() => _folder.Dispose();

    private static void CopySqlite(string from, string to)
    {
        using SqliteConnection source = new(from), target = new(to);
        // The source can be locked too, while the app's last connection closes.
        foreach (var connection in (SqliteConnection[])[source, target])
        {
            connection.Open();
            using var wait = new SqliteCommand($"pragma busy_timeout = {(int)Hang.Wait.TotalMilliseconds}", connection);
            wait.ExecuteNonQuery();
        }
        source.BackupDatabase(target);
    }

    // The locks let the app see all tables change at once. MySQL raises a counter that is too low above the highest id.
    private static void CopyMySql(string from, string to)
    {
        string list = $"select group_concat(table_name) from information_schema.tables where table_schema = '{from}'";
        string[] tables = ((string)MySqlHelper.ExecuteScalar($"{SharedMySql.Server.ConnectionStringOf(from)};Pooling=false", list)).Split(',');
        string[] commands =
        [
            $"create database if not exists {to}",
            .. tables.Select(table => $"create table if not exists {to}.{table} like {from}.{table}"),
            "set foreign_key_checks = 0",
            $"lock tables {string.Join(", ", tables.Select(table => $"{from}.{table} read, {to}.{table} write"))}",
            .. tables.Select(table => $"delete from {to}.{table}"),
            .. tables.Select(table => $"insert into {to}.{table} select * from {from}.{table}"),
            .. tables.Select(table => $"alter table {to}.{table} auto_increment = 1"),
            "unlock tables",
        ];
        SharedMySql.Server.Sql(string.Join(';', commands));
    }

    private void RunPostgres(params string[] commands)
    {
        foreach (string command in commands) RunAlone(command);
        using var pooled = new NpgsqlConnection(_database.ConnectionString);
        NpgsqlConnection.ClearPool(pooled);
    }

    // PostgreSQL waits only five seconds for other connections to end, and a connection that is just starting is not listed yet.
    private void RunAlone(string command)
    {
        for (int attempt = 1; ; attempt++)
        {
            SharedPostgres.Server.Sql($"select count(pg_terminate_backend(pid)) from pg_stat_activity where datname = '{_database.Name}'");
            try
            {
                SharedPostgres.Server.Sql(command);
                return;
            }
            catch (PostgresException error) when (error.SqlState == PostgresErrorCodes.ObjectInUse && attempt < AttemptsMax)
            {
                // The next attempt ends the remaining connections.
            }
        }
    }

    private const int AttemptsMax = 50;
}
