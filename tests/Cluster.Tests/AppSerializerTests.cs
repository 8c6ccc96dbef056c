using Akka.Actor;
using Akka.Serialization;
using Hhs.Actors.Audiences;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;

namespace Hhs.Cluster.Tests;

/// <summary>No message between the nodes depends on the app's default serializer.</summary>
public sealed class AppSerializerTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Nodes_work_together_without_the_default_serializer()
    {
        string strict = $$"""
            akka.actor {
              serializers.own = "{{typeof(RefusingSerializer).AssemblyQualifiedName}}"
              serialization-bindings { "System.Object" = own }
              serialization-settings.allow-unregistered-types = false
            }
            """;
        await using var cluster = await TestCluster.OfAsync(2, more: strict);
        await cluster.ReadyAsync();
        await using var peer = await HhsNode.StartAsync(new() { Peers = [cluster[0].Address()] });

        // Calls, a subscription, a refusal and a peer's sync all cross to the node that has the object.
        CounterHandle counter;
        do counter = await cluster[0].Objects.CreateAsync<CounterHandle>();
        while (!await TestCluster.HasAsync(cluster[1], counter.Id));
        await cluster[0].Peers.OfferToAsync(counter.Id, new Audience.Keys([peer.KeyId]));
        var start = (await counter.Object.StatusAsync()).Frontier;
        await counter.IncrementAsync();
        await Assert.ThrowsAsync<HhsException>(() => counter.Object.ApplyAsync(new Actors.Objects.RegisterMessages.Clear()));
        var copy = await peer.OpenAsync<CounterHandle>(counter.Id);
        await copy.IncrementAsync();
        await Eventually.Holds(async () => await counter.ValueAsync() == 2, "the peer's write has arrived");
        Assert.Equal(2, (await counter.ChangesAsync(start).FirstAsync()).Total);
    }

    private sealed class RefusingSerializer(ExtendedActorSystem system) : Serializer(system)
    {
        public override int Identifier => 701;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => throw new NotSupportedException($"{obj.GetType()} is not a message of the app");

        public override object FromBinary(byte[] bytes, Type type) => throw new NotSupportedException();
    }
}
