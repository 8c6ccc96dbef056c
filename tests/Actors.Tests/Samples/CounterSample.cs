using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The sample of docs/data/counters.md.</summary>
public sealed class CounterSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_update_decrements_a_counter_property()
    {
        await using var node = await HhsNode.StartAsync(new());
        var products = node.Map<Product>("products");
        await products.PutAsync("pen", new Product("Pen", Stock: 10));                // a count
        await products.UpdateAsync("pen", pen => pen with { Stock = pen.Stock - 1 }); // an addition
        Assert.Equal(9, (await products.GetAsync("pen"))!.Stock);
    }

    private sealed record Product(string Name, [Counter] int Stock);
}
