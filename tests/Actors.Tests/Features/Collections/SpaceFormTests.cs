using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

public sealed class SpaceFormTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_precondition_on_a_whole_item_holds_only_if_all_stored_properties_equal_the_expected_ones()
    {
        await using var node = await HhsNode.StartAsync(new());
        var shop = await node.Objects.CreateAsync<SpaceHandle>();
        var articles = await shop.AddMapAsync<Article>("articles");
        await shop.TransactAsync(tx => tx.Put(articles, "pen", new("Pen", 1.10m)));
        var form = (await shop.ReadAsync()).ItemOf(articles, "pen")!;
        Assert.True(await HoldsAsync(shop, articles.Is("pen", form with { Price = 1.1m, Version = null })));
        Assert.False(await HoldsAsync(shop, articles.Is("ink", form)));

        await shop.TransactAsync(tx => tx.Require(articles.Is("pen", form)).Put(articles, "pen", form with { Price = 2 }));
        Assert.False(await HoldsAsync(shop, articles.Is("pen", form)));
        Assert.True(await HoldsAsync(shop, Requirement.AnyOf(articles.Is("pen", form), articles.Is("pen", form with { Price = 2.00m }))));
        await shop.TransactAsync(tx => tx.Remove(articles, "pen"));
        Assert.False(await HoldsAsync(shop, articles.Is("pen", form with { Price = 2 })));

        var notes = await shop.AddMapAsync<Dictionary<string, int>>("notes");
        var wide = Enumerable.Range(0, 100).ToDictionary(i => $"{i}", i => i);
        await shop.TransactAsync(tx => tx.Put(notes, "1", wide));
        Assert.True(await HoldsAsync(shop, notes.Is("1", wide)));
        Assert.False(await HoldsAsync(shop, notes.Is("1", wide.Skip(1).ToDictionary())));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_precondition_on_a_whole_item_holds_for_an_unchanged_item_that_another_program_wrote()
    {
        await using var node = await HhsNode.StartAsync(new());
        var shop = await node.Objects.CreateAsync<SpaceHandle>();
        var articles = await shop.AddMapAsync<Article>("articles");
        await shop.TransactAsync(tx => tx.Set(articles.Record, "pen/", true).Set(articles.Record, "pen/Title", "Pen").Set(articles.Record, "pen/price", 1)
            .Set(articles.Record, "ink/", Literal.Map.Of(("name", "Ink"), ("IsNew", true))));
        foreach (var (key, form) in (await shop.ReadAsync()).ItemsOf(articles))
        {
            Assert.True(await HoldsAsync(shop, articles.Is(key, form)), key);
            foreach (var other in (Article[])[form with { Name = "Cap" }, form with { Price = 5 }, form with { IsNew = !form.IsNew }])
                Assert.False(await HoldsAsync(shop, articles.Is(key, other)), $"{other}");
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_Version_property_of_items_is_filled_in_logs_and_transactional_maps_but_refused_in_transactional_lists()
    {
        await using var node = await HhsNode.StartAsync(new());
        var shop = await node.Objects.CreateAsync<SpaceHandle>();
        var (articles, sold) = (await shop.AddMapAsync<Article>("articles"), await shop.AddLogAsync<Article>("sold"));
        await shop.TransactAsync(tx => tx.Put(articles, "pen", new("Pen", 1)).Put(articles, "ink", new("Ink", 1)).Append(sold, new("Cap", 1, Version: "x")));
        var before = (await shop.ReadAsync()).ItemsOf(articles);
        await shop.TransactAsync(tx => tx.Set(articles, "pen", pen => pen.Price, 2));
        var now = await shop.ReadAsync();
        Assert.Equal(before["ink"], now.ItemOf(articles, "ink"));
        Assert.NotEqual(before["pen"].Version, now.ItemOf(articles, "pen")!.Version);
        Assert.Equal(43, now.ItemsOf(sold)[0]!.Version!.Length);

        var log = await node.LogAsync<Article>("log");
        Assert.Equal(ItemVersions.TextOf(await log.AppendAsync(before["pen"])), (await log.ReadAsync())[0].Item!.Version);
        var refused = await Assert.ThrowsAsync<HhsException>(() => shop.AddListAsync<Article>("queue"));
        Assert.Equal("Article.Version is a [Version], which a list of a space cannot fill: take a map", refused.Message);
        Assert.Equal(2, (await shop.ReadAsync()).Members.Count);
    }

    private static async Task<bool> HoldsAsync(SpaceHandle shop, Requirement condition)
    {
        var first = await shop.MemberAsync<RecordMember>("articles");
        try
        {
            await shop.TransactAsync(tx => tx.Require(condition).Set(first, "other/", 1));
            return true;
        }
        catch (TransactionRefusedException refused) when (refused.Message.Contains("does not hold", StringComparison.Ordinal))
        {
            return false;
        }
    }

    private sealed record Article([FormerNames("Title")] string Name, decimal Price, bool IsNew = false, [Version] string? Version = null);
}
