using System.Data.Common;
using System.Globalization;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Helpers for SQL identifiers and commands that work in both SQLite and PostgreSQL.</summary>
internal static class SqlText
{
    /// <summary>Converts a name to an identifier that needs no quotes. The result has only letters, combining marks, digits and '_'.</summary>
    public static string NameOf(string name)
    {
        string plain = string.Concat(name.Select(c => char.IsLetterOrDigit(c) || IsMark(c) ? c : '_'));
        // Normalize to composed characters. A name taken from a file name on a Mac can have 'ü' as two characters, but users type it as one in a query.
        if (NameNormalizer.Spellings(plain) is [_, var composed, _]) plain = composed;
        return plain is [>= '0' and <= '9', ..] or "" ? "_" + plain : plain;
    }

    // Combining marks are kept, because most words in Hindi, Thai and other languages contain them.
    private static bool IsMark(char c) => char.GetUnicodeCategory(c) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    /// <summary>Returns the name as a quoted identifier, which may contain any character.</summary>
    public static string Quoted(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <summary>Runs a statement, and returns the number of affected rows. The values are bound to <c>@p0</c>, <c>@p1</c> and so on.</summary>
    public static int Execute(this DbConnection database, string sql, params ReadOnlySpan<object?> values)
    {
        using var command = database.CreateSqlCommand(sql, values);
        return command.ExecuteNonQuery();
    }

    /// <summary>Runs a query, and returns its first column as strings.</summary>
    public static IReadOnlyList<string> QueryStrings(this DbConnection database, string sql, params ReadOnlySpan<object?> values)
    {
        using var command = database.CreateSqlCommand(sql, values);
        using var reader = command.ExecuteReader();
        var texts = new List<string>();
        while (reader.Read()) texts.Add(reader.GetString(0));
        return texts;
    }

    public static DbCommand CreateSqlCommand(this DbConnection database, string sql, params ReadOnlySpan<object?> values)
    {
        var command = database.CreateCommand();
        command.CommandText = sql;
        for (int i = 0; i < values.Length; i++)
        {
            var value = command.CreateParameter();
            (value.ParameterName, value.Value) = ($"@p{i}", values[i] ?? DBNull.Value);
            command.Parameters.Add(value);
        }
        return command;
    }
}
