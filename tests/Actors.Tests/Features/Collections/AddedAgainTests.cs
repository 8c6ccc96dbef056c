using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests.Counters;
using Hhs.Actors.Tests.Patches;
using Hhs.Model.Json;
using Hhs.Replicas;
using Device = Hhs.Actors.Tests.Patches.Device;

namespace Hhs.Actors.Tests.Collections;

/// <summary>Items that are removed and added again. The fields of their properties outlive the removal.</summary>
public sealed class AddedAgainTests : TwoNodes
{
    private sealed record Product(string Name, decimal Price, [Version] string? Version = null);

    private sealed record Named(string Name);

    // Each count gives other hashes, by which concurrent writes are ranked.
    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_concurrent_decrement_applies_to_the_counter_of_an_item_that_was_added_again_and_restores_no_old_property(bool isPrivate)
    {
        var gent = Shops.Open(isPrivate);
        for (int count = 100; count < 108; count++)
        {
            var (again, rome) = (gent.Another(), gent.Another());
            rome.Add(-1);
            again.Write(new MapMessages.Remove("pen"));
            again.Replace(Literal.Map.Of(("Colour", "red"), ("Stock", count)));
            Device.Sync(again, rome);
            Assert.Equal(Literal.Map.Of(("Colour", "red"), ("Stock", count - 1)), PenOf(rome));
            Assert.Empty(rome.Conflicts());
        }
    }

    [Fact]
    public void A_counter_of_an_item_that_a_partial_copy_adds_again_includes_a_concurrent_decrement()
    {
        var gent = Shops.Open();
        var rome = gent.Another();
        rome.Add(-1);
        gent.Write(new MapMessages.Remove("pen"));
        var part = new ShopWithPart(gent);
        part.Write(Shops.Put(Literal.Map.Of(("Name", "Pen"), ("Stock", 100))));
        gent.Pull(part.Written);
        gent.Pull(rome);
        Assert.Equal(99, gent.Stock());
    }

    [Fact]
    public void Adding_a_removed_item_again_clears_its_conflict()
    {
        var gent = Shops.Open();
        var rome = gent.Another();
        gent.Count(20);
        rome.Count(30);
        gent.Pull(rome);
        var shown = PenOf(gent);
        gent.Write(new MapMessages.Remove("pen"));
        gent.Replace(shown);
        Assert.Empty(gent.Conflicts());
    }

    [Fact]
    public void Undoing_the_new_item_and_then_the_removal_restores_the_original_item()
    {
        var gent = Shops.Open();
        gent.Add(5);
        var before = PenOf(gent);
        var removal = gent.Write(new MapMessages.Remove("pen"));
        gent.Undo([gent.Replace(Literal.Map.Of(("Colour", "red"), ("Stock", 100)))]);
        Assert.Null(gent.Stock());
        gent.Undo(removal);
        Assert.Equal(before, PenOf(gent));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_item_that_is_added_again_has_none_of_the_100_properties_of_the_removed_item()
    {
        var map = await (await StartAsync()).MapAsync<Dictionary<string, bool>>("wide");
        await map.PutAsync("1", Enumerable.Range(0, 100).ToDictionary(i => $"{i}", _ => true));
        await map.RemoveAsync("1");
        await map.PutAsync("1", new() { ["new"] = true });
        Assert.Equal(["new"], (await map.GetAsync("1"))!.Keys);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Saving_an_edit_of_an_item_that_was_since_removed_and_added_again_changes_only_the_edited_properties()
    {
        var products = await (await StartAsync()).MapAsync<Product>("products");
        var form = await products.SaveAsync("pen", new("Pen", 1));
        await products.RemoveAsync("pen");
        await products.PutAsync("pen", new("Pen", 100));
        var saved = await products.SaveAsync("pen", form with { Name = "Blue pen" });
        Assert.Equal(("Blue pen", 100), (saved.Name, saved.Price));
        Assert.Empty(await products.ConflictsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_item_removed_and_added_again_by_a_transaction_lacks_the_properties_that_another_item_class_wrote_before()
    {
        var shop = await (await StartAsync()).Objects.CreateAsync<SpaceHandle>();
        var products = await shop.AddMapAsync<Product>("products");
        var names = await shop.MapAsync<Named>("products");
        await shop.TransactAsync(tx => tx.Put(products, "pen", new("Pen", 15)));
        await shop.TransactAsync(tx => tx.Remove(products, "pen").Put(names, "pen", new("New")));
        Assert.Equal(0, (await shop.ReadAsync()).ItemOf(products, "pen")!.Price);

        await shop.TransactAsync(tx => tx.Put(products, "pen", new("Old", 15)).Remove(products, "pen").Put(products, "pen", new("New", 15)));
        Assert.Equal("New", (await shop.ReadAsync()).ItemOf(products, "pen")!.Name);
    }

    private static Literal.Map PenOf(Device shop) => Assert.Single(shop.Ask<IReadOnlyList<StoredItem>>(new MapMessages.Get())).Properties;
}
