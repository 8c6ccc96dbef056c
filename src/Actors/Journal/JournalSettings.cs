using Akka.Configuration;
using Hhs.Actors.Journal.Postgres;

namespace Hhs.Actors.Journal;

/// <summary>The kind of store that a node uses.</summary>
public enum JournalProvider
{
    /// <summary>A SQLite file in the data folder. Without a data folder, the node stores its data in memory.</summary>
    Sqlite,
    /// <summary>A store in memory, whose data is lost when the node stops.</summary>
    Memory,
    /// <summary>A PostgreSQL database that the nodes of a deployment share.</summary>
    PostgreSql,
    /// <summary>An Akka.Persistence.Sql journal on PostgreSQL or SQLite, for apps that already run one. It needs the package Hhs.Cluster.</summary>
    AkkaPersistence,
}

/// <summary>Settings of the store and limits of the group commit. The HOCON section <c>hhs.journal</c> explains each key.</summary>
public sealed record JournalSettings
{
    /// <summary>The kind of store to use.</summary>
    public JournalProvider Provider { get; init; } = JournalProvider.Sqlite;

    /// <summary>The database settings for <see cref="JournalProvider.PostgreSql"/>.</summary>
    public PostgresSettings PostgreSql { get; init; } = new();

    /// <summary>The plugin settings for <see cref="JournalProvider.AkkaPersistence"/>.</summary>
    public AkkaPersistenceSettings AkkaPersistence { get; init; } = new();

    /// <summary>Whether several nodes can have the store open at once.</summary>
    internal bool IsShared => Provider == JournalProvider.PostgreSql || (Provider == JournalProvider.AkkaPersistence && AkkaPersistence.IsShared);

    /// <summary>The maximum number of entries in one commit. Further batches wait for the next commit, and a larger batch is committed alone.</summary>
    public int CommitEntriesMax { get; init; } = 4096;

    /// <summary>The maximum number of bytes in one commit. A larger batch is committed alone.</summary>
    public long CommitBytesMax { get; init; } = 8 << 20;

    /// <summary>The maximum number of bytes that wait for a commit. An append beyond it fails at once with <see cref="JournalFault.Overloaded"/>.</summary>
    public long PendingBytesMax { get; init; } = 64 << 20;

    /// <summary>Reads the section <c>hhs.journal</c> of a configuration that has <c>reference.conf</c> as its fallback.</summary>
    /// <exception cref="ConfigurationException">A value is invalid. The message names the key.</exception>
    public static JournalSettings FromConfig(Config config)
    {
        var read = new ConfigReader(config);
        return new()
        {
            Provider = ReadProvider(read),
            PostgreSql = ReadPostgres(config, read),
            AkkaPersistence = ReadAkkaPersistence(config, read),
            CommitEntriesMax = read.Count("hhs.journal.commit-entries-max"),
            CommitBytesMax = read.Bytes("hhs.journal.commit-bytes-max"),
            PendingBytesMax = read.Bytes("hhs.journal.pending-bytes-max"),
        };
    }

    private static JournalProvider ReadProvider(ConfigReader read) =>
        read.Choice<JournalProvider>("hhs.journal.provider", p => p == JournalProvider.AkkaPersistence ? "akka-persistence" : p.ToString());

    private static AkkaPersistenceSettings ReadAkkaPersistence(Config config, ConfigReader read)
    {
        var settings = new AkkaPersistenceSettings
        {
            Plugin = config.GetString("hhs.journal.akka-persistence.plugin") ?? "",
            Prefix = config.GetString("hhs.journal.akka-persistence.prefix") ?? "",
            GiveUpAfter = read.Time("hhs.journal.akka-persistence.give-up-after"),
            // The configuration may contain a password, so it is retained only if this provider is used.
            Config = ReadProvider(read) == JournalProvider.AkkaPersistence ? config : AkkaPersistenceSettings.None,
        };
        string? error = ReadProvider(read) == JournalProvider.AkkaPersistence ? settings.Validate() : settings.ValidateNames();
        if (error is not null) throw new ConfigurationException($"hhs.journal.akka-persistence.{error}");
        return settings;
    }

    private static PostgresSettings ReadPostgres(Config config, ConfigReader read)
    {
        var settings = new PostgresSettings
        {
            ConnectionString = config.GetString("hhs.journal.postgresql.connection-string") ?? "",
            Schema = config.GetString("hhs.journal.postgresql.schema") ?? "",
            GiveUpAfter = read.Time("hhs.journal.postgresql.give-up-after"),
            LockPatience = read.Time("hhs.journal.postgresql.lock-patience"),
        };
        bool isUsed = ReadProvider(read) == JournalProvider.PostgreSql || settings.ConnectionString.Length > 0;
        if ((isUsed ? settings.Validate() : settings.ValidateNames()) is { } error) throw new ConfigurationException($"hhs.journal.postgresql.{error}");
        return settings;
    }
}
