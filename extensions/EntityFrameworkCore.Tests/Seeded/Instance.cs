using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Hosting.Configuration;
using Hhs.Cluster;
using Hhs.Hosting;
using Hhs.Hosting.Tests.Stress;
using Hhs.Node;
using Microsoft.AspNetCore.Builder;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>One life of one instance of the app, from its start to its crash.</summary>
/// <remarks>
/// A crash cuts the instance off from the database, from its devices and from its store at once, so its shutdown leaves no trace.
/// A store in SQLite is copied at that moment, and the next life gets the copy. New processes would spend most of the test compiling their code.
/// </remarks>
internal sealed class Instance : IAsyncDisposable
{
    private readonly Deployment _deployment;
    private readonly PortForwarder _devices = new(), _sharedStore = new();
    private readonly Faults _faults;
    private readonly string _folder;

    public Instance(Deployment deployment, string folder)
    {
        (_deployment, _folder, _faults) = (deployment, folder, new(deployment, Crash));
        Server = new(deployment.Database, hhs => JobsDb.AddRows(hhs, deployment.ForgetHistoryEvery))
        {
            Configure = Configure,
            ConfigureDb = ConfigureDb,
        };
    }

    public RowsServer<JobsDb> Server { get; }

    public int Port => _devices.Port;

    public bool HasCrashed => _faults.HasCrashed;

    /// <summary>The data folder, as the crash has left it.</summary>
    public string FolderAfterCrash => $"{_folder}+";

    public Akka.Cluster.Cluster Member => field ??= Akka.Cluster.Cluster.Get(Server.Services.GetRequiredService<ActorSystem>());

    /// <summary>Starts the instance. In a cluster, it joins another instance if there is one.</summary>
    public async Task StartAsync(Instance? other)
    {
        if (_deployment.SharedStore is not null) _sharedStore.ForwardTo(SharedPostgres.Server.Port);
        await Server.StartAsync();
        if (_deployment.SharedStore is not null) await Member.JoinAsync((other ?? this).Member.SelfAddress).WaitAsync(Hang.Wait);
        _devices.ForwardTo(Server.Port);
    }

    public async ValueTask DisposeAsync()
    {
        if (_deployment.SharedStore is not null) await AbortAsync();
        await Server.DisposeAsync();
        _devices.Dispose();
        _sharedStore.Dispose();
    }

    private void Crash()
    {
        _devices.ForwardTo(0);
        _sharedStore.ForwardTo(0);
        if (_deployment.SharedStore is null) CopyStore();
        else _ = AbortAsync();
    }

    private Task AbortAsync()
    {
        ((ExtendedActorSystem)Member.System).Abort();
        return Member.System.WhenTerminated;
    }

    private void CopyStore()
    {
        Directory.CreateDirectory(FolderAfterCrash);
        using SqliteConnection store = StoreIn(_folder), copy = StoreIn(FolderAfterCrash);
        store.Open();
        store.BackupDatabase(copy);

        static SqliteConnection StoreIn(string folder) => new($"Data Source={Path.Combine(folder, "store.db")};Pooling=False");
    }

    private void ConfigureDb(DbContextOptionsBuilder options)
    {
        if (_deployment.Provider == Provider.Sqlite) options.UseSqlite(_deployment.SqlitePool);
        options.AddInterceptors(_faults);
    }

    private void Configure(WebApplicationBuilder builder)
    {
        builder.Logging.ClearProviders().AddProvider(_deployment.Log).AddFilter("Microsoft", LogLevel.None);
        builder.Configuration["Hhs:data-directory"] = _folder;
        builder.Services.Configure<HhsOptions>(options => options.Settings = options.Settings with { Identity = _deployment.Identity });
        if (_deployment.SharedStore is not { } store) return;

        string server = PostgresServer.ConnectionStringAt(_sharedStore.Port);
        builder.Configuration["Hhs:Journal:Provider"] = "postgresql";
        builder.Configuration["Hhs:Journal:PostgreSql:ConnectionString"] = new NpgsqlConnectionStringBuilder(server) { Database = store.Name }.ConnectionString;
        var cluster = ClusterNode.Configure(QuickCluster.WithFallback(builder.Configuration.GetSection("Hhs").ToHocon()));
        builder.Services.Configure<HhsOptions>(options => options.Settings = ClusterNode.Join(options.Settings));
        builder.Services.AddAkka("hhs", akka => akka.AddHocon(cluster, HoconAddMode.Append).WithHhs()
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory().LogLevel = Akka.Event.LogLevel.WarningLevel));
    }

    // The test removes a crashed instance itself, so that a slow instance is never removed.
    private static readonly Config QuickCluster = ConfigurationFactory.ParseString(
        """
        akka.stdout-loglevel = OFF
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        akka.cluster {
          gossip-interval = 100ms
          leader-actions-interval = 100ms
          unreachable-nodes-reaper-interval = 100ms
          periodic-tasks-initial-delay = 100ms
          failure-detector { heartbeat-interval = 200ms, acceptable-heartbeat-pause = 1s, expected-response-after = 200ms }
          split-brain-resolver.stable-after = 1h
          down-removal-margin = 100ms
          distributed-data { gossip-interval = 100ms, notify-subscribers-interval = 50ms }
        }
        hhs.cluster {
          singleton.hand-over-retry-interval = 100ms
          sharding { retry-interval = 200ms, coordinator-failure-backoff = 200ms }
        }
        hhs.cluster { look-again = 1s, left-after-fenced = 1s }
        """);
}
