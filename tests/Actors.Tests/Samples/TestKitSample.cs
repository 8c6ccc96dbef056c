using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The sample of docs/platforms/akka.md: an app tests its actor with Akka.TestKit and a node in memory.</summary>
/// <remarks>TestKit keeps its implicit sender in the state of a thread, which the other tests of this process share.</remarks>
public sealed class TestKitSample() : TestKit(Patient), INoImplicitSender
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_new_grocery_is_shown()
    {
        await using var node = await HhsNode.StartInAsync(Sys, new());   // in memory
        Sys.ActorOf(Props.Create(() => new ShoppingActor(node, TestActor)));
        await ExpectMsgAsync("0 to buy");

        await node.Map<Grocery>("shopping").AddAsync(new("bread"));

        await ExpectMsgAsync("buy bread");
    }

    // TestKit's own timeouts are too short for a busy machine.
    private const string Patient = """
        akka.loglevel = WARNING
        akka.logger-startup-timeout = 60s
        akka.test { single-expect-default = 60s, default-timeout = 60s, startup-timeout = 60s }
        """;
}
