using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Spaces;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The sample of docs/peer-to-peer/transactions.md: two members changed by one transaction.</summary>
public sealed class SpaceSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_sells_a_seat_and_becomes_final_when_the_creator_calls_SealAsync()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var theatre = await node.SpaceAsync("theatre");
        var seats = await theatre.AddRecordAsync("seats");
        var stock = await theatre.AddCounterAsync("stock", initial: 300);

        // If a concurrent sale wins, this one is rolled back on every device, and listed for review.
        var sale = await theatre.TransactAsync(
            tx => tx.Require(seats.IsFree(12), stock.AtLeast(1)).Set(seats, 12, "ann").Decrement(stock, 1), OnConflict.Review);
        await theatre.SealAsync();                                   // the creator makes all that is here final

        await foreach (var fate in sale.FatesAsync())                // Pending, Voided, Revived or Final, as changes arrive
        {
            Console.WriteLine($"the sale is {fate.GetType().Name}");
            if (fate is TransactionFate.Final) break;
        }
        Assert.Single((await theatre.ReadAsync()).FieldsOf(seats));
    }
}
