using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;

namespace Hhs.Cluster.Tests;

/// <summary>What is said to a node that has just died reaches nobody.</summary>
public sealed class LostRequestTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_lost_query_is_retried_and_a_lost_write_is_not()
    {
        using var system = ActorSystem.Create("lost", Remote);
        var counter = system.ActorOf<LosesTheFirst>();
        var link = new NodeClient(system, counter, TimeSpan.Zero);
        Assert.Equal(2, await link.AskAsync<int>(ContentHash.Of("one"u8), ObjectProtocol.GetProgress.Instance, TestContext.Current.CancellationToken));
        using var enough = new CancellationTokenSource(TimeSpan.FromSeconds(7));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => link.AskAsync<int>(ContentHash.Of("two"u8), new ObjectProtocol.Apply(null!), enough.Token));
        Assert.Equal(3, await counter.Ask<int>("how many", TestContext.Current.CancellationToken));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_lost_request_to_open_an_object_is_retried()
    {
        using var system = ActorSystem.Create("lost", Remote);
        var link = new NodeClient(system, system.ActorOf<LosesTheFirst>(), TimeSpan.Zero);
        Assert.Equal(2, await link.AskAsync<int>(new ObjectsProtocol.Open(ContentHash.Of("one"u8)), Hang.Wait, TestContext.Current.CancellationToken));
    }

    private static readonly Config Remote = ConfigurationFactory.ParseString(
        """
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        akka.loglevel = OFF
        akka.stdout-loglevel = OFF
        """);

    private sealed class LosesTheFirst : ReceiveActor
    {
        private readonly HashSet<ContentHash> _known = [];
        private int _count;

        public LosesTheFirst()
        {
            Receive<ObjectsProtocol.ToObject>(to => OnAsked(to.Id));
            Receive<ObjectsProtocol.Open>(open => OnAsked(open.Id));
            Receive<string>(_ => Sender.Tell(_count));
        }

        private void OnAsked(ContentHash id)
        {
            _count++;
            if (!_known.Add(id)) Sender.Tell(_count);
        }
    }
}
