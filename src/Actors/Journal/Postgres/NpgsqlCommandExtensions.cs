using Npgsql;

namespace Hhs.Actors;

/// <summary>Extension methods that run Npgsql commands with positional parameters.</summary>
internal static class NpgsqlCommandExtensions
{
    internal static NpgsqlCommand Command(this NpgsqlConnection connection, string sql, params object[] parameters)
    {
        var command = new NpgsqlCommand(sql, connection);
        foreach (object value in parameters) command.Parameters.Add(new() { Value = value });
        return command;
    }

    internal static void Add(this NpgsqlBatch batch, string sql, params object[] parameters)
    {
        var command = new NpgsqlBatchCommand(sql);
        foreach (object value in parameters) command.Parameters.Add(new() { Value = value });
        batch.BatchCommands.Add(command);
    }

    internal static int Execute(this NpgsqlConnection connection, string sql, params object[] parameters)
    {
        using var command = connection.Command(sql, parameters);
        return command.ExecuteNonQuery();
    }

    /// <summary>Returns the first column of the first row, or null if there is no row or the value is NULL.</summary>
    internal static object? Scalar(this NpgsqlConnection connection, string sql, params object[] parameters)
    {
        using var command = connection.Command(sql, parameters);
        return command.ExecuteScalar() is { } value and not DBNull ? value : null;
    }
}
