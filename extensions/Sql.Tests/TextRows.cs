using System.Data.Common;
using Microsoft.Data.Sqlite;

namespace Hhs.Sql.Tests;

/// <summary>Rows as texts, with a space between the columns.</summary>
internal static class TextRows
{
    /// <summary>What a SQLite file answers to another program.</summary>
    public static List<string> Read(string file, string sql)
    {
        using var database = new SqliteConnection($"Data Source={file};Pooling=false");
        database.Open();
        using var command = database.CreateCommand();
        command.CommandText = sql;
        using var rows = command.ExecuteReader();
        return Of(rows);
    }

    public static List<string> Of(DbDataReader rows)
    {
        var lines = new List<string>();
        while (rows.Read()) lines.Add(string.Join(' ', Enumerable.Range(0, rows.FieldCount).Select(i => FormattableString.Invariant($"{rows.GetValue(i)}"))));
        return lines;
    }
}
