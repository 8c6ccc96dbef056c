using System.Text.Json.Nodes;
using Hhs.Actors.Collections;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

public sealed class WriteTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres, Traits = ["Category", "Long", "Category", "Release"])]
    public async Task Offline_writes_merge_by_property_and_pass_through_the_apps_rule_and_SaveChanges(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StockDb.StartAsync(database);
        await using var ann = await server.DeviceAsync("ann");
        await ann.GoOfflineAsync();
        await server.SaveAsync(db =>
        {
            var article = db.Articles.Find(1)!;
            (article.Notes, article.Count, article.Shelf) = ("office", 1, 7);
        });

        // The app trims the first title, and PostgreSQL rounds the first price. The next edits have seen the device's own values.
        await SetAsync(ann, "Article:1", ("title", " Axe "), ("title", "Adze"), ("price", 1.234m), ("price", 2.10m), ("supplier", "a@b"));
        await SetAsync(ann, "Article:1", ("notes", "ann"), ("count", 1), ("shelf", 8));
        string added = await ann.AddAsync("Article", new() { ["id"] = 0, ["title"] = "Nail", ["editor"] = null, ["count"] = null });
        await ann.SetAsync(added, "unit", "box");
        string part = await ann.AddAsync("Part", new() { ["id"] = "c/é", ["articleId"] = added });
        string label = await ann.AddAsync("Label", new() { ["id"] = Guid.Empty, ["owner"] = "ann" });

        Assert.Equal(["Shelf was changed meanwhile."], await ann.ReasonsAsync());
        var saved = await server.WithDbAsync(db => db.Articles.SingleAsync(a => a.Id == 1));
        Assert.Equal(("Adze", 2.1m, "a@b", "office+ann", 2, 7), (saved.Title, saved.Price, saved.Supplier!.Text, saved.Notes, saved.Count, saved.Shelf));
        Assert.Equal(("ann", 9), (saved.Editor, saved.Stamp));
        Assert.Equal("box", await server.WithDbAsync(db => db.Parts.Where(p => p.Id == "c/é").Select(p => p.Article.Unit).SingleAsync()));
        await ann.SeesAsync("Article:1", "notes", "office+ann");
        await ann.SeesAsync(label, "id", $"{await server.WithDbAsync(db => db.Set<Label>().Select(l => l.Id).SingleAsync())}");

        // A soft delete cascades to nothing, so a part outside the scope does not prevent it.
        await server.SaveAsync(db => db.Add(new Part { Id = "hidden", ArticleId = 3, IsHidden = true }));
        await ann.Map.RemoveAsync(added);
        Assert.Single(await ann.ReasonsAsync());
        await ann.SeesAsync(part, "id", null);
        Assert.Equal(2, await server.WithDbAsync(db => db.Parts.IgnoreQueryFilters().CountAsync(p => p.Article.IsDeleted)));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task Each_bad_value_is_refused_with_a_reason_and_does_not_block_the_next_write(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StockDb.StartAsync(database);
        await using var ann = await server.DeviceAsync("ann");
        const string NotAllowed = "The database does not allow this change.", OutOfRange = "A value is out of range, or has the wrong format.";

        await RefusesAsync("title", "deferred", DatabaseErrors.InUse);
        await RefusesAsync("title", "raise", NotAllowed);
        await RefusesAsync("title", "invalid", "Choose another title.");
        await RefusesAsync("title", "reserved", "This title is reserved.");
        await RefusesAsync("title", "a\0b", "Title cannot contain a NUL character.");
        await RefusesAsync("title", null, "Title is required.");
        await RefusesAsync("notes", new string('x', 21), "Notes can have at most 20 characters.");
        await RefusesAsync("count", -1, NotAllowed);
        await RefusesAsync("count", long.MaxValue, "Count has an invalid value.");
        await RefusesAsync("count", new JsonArray(1), "Count has an invalid value.");
        await RefusesAsync("shelf", 100_000, OutOfRange);
        await RefusesAsync("supplier", "nobody", "Supplier has an invalid value.");
        if (provider != Provider.Sqlite) await RefusesAsync("price", 100_000, OutOfRange);
        await IsRefusedAsync(ann.SetAsync("Part:a", "isHidden", true), "This Part would not be yours.");
        await IsRefusedAsync(ann.AddAsync("Part", new() { ["id"] = "b", ["articleId"] = "Article:1" }), "Another row already has this value.");
        await IsRefusedAsync(ann.AddAsync("Part", new() { ["articleId"] = "Article:1" }), "Id is required.");
        await IsRefusedAsync(ann.AddAsync("Part", new() { ["id"] = "c" }), "ArticleId is required.");
        await IsRefusedAsync(ann.AddAsync("Part", new() { ["id"] = "c", ["articleId"] = $"Article:n{Guid.NewGuid():N}" }), "Its Article was not saved.");
        // SQLite and MySQL take the owners "ann" and "ANN" for equal.
        await IsRefusedAsync(ann.AddAsync("Part", new() { ["id"] = "c", ["articleId"] = "Article:2" }), "Its Article was deleted, or is no longer yours.");
        await IsRefusedAsync(ann.AddAsync("Label", new() { ["owner"] = "ANN" }), "You cannot set Owner.");

        await ann.SetAsync("Article:1", "title", "closed");
        await RefusesAsync("count", 1, "The stock is closed.");
        var saved = await server.WithDbAsync(db => db.Articles.SingleAsync(a => a.Id == 1));
        Assert.Equal(("closed", 2), (saved.Title, saved.Stamp));

        Task RefusesAsync(string property, JsonNode? value, string reason) => IsRefusedAsync(ann.SetAsync("Article:1", property, value), reason);

        async Task IsRefusedAsync(Task write, string reason)
        {
            await write;
            Assert.Equal([reason], await ann.ReasonsAsync());
            await ann.Peer.DismissRejectedAsync(ann.Name);
        }
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task Two_devices_add_to_a_counter_with_a_merge_function_and_cannot_add_to_the_id()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StockDb.StartAsync(database);
        await using RowsDevice phone = await server.DeviceAsync("ann"), tablet = await server.DeviceAsync("ann");
        RowsDevice[] devices = [phone, tablet];
        foreach (var device in devices)
        {
            await device.GoOfflineAsync();
            var articles = device.Peer.Rows(device.Name).Table<Counted>("Article");
            await articles.UpdateAsync("Article:1", article => article with { Count = article.Count + 1 });
            await articles.UpdateAsync("Article:1", article => article with { Id = article.Id + 1 });
            await articles.UpdateAsync("Article:1", article => article with { Count = article.Count + 1 });
        }

        foreach (var device in devices) Assert.Equal(["You cannot change id."], await device.ReasonsAsync());

        Assert.Equal([4, 0], await server.WithDbAsync(db => db.Articles.OrderBy(a => a.Id).Select(a => a.Count).ToListAsync()));
        await server.Sync.RefreshAsync("ann");
        foreach (var device in devices) await device.SeesAsync("Article:1", "count", "4");
    }

    internal sealed record Counted([property: Counter] int Id, [property: Counter] int Count);

    private static async Task SetAsync(RowsDevice device, string key, params (string Property, JsonNode Value)[] writes)
    {
        foreach (var (property, value) in writes) await device.SetAsync(key, property, value);
    }
}
