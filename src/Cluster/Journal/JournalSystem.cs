using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence.Sql;
using Hhs.Actors.Journal;
using Hhs.Actors.Journal.Postgres;

namespace Hhs.Cluster.Journal;

/// <summary>Private actor system that hosts the Akka.Persistence plugin for one journal.</summary>
/// <remarks>
/// There are three reasons not to use the node's system. This system ends only when the journal is disposed, which is after the last write.
/// It has its own threads, so blocked callers cannot starve the plugin. It also leaves the plugin settings of the app's own actors unchanged.
/// Two settings must differ. Akka's replay filter would drop the events of a writer that was replaced and later returned.
/// Akka's circuit breaker would let one fenced object block all objects.
/// </remarks>
internal sealed class JournalSystem : IDisposable
{
    private volatile string? _lastError;

    internal JournalSystem(AkkaPersistenceSettings settings)
    {
        Store = $"{settings.Plugin} ({settings.ProviderName})";
        var config = ConfigurationFactory.ParseString(SystemOverrides)
            .WithFallback(ConfigurationFactory.ParseString($"{settings.Plugin}.connection-string = {Quoted(ConnectionStringOf(settings))}"))
            .WithFallback(ConfigurationFactory.ParseString($"{settings.Plugin} {{\n{PluginOverrides}\nplugin-id = \"{settings.Plugin}\"\n}}"))
            .WithFallback(settings.Config)
            .WithFallback(SqlPersistence.DefaultConfiguration)
            .WithFallback(Akka.Persistence.Persistence.DefaultConfig());
        System = ActorSystem.Create("hhs-journal", config);
        try
        {
            System.ActorOf(Akka.Actor.Props.Create(() => new Listener(this)), "errors");
            Plugin = Akka.Persistence.Persistence.Instance.Apply(System).JournalFor(settings.Plugin);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    internal ActorSystem System { get; }

    internal IActorRef Plugin { get; }

    /// <summary>A description of the store that is safe to show in messages.</summary>
    internal string Store { get; }

    /// <summary>The plugin's last error message, or null. It is captured from the log, because the plugin reports some errors only there.</summary>
    internal string? LastError => _lastError;

    public void Dispose() => System.Terminate().Wait();

    /// <summary>Returns the plugin's connection string. For PostgreSQL, the defaults of the built-in PostgreSQL store apply, such as PGSSLMODE.</summary>
    internal static string ConnectionStringOf(AkkaPersistenceSettings settings)
    {
        string configured = settings.Config.GetString(settings.Plugin + ".connection-string");
        try
        {
            return settings.IsShared ? PostgresAddressParser.Read(configured).ConnectionString : configured;
        }
        catch (ArgumentException error)
        {
            throw new ConfigurationException($"{settings.Plugin}.connection-string: {error.Message}");
        }
    }

    /// <summary>Quotes a string for HOCON. This is necessary because a password in a connection string can contain any character.</summary>
    internal static string Quoted(string text) => $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    private sealed class Listener : ReceiveActor
    {
        public Listener(JournalSystem journal)
        {
            Context.System.EventStream.Subscribe(Self, typeof(Error));
            Receive<Error>(error => journal._lastError = $"{error.Message} {error.Cause?.GetBaseException().Message}".Trim());
        }
    }

    // These settings override all others. The CLR shutdown hook is off, because the node still has writes to finish when the process begins to exit.
    private const string SystemOverrides =
        """
        akka {
          loggers = []
          loglevel = ERROR
          stdout-loglevel = OFF
          log-dead-letters = off
          log-dead-letters-during-shutdown = off
          extensions = []
          scheduler.implementation = "Hhs.Actors.Node.TimerScheduler, Hhs.Actors"
          coordinated-shutdown.run-by-clr-shutdown-hook = off
          actor {
            provider = local
            default-dispatcher {
              type = ForkJoinDispatcher
              dedicated-thread-pool.thread-count = 4
            }
            serializers.hhs-stored-event = "Hhs.Cluster.Journal.StoredEventSerializer, Hhs.Cluster"
            serialization-bindings {
              "Hhs.Cluster.Journal.StoredEvent, Hhs.Cluster" = hhs-stored-event
            }
          }
          persistence {
            journal.auto-start-journals = []
            snapshot-store.auto-start-snapshot-stores = []
          }
        }
        """;

    private const string PluginOverrides =
        """
        class = "Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql"
        replay-filter.mode = off
        circuit-breaker {
          max-failures = 1000000
          call-timeout = 60s
        }
        """;
}
