using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Node.Tests;

/// <summary>A released version joins a typed space, shows it, and sells from it.</summary>
[Trait("Category", "Long"), Trait("Category", "Compatibility")]
public sealed class ReleasedShopTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_earlier_release_syncs_a_typed_transaction_space_and_its_losing_transaction_appears_for_review()
    {
        string released = ReleasedProgram.Any();
        var cancel = TestContext.Current.CancellationToken;
        using var data = new DataFolder();
        await using var ann = await HhsNode.StartAsync(new HhsSettings { Introduce = false, Listen = [new("ws://127.0.0.1:0")] });
        var shops = await ann.SpaceAsync<Shop>("shop");
        await shops.TransactAsync((shop, tx) => tx.Put(shop.Articles, "pen", new("Blue pen", 1.10m)).Increment(shop.Stock, "pen"));
        string[] sync = ["join", await shops.InviteAsync(), "--name", "shop", "--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}"];
        await OldAsync(sync);
        string shown = await OldAsync("show", "shop");
        Assert.Contains("Blue pen", shown, StringComparison.Ordinal);
        Assert.Matches(@"Stock/pen\b.*\b1\b", shown);

        await OldAsync("tx", "shop", "--require", "Stock/pen atLeast 1", "--do", "Stock/pen add -1", "--on-conflict", "review");
        await shops.TransactAsync((shop, tx) => tx.Require(shop.Stock.AtLeast("pen", 1)).Decrement(shop.Stock, "pen").Append(shop.Sales, "Cy"));
        await OldAsync(sync);
        var lost = Assert.Single(await shops.WatchReviewAsync(cancel).FirstAsync(review => review.Count > 0, cancel));
        Assert.Equal((-1, false), (lost.AmountsOf(shop => shop.Stock)["pen"], lost.IsOwn));
        Assert.Contains("Stock/pen atLeast 1", await OldAsync("review", "shop"), StringComparison.Ordinal);
        Assert.Matches(@"Stock/pen\b.*\b0\b", await OldAsync("show", "shop"));

        // The released version's store opens as a shop, too.
        await using var bob = await HhsNode.StartAsync(new HhsSettings { DataDirectory = data.Path });
        var bobs = await bob.SpaceAsync<Shop>("shop");
        Assert.Equal(["Cy"], await bobs.ReadAsync(shop => shop.Sales));
        Assert.True(Assert.Single(await bobs.ReviewAsync()).IsOwn);

        async Task<string> OldAsync(params string[] arguments)
        {
            await using var hhs = HhsProcess.StartOther(released, [.. arguments, "--data", data.Path]);
            string output = await hhs.Output.ReadToEndAsync(cancel);
            Assert.True(await hhs.EndAsync() == 0, hhs.Errors);
            return output;
        }
    }

    private sealed record Article(string Name, decimal Price);

    private sealed record Shop(MapMember<Article> Articles, CountersMember Stock, LogMember<string> Sales);
}
