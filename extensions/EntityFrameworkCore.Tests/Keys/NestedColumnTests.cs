namespace Hhs.EntityFrameworkCore.Tests.Keys;

public sealed class NestedColumnTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), Trait("Category", "Long")]
    public async Task Devices_read_and_write_nested_shadow_and_renamed_columns(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await SalesDb.StartAsync(database, rows =>
        {
            rows.Table(db => db.Set<Tag>().Select(t => Row.For(t.RepId, t)), t => t.Name).CanDelete();
            rows.Table(SalesDb.OwnSales, s => new
                {
                    Notes = s.Remarks, Road = s.Address!.Street, s.Address.Zip, s.Address.TagId, s.Price.Cents, Channel = EF.Property<string>(s, "Channel"),
                })
                .CanAdd(rep => new Sale { RepId = rep }, s => EF.Property<string>(s, "Channel"))
                .CanEdit(s => new { s.Remarks, s.Address!.Street, s.Address.Zip, s.Address.TagId, s.Price.Cents })
                .Merge(s => s.Price.Cents, (seen, stored, written) => stored + written - seen)
                .Merge(s => s.Address!.Zip, (_, _, written) => written)
                .Check(change => change.Before?.Price.Cents == 99 ? "This price is final." : null);
        });
        var writes = new Writes(server);
        const string NoAddress = """{"road":null,"zip":null,"tagId":null}""";
        Assert.Equal("""{"id":1,"notes":null,"road":null,"zip":null,"tagId":null,"cents":0,"channel":null}""", await writes.ItemAsync("Sale:1"));

        Assert.Null(await writes.AddAsync("Sale", """{"notes":"n","road":"Elm","zip":7,"tagId":"Tag:1","cents":5,"channel":"web"}"""));
        string sale = writes.Added;
        Assert.Equal(0, Price.Free.Cents);
        Assert.Null(await writes.EditAsync(sale, """{"road":"Oak","cents":3}""", """{"road":"Elm","cents":1}"""));
        Assert.Equal("""{"id":3,"notes":"n","road":"Oak","zip":7,"tagId":"Tag:1","cents":7,"channel":"web"}""", await writes.ItemAsync(sale));
        Assert.Equal("Notes was changed meanwhile.", await writes.EditAsync(sale, """{"notes":"x"}""", "{}"));
        Assert.Equal("You cannot change remarks.", await writes.EditAsync(sale, """{"remarks":"x"}"""));
        Assert.Equal("You cannot change Channel.", await writes.EditAsync(sale, """{"channel":"x"}"""));
        Assert.Equal("Road can have at most 20 characters.", await writes.EditAsync(sale, $$"""{"road":"{{new string('x', 21)}}"}"""));
        Assert.Equal("No such zip code.", await writes.EditAsync(sale, """{"zip":-1}"""));
        Assert.Equal("Its Tag was deleted, or is no longer yours.", await writes.EditAsync(sale, """{"tagId":"Tag:2"}"""));
        Assert.Equal("Zip is required.", await writes.EditAsync(sale, """{"zip":null}"""));
        Assert.Null(await writes.EditAsync(sale, NoAddress));
        Assert.Null((await server.WithDbAsync(db => db.Sales.SingleAsync(s => s.Id == 3))).Address);
        Assert.Equal("Zip was changed meanwhile.", await writes.EditAsync(sale, """{"zip":8}""", """{"zip":7}"""));
        Assert.Equal("Road is required.", await writes.EditAsync(sale, """{"zip":8}"""));
        Assert.Null(await writes.EditAsync(sale, """{"road":"Ash","cents":99}"""));
        Assert.Equal("This price is final.", await writes.EditAsync(sale, """{"cents":1}"""));

        await using var phone = await server.DeviceAsync("1");
        await server.SaveAsync(db => db.Sales.Find((short)1)!.ShipTo(new() { Street = "Bay", DoorCode = "secret" }));
        await phone.SeesAsync("Sale:1", "road", "Bay");
        await server.SaveAsync(db => db.Sales.Find((short)1)!.Address!.Zip = 4);
        await phone.SeesAsync("Sale:1", "zip", "4");
        Assert.Equal("Road is required.", await writes.EditAsync("Sale:1", NoAddress));
        await server.SaveAsync(db => db.Sales.Find((short)1)!.ShipTo(null));
        await phone.SeesAsync("Sale:1", "road", null);

        await server.SaveAsync(db => db.Sales.Find((short)2)!.ShipTo(new() { Street = "Other", TagId = 1 }));
        Assert.Equal(DatabaseErrors.InUse, await writes.DeleteAsync("Tag:1"));
    }
}
