using Akka.Actor;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Dag;
using Hhs.Model.Types.Set;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The sample of docs/platforms/dotnet.md: a node as a child of an app's own actor, by messages.</summary>
public sealed class ChildActorSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_actor_keeps_its_list_in_a_node_of_its_own()
    {
        var system = ActorSystem.Create("app");
        var shopping = system.ActorOf(Props.Create(() => new ShoppingActor(new HhsSettings())), "shopping");
        Console.WriteLine(await shopping.Ask<string>("bread"));
        Assert.Equal("wrote milk", await shopping.Ask<string>("milk"));
        await system.Terminate();
    }
}

internal sealed class ShoppingActor : ReceiveActor
{
    public ShoppingActor(HhsSettings settings)
    {
        var hhs = Context.ActorOf(HhsNode.Props(settings), "hhs");
        var create = SetPayloads.Create(new SetOptions { Seed = HhsNode.NewSeed() });
        var list = Entry.Make(create, Position.Empty).Hash;          // an object's id is the hash of its first entry
        hhs.Tell(new ObjectsProtocol.Create(create));
        Receive<ObjectProtocol.Applied>(_ => { });                   // the list is stored; what is said to it before waits

        Receive<string>(item => hhs.Ask(new ObjectsProtocol.ToObject(list, new ObjectProtocol.Apply(new SetMessages.Add(item))))
            .PipeTo(Sender, success: answer => answer is ObjectProtocol.Applied ? $"wrote {item}" : $"{answer}"));
    }
}
