using System.Threading.Channels;
using Akka.Actor;
using Hhs.Actors.Collections;
using Hhs.Actors.Tests;

namespace Hhs.Cluster.Tests;

/// <summary>An app's actor on one node of a cluster subscribes to a map that runs on another.</summary>
public sealed class ActorSubscriptionTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_subscription_resumes_after_the_node_of_its_map_has_left()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        IReplicatedMap<string> todos;
        int tries = 0;
        do todos = cluster[0].Map<string>($"todos{tries++}");
        while (!await TestCluster.HasAsync(cluster[1], (await todos.RecordAsync()).Object.Id));

        var keys = Channel.CreateUnbounded<string>();
        cluster[0].System.ActorOf(Props.Create(() => new KeyCollector(todos, keys.Writer)));
        await todos.PutAsync("before", "bread");
        Assert.Equal("before", await keys.Reader.ReadAsync());

        await cluster.LeaveAsync(cluster[1]);
        await Eventually.Holds(async () => await todos.CountAsync() == 1, "the map has moved");
        await todos.PutAsync("after", "milk");
        Assert.Equal("after", await keys.Reader.ReadAllAsync().FirstAsync(key => key != "before"));
    }

    private sealed class KeyCollector : ReceiveActor
    {
        public KeyCollector(IReplicatedMap<string> todos, ChannelWriter<string> keys)
        {
            Context.Subscribe(todos);
            Receive<ItemChange<string>>(change => keys.TryWrite(change.Key));
            Receive<CurrentItems<ItemChange<string>>>(all =>
            {
                foreach (var item in all.Items) keys.TryWrite(item.Key);
            });
        }
    }
}
