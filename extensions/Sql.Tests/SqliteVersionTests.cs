using Microsoft.Data.Sqlite;

namespace Hhs.Sql.Tests;

public sealed class SqliteVersionTests
{
    // Before 3.51.3, a checkpoint beside another writer of the file can lose commits (the WAL-reset bug). A node and EF Core are two such writers.
    // This project refers to EF Core, as such an app does, and EF Core asks for an older SQLite.
    [Fact]
    public void The_loaded_SQLite_is_safe_for_two_writers_of_one_file()
    {
        using var database = new SqliteConnection("Data Source=:memory:");
        database.Open();
        Assert.True(Version.Parse(database.ServerVersion) >= new Version(3, 51, 3), database.ServerVersion);
    }
}
