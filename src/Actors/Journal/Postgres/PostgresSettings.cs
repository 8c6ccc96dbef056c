using System.Text.RegularExpressions;

namespace Hhs.Actors.Journal.Postgres;

/// <summary>Address of a PostgreSQL journal, and how long it waits for its server. HOCON: <c>hhs.journal.postgresql</c>, where each key is explained.</summary>
public sealed partial record PostgresSettings
{
    /// <summary>Npgsql's connection string, or an address as libpq takes it. A secret: it may hold a password, and is printed nowhere.</summary>
    public string ConnectionString { get; init; } = "";

    /// <summary>The schema whose tables are the journal's alone.</summary>
    public string Schema { get; init; } = "hhs";

    /// <summary>How long a server that is away is tried again; then the call fails as <see cref="JournalFault.InputOutput"/>.</summary>
    public TimeSpan GiveUpAfter { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long a transaction of another writer may hold up who acquires its object; then its connection is ended.</summary>
    public TimeSpan LockPatience { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The connection string to use: its pool is bounded, and of several servers it asks for the one that takes writes.</summary>
    internal string BoundedConnectionString
    {
        get
        {
            if (Nonsense() is not null) return ConnectionString;   // refused where it is used
            var text = ConnectionText.Read(ConnectionString);
            text.MaxPoolSize = Math.Min(text.MaxPoolSize, ConnectionsMax);
            text.MinPoolSize = Math.Min(text.MinPoolSize, text.MaxPoolSize);
            text.TargetSessionAttributes = text.Host!.Contains(',', StringComparison.Ordinal) ? "primary" : null;
            return text.ConnectionString;
        }
    }

    /// <summary>What is wrong with them whether or not they are used; null if nothing is.</summary>
    internal string? BadNames() =>
        SchemaName().IsMatch(Schema) ? null : $"schema: '{Schema}' is no name of small letters, digits and underscores (at most 63, no digit first)";

    /// <summary>Why these settings cannot be used; null if they can.</summary>
    internal string? Nonsense()
    {
        if (BadNames() is { } why) return why;
        try
        {
            return ConnectionText.Read(ConnectionString).Host is { Length: > 0 } ? null : "connection-string: it names no Host";
        }
        catch (ArgumentException wrong)
        {
            return $"connection-string: {wrong.Message}";
        }
    }

    /// <summary>Host, port, database and schema: what may be shown to people.</summary>
    public override string ToString()
    {
        if (Nonsense() is not null) return "postgresql (not set)";
        var parts = ConnectionText.Read(ConnectionString);
        return $"postgresql://{parts.Host}:{parts.Port}/{parts.Database ?? parts.Username}, schema {Schema}";
    }

    // A node that takes up hundreds of objects at once would take as many connections; a server lets in 100 by default, of all nodes, and who is
    // one too many sleeps before it tries again. More would not be faster: reads are short, and the server has few processors.
    private const int ConnectionsMax = 12;

    [GeneratedRegex("^[a-z_][a-z0-9_]{0,62}$")]
    private static partial Regex SchemaName();
}
