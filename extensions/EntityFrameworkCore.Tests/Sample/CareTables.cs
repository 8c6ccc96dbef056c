using System.Data.Common;
using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Hhs.EntityFrameworkCore.Tests.Sample;

/// <summary>The database of samples/HomeCare, as an operator with an SQL shell sees it.</summary>
internal sealed partial class CareTables(Provider provider) : IDisposable
{
    private readonly TestDatabase _database = new(provider);

    /// <summary>The app's setting for this database.</summary>
    public string Setting => $"ConnectionStrings:{provider}={_database.ConnectionString}";

    /// <summary>Runs SQL, and returns its rows as <c>a,b;c,d</c>. Words with a capital initial are quoted, unless they are in a string.</summary>
    public string Sql(string text)
    {
        using DbConnection connection = provider == Provider.Sqlite
            ? new SqliteConnection(_database.ConnectionString)
            : new NpgsqlConnection($"{_database.ConnectionString};Pooling=false");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = StringOrName().Replace(text, match => match.Value[0] == '\'' ? match.Value : $"\"{match.Value}\"");
        using var reader = command.ExecuteReader();
        List<string> rows = [];
        while (reader.Read()) rows.Add(string.Join(',', Enumerable.Range(0, reader.FieldCount).Select(column => Format(reader.GetValue(column)))));
        return string.Join(';', rows);
    }

    public int Count(string tableAndFilter) => int.Parse(Sql($"select count(*) from {tableAndFilter}"), CultureInfo.InvariantCulture);

    /// <summary>Adds the table Audit, which gets a row for each UPDATE of a visit or task.</summary>
    public void AddAudit()
    {
        Sql("create table Audit (Id int)");
        const string Insert = "insert into Audit values (new.Id);";
        if (provider == Provider.Postgres) Sql($"create function audit() returns trigger language plpgsql as $$ begin {Insert} return new; end $$");
        string action = provider == Provider.Postgres ? "execute function audit()" : $"begin {Insert} end";
        foreach (string table in (string[])["Visits", "Tasks"]) Sql($"create trigger On{table} after update on {table} for each row {action}");
    }

    /// <summary>Copies the database. The app must be stopped.</summary>
    public void BackUp()
    {
        if (provider == Provider.Sqlite) Sql($"vacuum into '{Backup}'");
        else SharedPostgres.Server.Sql($"create database {Backup} template {_database.Name}");
    }

    /// <summary>Replaces the database by its copy. The app must be stopped.</summary>
    public void Restore()
    {
        if (provider == Provider.Sqlite)
        {
            foreach (string ending in (string[])["-wal", "-shm"]) File.Delete(_database.Name + ending);
            File.Move(Backup, _database.Name, overwrite: true);
            return;
        }
        SharedPostgres.Server.Sql($"drop database {_database.Name} with (force)");
        SharedPostgres.Server.Sql($"alter database {Backup} rename to {_database.Name}");
    }

    public void Dispose() => _database.Dispose();

    private string Backup => $"{_database.Name}_backup";

    private static string? Format(object value) =>
        value is DateTime time ? time.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture) : Convert.ToString(value, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"'[^']*'|\b[A-Z]\w*")]
    private static partial Regex StringOrName();
}
