using Akka.Actor;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The sample of docs/platforms/akka.md: an app's actor has a node as its child, and uses its collections.</summary>
public sealed class SupervisedNodeSample : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-branch-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task An_actor_uses_the_map_of_its_child_node()
    {
        var system = ActorSystem.Create("app", LogProbe.Config);
        try
        {
            using var inbox = Inbox.Create(system);
            var (settings, screen) = (new HhsSettings { DataDirectory = _folder.FullName }, inbox.Receiver);
            var branch = system.ActorOf(Props.Create(() => new BranchActor(settings, screen)), "branch");

            await branch.Ask<string>(new Grocery("bread"), Hang.Wait);
            Assert.Equal("buy bread", await inbox.ReceiveAsync(Hang.Wait));
        }
        finally
        {
            await system.Terminate();
        }
    }
}

// BranchActor.cs
sealed class BranchActor : ReceiveActor, IWithStash
{
    private IReplicatedMap<Grocery>? _groceries;

    public BranchActor(HhsSettings settings, IActorRef screen)
    {
        Context.ActorOf(HhsNode.Props(settings, Self), "hhs");

        Receive<HhsNode>(node =>   // after each start of the node
        {
            _groceries = node.Map<Grocery>("shopping");
            Context.Subscribe(_groceries);
            Stash.UnstashAll();
        });
        Receive<Grocery>(grocery =>
        {
            if (_groceries is null) Stash.Stash();
            else _groceries.AddAsync(grocery).PipeTo(Sender);
        });
        Receive<CurrentItems<ItemChange<Grocery>>>(all => { foreach (var one in all.Items) screen.Tell($"buy {one.Item?.Name}"); });
        Receive<ItemChange<Grocery>>(change => screen.Tell($"buy {change.Item?.Name}"));
    }

    public IStash Stash { get; set; } = null!;
}
