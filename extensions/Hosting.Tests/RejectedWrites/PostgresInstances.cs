using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Hosting.Configuration;
using Hhs.Cluster;
using Hhs.Model.Identity;
using Hhs.Node;
using Hhs.Replicas;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>Starts servers as instances of a cluster. Each folder stands for a database of one PostgreSQL server.</summary>
internal sealed class PostgresInstances : IDisposable
{
    private readonly PostgresServer _postgres = PostgresServer.Start();
    private readonly SecretKey _identity = SecretKey.Generate(SystemRandom.Instance);
    private readonly Dictionary<DataFolder, string> _databases = [];

    public string AkkaSettings { get; init; } = "";

    public Action<WebApplicationBuilder>? Configure { get; init; }

    public async Task<TeamServer> StartAsync(TeamServer server, DataFolder folder, TeamServer? seed = null)
    {
        string database = _databases.GetValueOrDefault(folder) ?? Create(folder, "template0");
        await server.StartAsync((builder, _) =>
        {
            builder.Configuration.AddInMemoryCollection(
            [
                new("Hhs:cluster:listen", "127.0.0.1:4053"), new("Hhs:cluster:seeds:0", "127.0.0.1:4053"), new("Hhs:Journal:Provider", "postgresql"),
                new("Hhs:Journal:PostgreSql:ConnectionString", $"{_postgres.ConnectionString};Database={database}"),
            ]);
            Configure?.Invoke(builder);
            var cluster = ConfigurationFactory.ParseString(AkkaSettings + FreePort)
                .WithFallback(ClusterNode.Configure(builder.Configuration.GetSection("Hhs").ToHocon()));
            builder.Services.Configure<HhsOptions>(options => options.Settings = ClusterNode.Join(options.Settings with { Identity = _identity }));
            builder.Services.AddAkka("hhs", akka => akka.AddHocon(cluster, HoconAddMode.Append).WithHhs());
        });
        await MemberOf(server).JoinAsync(MemberOf(seed ?? server).SelfAddress).WaitAsync(Hang.Wait);
        return server;
    }

    /// <summary>Copies the database of a stopped cluster.</summary>
    public void Copy(DataFolder from, DataFolder to)
    {
        _postgres.Sql($"SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE datname = '{_databases[from]}'");
        Create(to, _databases[from]);
    }

    public void Dispose() => _postgres.Dispose();

    private string Create(DataFolder folder, string template)
    {
        string database = $"store{_databases.Count}";
        _postgres.Sql($"CREATE DATABASE {database} TEMPLATE {template}");
        return _databases[folder] = database;
    }

    private static Akka.Cluster.Cluster MemberOf(TeamServer server) => Akka.Cluster.Cluster.Get(server.Services.GetRequiredService<ActorSystem>());

    // The long pause keeps a busy machine from being taken for a dead one.
    private const string FreePort =
        "akka { loglevel = ERROR, remote.dot-netty.tcp.port = 0, cluster { seed-nodes = [], failure-detector.acceptable-heartbeat-pause = 60s } }";
}
