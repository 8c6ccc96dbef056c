using Akka.Actor;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The sample of docs/platforms/dotnet.md: an app's actor writes to a map, and receives the map's changes as messages.</summary>
public sealed class ChildActorSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_actor_writes_to_a_map_and_receives_its_changes()
    {
        using var system = ActorSystem.Create("app", LogProbe.Config);
        using var inbox = Inbox.Create(system);
        var screen = inbox.Receiver;

        await using var node = await HhsNode.StartInAsync(system, new());
        var shopping = system.ActorOf(Props.Create(() => new ShoppingActor(node, screen)), "shopping");
        Assert.Equal("0 to buy", await inbox.ReceiveAsync(Hang.Wait));

        string key = await shopping.Ask<string>(new Grocery("bread"));
        Assert.Equal("buy bread", await inbox.ReceiveAsync(Hang.Wait));

        await node.Map<Grocery>("shopping").RemoveAsync(key);
        Assert.Equal("one less", await inbox.ReceiveAsync(Hang.Wait));
    }
}

// ShoppingActor.cs
sealed record Grocery(string Name);

sealed class ShoppingActor : ReceiveActor
{
    public ShoppingActor(HhsNode node, IActorRef screen)
    {
        var groceries = node.Map<Grocery>("shopping");
        Context.Subscribe(groceries);

        Receive<Grocery>(grocery => groceries.AddAsync(grocery).PipeTo(Sender));   // replies with the key, or with Status.Failure
        Receive<CurrentItems<ItemChange<Grocery>>>(all => screen.Tell($"{all.Items.Count} to buy"));
        Receive<ItemChange<Grocery>>(change => screen.Tell(change.IsRemoved ? "one less" : $"buy {change.Item?.Name}"));
    }
}
