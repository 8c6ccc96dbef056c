using System.Text.RegularExpressions;

namespace Hhs.Actors.Journal.Postgres;

/// <summary>The address and timeouts of a PostgreSQL store. The HOCON section <c>hhs.journal.postgresql</c> explains each key.</summary>
public sealed partial record PostgresSettings
{
    /// <summary>An Npgsql connection string, or a libpq address. It is never printed, because it may contain a password.</summary>
    public string ConnectionString { get; init; } = "";

    /// <summary>The schema for the store's tables. It must contain no other tables.</summary>
    public string Schema { get; init; } = "hhs";

    /// <summary>How long a call retries an unreachable server before it fails with <see cref="JournalFault.InputOutput"/>.</summary>
    public TimeSpan GiveUpAfter { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long a node waits for the database lock on an object when it takes over writing to it.
    /// If the previous writer's transaction holds the lock for longer, that writer's connection is terminated.
    /// </summary>
    public TimeSpan LockPatience { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The connection string with a limited pool size. If it lists several servers, it selects the primary.</summary>
    internal string BoundedConnectionString
    {
        get
        {
            if (Validate() is not null) return ConnectionString;   // Return an invalid string unchanged. Opening the store reports the error.
            var builder = PostgresAddressParser.Read(ConnectionString);
            builder.MaxPoolSize = Math.Min(builder.MaxPoolSize, ConnectionsMax);
            builder.MinPoolSize = Math.Min(builder.MinPoolSize, builder.MaxPoolSize);
            builder.TargetSessionAttributes = builder.Host!.Contains(',', StringComparison.Ordinal) ? "primary" : null;
            return builder.ConnectionString;
        }
    }

    /// <summary>Returns the error in the schema name, or null. This is checked even if another store is used.</summary>
    internal string? ValidateNames() =>
        SchemaName().IsMatch(Schema) ? null : $"schema: '{Schema}' must consist of lower-case letters, digits and underscores (at most 63, no digit first)";

    /// <summary>Returns the reason why these settings cannot be used, or null if they are valid.</summary>
    internal string? Validate()
    {
        if (ValidateNames() is { } error) return error;
        try
        {
            return PostgresAddressParser.Read(ConnectionString).Host is { Length: > 0 } ? null : "connection-string: it names no Host";
        }
        catch (ArgumentException invalid)
        {
            return $"connection-string: {invalid.Message}";
        }
    }

    /// <summary>Returns the host, port, database and schema. The text contains no password.</summary>
    public override string ToString()
    {
        if (Validate() is not null) return "postgresql (not set)";
        var parts = PostgresAddressParser.Read(ConnectionString);
        return $"postgresql://{parts.Host}:{parts.Port}/{parts.Database ?? parts.Username}, schema {Schema}";
    }

    // The maximum size of a node's connection pool.
    // Without it, a node that opens hundreds of objects at once would open as many connections, but a server by default allows only 100 for
    // all nodes together. A larger pool would not be faster, because reads are short and the server has few processors.
    private const int ConnectionsMax = 12;

    [GeneratedRegex(@"^[a-z_][a-z0-9_]{0,62}\z")]
    private static partial Regex SchemaName();
}
