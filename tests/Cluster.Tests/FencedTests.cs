using System.Diagnostics;
using System.Threading.Channels;
using Akka.Actor;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;

namespace Hhs.Cluster.Tests;

/// <summary>Two nodes that do not know of one another believe that an object is theirs.</summary>
public sealed class FencedTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_node_whose_object_was_taken_over_by_another_refuses_the_write_and_takes_the_object_back_only_after_a_delay()
    {
        await using var one = await TestCluster.OfAsync(1);
        await using var other = await TestCluster.OfAsync(1, settings => settings with { Store = one.Store.Open() });
        var set = await one[0].Objects.CreateTypeScriptSetAsync(new() { Seed = "theirs" });
        await set.AddAsync("of the one");
        var taken = await other[0].OpenAsync<SetHandle>(set.Id);
        for (int i = 0; i < 10; i++) await taken.AddAsync($"of the other {i}");

        long fenced = Stopwatch.GetTimestamp();
        await Assert.ThrowsAsync<HhsException>(() => set.AddAsync("refused"));
        await Eventually.Holds(async () => !await TestCluster.HasAsync(one[0], set.Id), "it has stopped there");
        await set.AddAsync("late");
        Assert.True(Stopwatch.GetElapsedTime(fenced) > TimeSpan.FromSeconds(1), "it is the other's for the time of left-after-fenced");
        Assert.Equal(1, one.Store.Fenced);
        Assert.Equal(12, (await set.ContentsAsync()).Elements.Count);
        Assert.False(await set.ContainsAsync("refused"));
    }

    /// <summary>The region hears of it a moment later, and passes on until then.</summary>
    [Fact(Timeout = Hang.Test)]
    public async Task A_cluster_node_stops_forwarding_messages_to_its_local_copy_of_an_object_once_it_has_lost_ownership()
    {
        using var system = ActorSystem.Create("lost");
        var said = Channel.CreateUnbounded<object>();
        var registry = system.ActorOf(Props.Create(() => new Told(said.Writer)));
        var id = ContentHash.Of("an object"u8);
        var entity = system.ActorOf(ObjectEntityActor.Props(id, registry, ActorRefs.Nobody, ActorRefs.Nobody));
        entity.Tell(new ObjectsProtocol.Acquired(id));
        entity.Tell(new ObjectsProtocol.Lost(id));
        entity.Tell(new ObjectsProtocol.ToObject(id, ObjectProtocol.GetStatus.Instance));
        entity.Tell(ObjectEntityActor.StopEntity.Instance);
        Assert.IsType<ObjectsProtocol.Acquire>(await said.Reader.ReadAsync());
        Assert.IsType<ObjectsProtocol.Release>(await said.Reader.ReadAsync());
        await system.Terminate();
    }

    private sealed class Told : ReceiveActor
    {
        public Told(ChannelWriter<object> said) => ReceiveAny(message => said.TryWrite(message));
    }
}
