using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Node;

namespace Hhs.Cluster.Tests.Outages;

/// <summary>The stores that a PostgreSQL server can hold.</summary>
public enum StoreKind
{
    /// <summary>Our own tables.</summary>
    Postgres,

    /// <summary>The same with two addresses in the connection string, as for a failover.</summary>
    PostgresOfTwoHosts,

    /// <summary>The tables of Akka.Persistence.Sql.</summary>
    AkkaPersistence,
}

/// <summary>Configuration of a new store.</summary>
internal static class StoreConfig
{
    /// <summary>Makes a schema, and answers the HOCON of a store in it that is reached at a port.</summary>
    public static string Of(StoreKind kind, PostgresServer server, int port, string giveUpAfter)
    {
        string schema = SharedPostgres.NewSchema(), at = $"{PostgresServer.ConnectionStringAt(port)};Maximum Pool Size=5";
        server.Sql($"CREATE SCHEMA {schema}");
        if (kind == StoreKind.PostgresOfTwoHosts) at = at.Replace("Host=127.0.0.1", "Host=127.0.0.1,127.0.0.1", StringComparison.Ordinal);
        return $$"""
            hhs.journal {
              provider = {{(kind == StoreKind.AkkaPersistence ? "akka-persistence" : "postgresql")}}
              postgresql { connection-string = "{{at}}", schema = {{schema}}, give-up-after = {{giveUpAfter}} }
              akka-persistence.give-up-after = {{giveUpAfter}}
            }
            akka.persistence.journal.sql { connection-string = "{{at}}", provider-name = "PostgreSQL.15", default.schema-name = {{schema}} }
            """;
    }
}
