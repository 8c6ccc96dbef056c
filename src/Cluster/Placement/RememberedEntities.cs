using Akka.Configuration;
using Akka.Persistence.Sql;
using Hhs.Actors.Journal;

namespace Hhs.Cluster;

/// <summary>
/// Configures where Akka stores its list of running objects if <c>hhs.cluster.sharding.remember-entities</c> is on.
/// The list gets its own tables in the cluster's database.
/// </summary>
/// <remarks>
/// The feature is off by default, because it slows start-up and loads unused objects.
/// Akka's other way to store the list, durable Distributed Data, would need LMDB files on each node.
/// </remarks>
internal static class RememberedEntities
{
    /// <summary>
    /// Adds the settings for storing Akka's remembered entities to a configuration, as a fallback.
    /// Returns the configuration unchanged unless the node's store is PostgreSQL or Akka.Persistence.
    /// </summary>
    /// <remarks>The tables are in the same database schema as the node's store, which creates that schema before the first object starts.</remarks>
    internal static Config AddAsFallback(Config config, JournalSettings journal)
    {
        var persistence = journal.AkkaPersistence;
        return journal.Provider switch
        {
            JournalProvider.AkkaPersistence => config.WithFallback(BuildConfig(
                persistence.ProviderName,
                JournalSystem.ConnectionStringOf(persistence),
                persistence.Config.GetString(persistence.Plugin + ".default.schema-name") ?? "")),
            JournalProvider.PostgreSql =>
                config.WithFallback(BuildConfig("PostgreSQL.15", journal.PostgreSql.BoundedConnectionString, journal.PostgreSql.Schema)),
            _ => config,
        };
    }

    private static Config BuildConfig(string provider, string connectionString, string schema)
    {
        string Section(string table, string extraKeys) =>
            $$"""
            {
              connection-string = {{JournalSystem.Quoted(connectionString)}}
              provider-name = {{JournalSystem.Quoted(provider)}}
              default {
                schema-name = {{(schema.Length > 0 ? JournalSystem.Quoted(schema) : "null")}}
                {{table}}
              }
              {{extraKeys}}
            }
            """;
        string journalSection = Section(
            "journal.table-name = sharding_event\ntag.table-name = sharding_tag\nmetadata.table-name = sharding_metadata",
            $"plugin-id = \"{Journal}\"\nclass = \"Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql\"");
        string snapshotSection = Section(
            "snapshot.table-name = sharding_snapshot",
            $"plugin-id = \"{Snapshots}\"\nclass = \"Akka.Persistence.Sql.Snapshot.SqlSnapshotStore, Akka.Persistence.Sql\"");
        return ConfigurationFactory.ParseString(
            $$"""
            akka.cluster.sharding {
              remember-entities-store = eventsourced
              # All at once would hold every thread while each reads its log, and a node that does not answer is put out.
              # The rate is for each shard. An object that is asked for does not wait for its turn.
              entity-recovery-strategy = constant
              entity-recovery-constant-rate-strategy {
                frequency = 500ms
                number-of-entities = 1
              }
              journal-plugin-id = "{{Journal}}"
              snapshot-plugin-id = "{{Snapshots}}"
            }
            {{Journal}} {{journalSection}}
            {{Snapshots}} {{snapshotSection}}
            """)
            .WithFallback(SqlPersistence.DefaultConfiguration)
            .WithFallback(Akka.Persistence.Persistence.DefaultConfig());
    }

    private const string Journal = "akka.persistence.journal.hhs-sharding", Snapshots = "akka.persistence.snapshot-store.hhs-sharding";
}
