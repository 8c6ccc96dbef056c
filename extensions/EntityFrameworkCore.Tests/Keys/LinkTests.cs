namespace Hhs.EntityFrameworkCore.Tests.Keys;

public sealed class LinkTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), Trait("Category", "Long")]
    public async Task A_device_adds_and_removes_tags_within_its_scope_and_gets_the_links_that_the_app_saves(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await SalesDb.StartAsync(database, rows =>
        {
            rows.Table(SalesDb.OwnSales, s => s.Remarks).CanAdd(rep => new Sale { RepId = rep }).CanDelete();
            rows.Table(db => db.Set<Tag>().Select(t => Row.For(t.RepId, t)), t => t.Name).CanDelete();
            rows.Links(SalesDb.OwnSales, s => s.Tags).CanAdd().CanDelete().Check(change => change.After?["TagsId"] is 3u ? "This tag is reserved." : null);
            rows.Table(db => db.Set<Dictionary<string, object>>("GoodSale").Select(l => Row.For((short)l["SaleId"], l)),
                l => new { Good = l["GiftsId"] }, "Gift");
        });
        await using var phone = await server.DeviceAsync("1");
        await server.SaveAsync(db => db.Sales.Find((short)1)!.Tags.AddRange([db.Find<Tag>(1u)!, db.Add(new Tag { Id = 3, RepId = 1 }).Entity]));
        await phone.SeesAsync("SaleTag:1,3", "tagId", "Tag:3");
        await server.SaveAsync(db => db.Sales.Include(s => s.Tags).Single(s => s.Id == 1).Tags.RemoveAll(t => t.Id == 3));
        await phone.SeesAsync("SaleTag:1,3", "tagId", null);
        await server.SaveAsync(db => db.Sales.Find((short)1)!.Gifts.Add(db.Find<Good>((byte)2)!));
        await phone.SeesAsync("Gift:2,1", "good", "2");

        await phone.GoOfflineAsync();
        string sale = await phone.AddAsync("Sale", new() { ["remarks"] = null });
        string link = await phone.AddAsync("SaleTag", new() { ["saleId"] = sale, ["tagId"] = "Tag:1" });
        Assert.True(await phone.Map.RemoveAsync("SaleTag:1,1"));
        Assert.Empty(await phone.ReasonsAsync());
        await phone.SeesAsync(link, "id", "3,1");

        await server.SaveAsync(db => db.Sales.Find((short)2)!.Tags.Add(db.Find<Tag>(1u)!));
        var writes = new Writes(server);
        Assert.Equal("Its Sale was deleted, or is no longer yours.", await writes.AddAsync("SaleTag", """{"saleId":"Sale:2","tagId":"Tag:1"}"""));
        Assert.Equal("Its Tag was deleted, or is no longer yours.", await writes.AddAsync("SaleTag", """{"saleId":"Sale:1","tagId":"Tag:2"}"""));
        Assert.Equal("This tag is reserved.", await writes.AddAsync("SaleTag", """{"saleId":"Sale:1","tagId":"Tag:3"}"""));
        Assert.Equal("TagId is required.", await writes.AddAsync("SaleTag", """{"saleId":"Sale:1"}"""));
        Assert.Equal("You cannot change TagId.", await writes.EditAsync(link, """{"tagId":"Tag:3"}"""));
        Assert.Equal("This SaleTag was deleted, or is no longer yours.", await writes.DeleteAsync("SaleTag:2,1"));
        Assert.Equal(DatabaseErrors.InUse, await writes.DeleteAsync("Tag:1"));
        Assert.Equal([2, 3], await server.WithDbAsync(db => db.Sales.Where(s => s.Tags.Count > 0).Select(s => (int)s.Id).Order().ToListAsync()));
        Assert.Null(await writes.DeleteAsync(sale));
        await phone.SeesAsync(link, "id", null);
    }
}
