using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests.Remoting;

/// <summary>The port of a cluster that Hhs forms, and that has no certificates in its settings.</summary>
public sealed class DefaultTlsTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_actor_system_without_the_identity_cannot_join()
    {
        await using var cluster = await TestCluster.OfAsync(1, more: Heard);
        var (member, log) = (Akka.Cluster.Cluster.Get(cluster[0].System), new LogProbe(cluster[0].System));
        var stranger = ActorSystem.Create("hhs", ClusterNode.Configure(TestCluster.Hasty));
        try
        {
            Akka.Cluster.Cluster.Get(stranger).Join(member.SelfAddress);

            await log.Says("is not let in: the TLS handshake failed");
            Assert.Single(member.State.Members);
        }
        finally
        {
            ((ExtendedActorSystem)stranger).Abort();
            await stranger.WhenTerminated;
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true, OtherIdentity.Reason), InlineData(false, "it shows no certificate")]
    public async Task A_client_without_the_certificate_of_the_identity_is_refused(bool hasCertificate, string reason)
    {
        await using var cluster = await TestCluster.OfAsync(1, more: Heard);
        var (address, log) = (Akka.Cluster.Cluster.Get(cluster[0].System).SelfAddress, new LogProbe(cluster[0].System));
        var options = new IdentityCertificate(SecretKey.Generate(SystemRandom.Instance)).AsClient("node", _ => { });
        options.RemoteCertificateValidationCallback = (_, _, _, _) => true;
        if (!hasCertificate) options.ClientCertificateContext = null;
        using var socket = new TcpClient();
        await socket.ConnectAsync(address.Host!, address.Port!.Value);
        await using var stream = new SslStream(socket.GetStream());

        var failure = await Record.ExceptionAsync(() => stream.AuthenticateAsClientAsync(options));

        Assert.True(failure is null or AuthenticationException or IOException, $"{failure}");
        await log.Says($"is not let in: {reason}");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_in_an_apps_actor_system_joins_with_the_shared_identity()
    {
        await using var cluster = await TestCluster.OfAsync(1);
        var seed = Akka.Cluster.Cluster.Get(cluster[0].System).SelfAddress;
        var config = ConfigurationFactory.ParseString($$"""hhs.cluster { listen = "127.0.0.1:0", seeds = ["{{seed.Host}}:{{seed.Port}}"] }""");
        var settings = new HhsSettings { Identity = cluster.Identity, Store = cluster.Store.Open() };

        await using var second = await HhsNode.StartAsync(ClusterNode.Join(settings), ClusterNode.Configure(config.WithFallback(TestCluster.Hasty)));

        await Eventually.Holds(() => TestCluster.MembersUp(cluster[0]) == 2, "both nodes are members");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Listening_beyond_loopback_causes_no_warning()
    {
        // A system without a port, so that nothing is opened for this.
        const string Text = """
            akka { actor.provider = local, loglevel = OFF }
            hhs.cluster { listen = "10.0.0.1:4053", seeds = ["10.0.0.1:4053"] }
            """;
        using var system = ActorSystem.Create("exposure", ClusterNode.Configure(ConfigurationFactory.ParseString(Text)));

        Assert.Null(SystemCheck.ExposureWarning(system));
        await system.Terminate();
    }

    private const string Heard = "akka { loglevel = INFO, loggers = [] }";
}
