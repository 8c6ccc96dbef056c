using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The sample of docs/reference/spaces.md: one transaction changes two objects.</summary>
public sealed class SpaceSample
{
    record Ticket(string Buyer);
    record Theatre(MapMember<Ticket> Seats, CountersMember Stock);

    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_sells_a_seat_and_becomes_final_when_the_creator_calls_SealAsync()
    {
        await using var node = await HhsNode.StartAsync(new());
        var theatre = await node.SpaceAsync<Theatre>("theatre");
        await theatre.TransactAsync((t, tx) => tx.Increment(t.Stock, "programme", 300));

        var sale = await theatre.TransactAsync((t, tx) => tx
            .Require(t.Seats.Lacks("12"), t.Stock.AtLeast("programme", 1))
            .Put(t.Seats, "12", new Ticket("Ann")).Decrement(t.Stock, "programme"));
        await (await theatre.SpaceAsync()).SealAsync();
        Console.WriteLine(await sale.WhenFinalAsync());   // prints: True

        Assert.True(await sale.WhenFinalAsync());
        Assert.Equal(new Ticket("Ann"), (await theatre.ReadAsync(t => t.Seats))["12"]);
        Assert.Equal(299, (await theatre.ReadAsync(t => t.Stock))["programme"]);
    }
}
