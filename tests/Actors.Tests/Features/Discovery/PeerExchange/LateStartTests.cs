using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Node;
using Hhs.Actors.Tests.Mesh;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.PeerExchange;

/// <summary>On a busy machine, a node can be connected before all its actors have started.</summary>
public sealed class LateStartTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData("discovery")]
    [InlineData("introductions")]
    public async Task A_node_sends_its_address_to_a_peer_that_connected_before_the_discovery_actors_started(string actor)
    {
        var store = new MemoryJournal();
        var noTcp = new DialRecorder { Scheme = "tcp" };   // so nobody dials the announced address
        await using var ann = await HhsNode.StartAsync(new() { Store = store, Listen = [new("ws://127.0.0.1:0")], ExtraTransports = [noTcp] });
        var shopping = await ann.Objects.CreateAsync<SetHandle>();

        var system = ActorSystem.Create("bob", ConfigurationFactory.ParseString($$"""
            held { type = ForkJoinDispatcher, dedicated-thread-pool.thread-count = 1 }
            akka.actor.deployment."/hhs/{{actor}}".dispatcher = held
            """).WithFallback(LogProbe.Config));
        var mayStart = new TaskCompletionSource();
        try
        {
            system.Dispatchers.Lookup("held").Schedule(() => mayStart.Task.Wait());
            await using var bob = await HhsNode.StartInAsync(system, new() { Peers = [ann.Address()], Announce = [new(Announced)] });
            await bob.OpenAsync<SetHandle>(shopping.Id);
            mayStart.SetResult();

            await Eventually.Holds(
                () => new StoredPeers(store).All().Any(member => member.FirstHandAddresses(ann.KeyId).Contains(Announced)), "Ann has Bob's address");
        }
        finally
        {
            mayStart.TrySetResult();
            await system.Terminate();
        }
    }

    private const string Announced = "tcp://192.0.2.7:4000";
}
