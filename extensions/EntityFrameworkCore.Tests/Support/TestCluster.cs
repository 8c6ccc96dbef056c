using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Hosting.Configuration;
using Hhs.Cluster;
using Hhs.Hosting;
using Hhs.Model.Identity;
using Hhs.Replicas;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests;

/// <summary>The identity and the PostgreSQL store that the instances of one app share. Start and stop the instances one at a time.</summary>
internal sealed class TestCluster : IDisposable
{
    private readonly TestDatabase _store = new(Provider.Postgres);
    private readonly SecretKey _identity = SecretKey.Generate(SystemRandom.Instance);
    private readonly List<Akka.Cluster.Cluster> _members = [];

    public void Configure(WebApplicationBuilder builder)
    {
        builder.Configuration.AddInMemoryCollection(
        [
            new("Hhs:Journal:Provider", "postgresql"), new("Hhs:Journal:PostgreSql:ConnectionString", _store.ConnectionString),
            new("Hhs:cluster:listen", "127.0.0.1:4053"), new("Hhs:cluster:seeds:0", "127.0.0.1:4053"),
        ]);
        var cluster = ConfigurationFactory.ParseString(FreePort).WithFallback(ClusterNode.Configure(builder.Configuration.GetSection("Hhs").ToHocon()));
        builder.Services.Configure<HhsOptions>(options => options.Settings = ClusterNode.Join(options.Settings with { Identity = _identity }));
        builder.Services.AddAkka("hhs", akka => akka.AddHocon(cluster, HoconAddMode.Append).WithHhs());
    }

    public Task JoinAsync(IServiceProvider instance)
    {
        _members.Add(MemberOf(instance));
        return _members[^1].JoinAsync(_members[0].SelfAddress).WaitAsync(Hang.Wait);
    }

    public void Remove(IServiceProvider instance) => _members.Remove(MemberOf(instance));

    public void Dispose() => _store.Dispose();

    private static Akka.Cluster.Cluster MemberOf(IServiceProvider instance) => Akka.Cluster.Cluster.Get(instance.GetRequiredService<ActorSystem>());

    // This replaces the configured port and seeds. The long pause keeps a busy machine from being taken for a dead one.
    private const string FreePort =
        "akka { loglevel = ERROR, remote.dot-netty.tcp.port = 0, cluster { seed-nodes = [], failure-detector.acceptable-heartbeat-pause = 60s } }";
}
