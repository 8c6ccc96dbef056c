using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Set;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests;

/// <summary>A cluster's node is the child of an app's actor, and so can stop or restart while its member stays.</summary>
[Trait("Category", "Long")]
public sealed class ChildRestartTests : IAsyncDisposable
{
    private readonly SecretKey _identity = SecretKey.Generate(SystemRandom.Instance);
    private readonly SharedStore _store = new();
    private readonly List<ActorSystem> _systems = [];

    [Theory(Timeout = Hang.Test), InlineData(1, 0), InlineData(2, 0), InlineData(2, 1)]
    public async Task All_objects_answer_at_each_node_after_a_parent_has_restarted(int members, int restarted)
    {
        var parents = await StartAsync(members);
        var sets = await CreateSetsAsync(parents[0]);

        for (int round = 0; round < 2; round++)
        {
            parents[restarted].Tell(new InvalidOperationException("a bug of the app"));
            await parents[restarted].Ask<NodeProtocol.Ready>(NodeProtocol.GetReady.Instance, Hang.Wait);
            await WhenReadyAsync(parents[restarted]);
            foreach (var parent in parents) await AddToAllAsync(parent, sets);
        }
    }

    [Theory(Timeout = Hang.Test), InlineData(0), InlineData(1)]
    public async Task The_other_node_takes_over_the_objects_of_a_node_that_has_stopped(int stopped)
    {
        var parents = await StartAsync(2);
        var sets = await CreateSetsAsync(parents[0]);

        await parents[stopped].GracefulStop(Hang.Wait);

        var other = _systems[1 - stopped];
        await Eventually.Holds(async () => await TestCluster.RegionsAsync(other) == 1, "one region is left");
        await AddToAllAsync(parents[1 - stopped], sets);
        await Eventually.Holds(() => !NodeDirectory.Of(other).OtherNodes().Any(), "nothing more is sent to the stopped node");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Nodes_at_different_paths_find_each_other()
    {
        await StartAsync(2);
        await Eventually.Holds(() => NodeDirectory.Of(_systems[0]).OtherNodes().Select(node => node.PathString).SequenceEqual(["/user/parent1/sync"]), "the path is known");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_second_cluster_node_in_one_system_is_refused_and_the_first_goes_on()
    {
        var parents = await StartAsync(1);

        var refusal = await Assert.ThrowsAsync<ConfigurationException>(() => HhsNode.StartInAsync(_systems[0], Settings()));

        Assert.Contains("only one", refusal.Message, StringComparison.Ordinal);
        await CreateSetsAsync(parents[0]);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var system in _systems) ((ExtendedActorSystem)system).Abort();
        await Task.WhenAll(_systems.Select(system => system.WhenTerminated));
    }

    private HhsSettings Settings() => ClusterNode.Join(new() { Identity = _identity, Store = _store.Open() });

    private async Task<IActorRef[]> StartAsync(int members)
    {
        var parents = new IActorRef[members];
        for (int i = 0; i < members; i++)
        {
            var system = ActorSystem.Create("shop", ClusterNode.Configure(TestCluster.Hasty));
            _systems.Add(system);
            var settings = Settings();
            parents[i] = system.ActorOf(Props.Create(() => new Parent(settings)), $"parent{i}");
            await Akka.Cluster.Cluster.Get(system).JoinAsync(Akka.Cluster.Cluster.Get(_systems[0]).SelfAddress).WaitAsync(Hang.Wait);
            await WhenReadyAsync(parents[i]);
        }
        return parents;
    }

    private static Task WhenReadyAsync(IActorRef parent) => Eventually.Holds(
        async () => (await parent.Ask<NodeProtocol.Readiness>(NodeProtocol.GetReadiness.Instance, Hang.Wait)).WhyNot is null, "the node is ready");

    private static async Task<ContentHash[]> CreateSetsAsync(IActorRef parent)
    {
        var creations = Enumerable.Range(0, 6).Select(number => new ObjectsProtocol.Create(SetPayloads.Create(new SetOptions { Seed = $"list {number}" })));
        return [.. (await Task.WhenAll(creations.Select(create => parent.Ask<ObjectProtocol.Applied>(create, Hang.Wait)))).Select(applied => applied.Entry)];
    }

    // A request is lost if it reaches a region that is just stopping, as when a node dies. So it is repeated.
    private static Task AddToAllAsync(IActorRef parent, ContentHash[] sets) => Task.WhenAll(sets.Select(set => Eventually.Holds(async () =>
    {
        try
        {
            var add = new ObjectProtocol.Apply(new SetMessages.Add($"{Guid.NewGuid()}"));
            return await parent.Ask(new ObjectsProtocol.ToObject(set, add), TimeSpan.FromSeconds(10)) is ObjectProtocol.Applied;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }, "the set takes a write")));

    private sealed class Parent : ReceiveActor
    {
        public Parent(HhsSettings settings)
        {
            var node = Context.ActorOf(HhsNode.Props(settings), "sync");
            Receive<Exception>(void (failure) => throw failure);
            ReceiveAny(node.Forward);
        }
    }
}
