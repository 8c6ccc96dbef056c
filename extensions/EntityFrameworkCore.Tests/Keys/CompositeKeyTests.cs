using Hhs.EntityFrameworkCore.Tests.Restore;

namespace Hhs.EntityFrameworkCore.Tests.Keys;

public sealed class CompositeKeyTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), Trait("Category", "Long")]
    public async Task A_device_adds_edits_and_deletes_lines_and_an_old_write_never_reaches_a_line_that_was_added_again(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await SalesDb.StartAsync(database, SalesDb.AddLines);
        await using RowsDevice phone = await server.DeviceAsync("1"), desk = await server.DeviceAsync("1");
        Assert.Equal(["Good:1", "Good:2", "Sale:1", "SaleLine:1,1"], await phone.KeysAsync());
        await phone.SeesAsync("SaleLine:1,1", "id", "1,1");

        await phone.GoOfflineAsync();
        string sale = await phone.AddAsync("Sale", new() { ["remarks"] = null });
        string line = await phone.AddAsync("SaleLine", new() { ["saleId"] = sale, ["goodId"] = "Good:2", ["quantity"] = 1 });
        await phone.SetAsync(line, "quantity", 3);
        await phone.SetAsync("SaleLine:1,1", "quantity", 6);
        await phone.AddAsync("SaleLine", new() { ["saleId"] = "Sale:1", ["goodId"] = "Good:2", ["quantity"] = 7 });

        await desk.Map.RemoveAsync("SaleLine:1,1");
        await desk.AddAsync("SaleLine", new() { ["saleId"] = "Sale:1", ["goodId"] = "Good:1", ["quantity"] = 5 });
        string second = await desk.AddAsync("SaleLine", new() { ["saleId"] = "Sale:1", ["goodId"] = "Good:2", ["quantity"] = 8 });
        Assert.Empty(await desk.ReasonsAsync());

        Assert.Equal(["Another row already has this value.", "This SaleLine was deleted, or is no longer yours."], (await phone.ReasonsAsync()).Order());
        Assert.Equal(["1,1:5", "1,2:8", "2,1:5", "3,2:3"], await LinesAsync(server));
        await phone.SeesAsync(line, "id", "3,2");
        await server.SaveAsync(db => db.Lines.Find((short)1, (byte)2)!.Quantity = 9);
        await phone.SeesAsync(second, "quantity", "9");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_line_that_returns_with_other_values_or_after_a_restore_gets_no_old_edit()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await SalesDb.StartAsync(database, SalesDb.AddLines);
        await using var phone = await server.DeviceAsync("1");
        var writes = new Writes(server);
        foreach (var (quantity, reason) in ((int, string)[])[(5, "Quantity was changed meanwhile."), (1, NotYours)])
        {
            await server.WithDbAsync(db => db.Lines.Where(l => l.SaleId == 1).ExecuteDeleteAsync());
            await server.Sync.RefreshAsync(1);
            await server.SaveAsync(db => db.Add(new SaleLine { SaleId = 1, GoodId = 1, Quantity = quantity }));
            Assert.Equal(reason, await writes.EditAsync("SaleLine:1,1", """{"quantity":5}""", """{"quantity":1}"""));
            await server.Sync.RefreshAsync(1);
        }

        await server.Sync.RestoreReportAsync();
        using var backup = new TestBackup(database);
        await server.SaveAsync(db => db.Add(new SaleLine { SaleId = 1, GoodId = 2, Quantity = 2 }));
        await phone.SeesAsync("SaleLine:1,2", "quantity", "2");
        await phone.GoOfflineAsync();
        await phone.SetAsync("SaleLine:1,2", "quantity", 4);
        await server.StopAsync();
        backup.Restore();
        await server.StartAsync();
        Assert.True((await server.Sync.RestoreReportAsync()).IsPaused);
        await server.Sync.ResumeAsync();
        await server.SaveAsync(db => db.Add(new SaleLine { SaleId = 1, GoodId = 2, Quantity = 2 }));

        Assert.Single(await phone.ReasonsAsync());
        Assert.Equal(["1,1:1", "1,2:2", "2,1:5"], await LinesAsync(server));
    }

    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), Trait("Category", "Long")]
    public async Task A_modified_client_reaches_no_row_outside_its_scope_through_a_part_of_a_key(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await SalesDb.StartAsync(database, rows =>
        {
            SalesDb.AddLines(rows);
            rows.Table(db => db.Set<Invoice>().Select(i => Row.For(i.Sale.RepId, i)), i => new { SaleId = i.Id }).CanAdd(_ => new Invoice(), i => i.Id);
            rows.Table(db => db.Set<Delivery>().Select(d => Row.For(d.RepId, d)),
                    d => new { Sale = EF.Property<short>(d, "SaleId"), Good = EF.Property<byte>(d, "GoodId") })
                .CanAdd(rep => new Delivery { RepId = rep })
                .CanEdit(d => new { Sale = EF.Property<short>(d, "SaleId"), Good = EF.Property<byte>(d, "GoodId") });
        });
        var writes = new Writes(server);
        foreach (string id in (string[])["2,1", "2,2", "1,01", "1", "1,1,", "1~002c1", "1,257", "65537,1", ","])
        {
            Assert.Equal(NotYours, await writes.EditAsync($"SaleLine:{id}", """{"quantity":0}"""));
            Assert.Equal(NotYours, await writes.DeleteAsync($"SaleLine:{id}"));
        }
        foreach (string sale in (string[])["Sale:2", "Sale:9"])
        {
            Assert.Equal("Its Sale was deleted, or is no longer yours.", await writes.AddAsync("SaleLine", $$"""{"saleId":"{{sale}}","goodId":"Good:1"}"""));
            Assert.Equal("Its Sale was deleted, or is no longer yours.", await writes.AddAsync("Invoice", $$"""{"saleId":"{{sale}}"}"""));
        }
        Assert.Equal("You cannot change SaleId.", await writes.EditAsync("SaleLine:1,1", """{"saleId":"Sale:2"}"""));
        Assert.Equal("You cannot set id.", await writes.AddAsync("SaleLine", """{"id":"2,2"}"""));
        Assert.Equal("GoodId is required.", await writes.AddAsync("SaleLine", """{"saleId":"Sale:1"}"""));
        Assert.Null(await writes.AddAsync("Invoice", """{"saleId":"Sale:1"}"""));
        Assert.Equal("""{"id":1,"saleId":"Sale:1"}""", await writes.ItemAsync(writes.Added));

        // Two references make up a third one, to a line that is missing, and then hidden.
        const string NoLine = "Its SaleLine was deleted, or is no longer yours.";
        Assert.Equal(NoLine, await writes.AddAsync("Delivery", """{"sale":"Sale:1","good":"Good:2"}"""));
        await server.SaveAsync(db => db.Add(new SaleLine { SaleId = 1, GoodId = 2, Quantity = -1 }));
        Assert.Null(await writes.AddAsync("Delivery", """{"sale":"Sale:1","good":"Good:1"}"""));
        Assert.Equal(NoLine, await writes.EditAsync(writes.Added, """{"good":"Good:2"}"""));
        Assert.Equal(DatabaseErrors.InUse, await writes.DeleteAsync("Sale:1"));
        Assert.Equal(["1,1:5", "1,2:-1", "2,1:5"], await LinesAsync(server));
        var lines = server.Family.TableOf("SaleLine:")!.Queries;
        Assert.Equal(["1,2", "2,1"], (await server.WithDbAsync(db => lines.ExistingAsync(db, ["1,2", "2,1"], default))).Order());
    }

    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), Trait("Category", "Long")]
    public async Task A_composite_reference_travels_in_one_column_and_changes_only_the_parts_that_devices_may_set(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await SalesDb.StartAsync(database, rows =>
        {
            SalesDb.AddLines(rows);
            rows.Table(db => db.Set<Complaint>().Select(c => Row.For(c.RepId, c)), c => new { c.SaleId, Line = c.GoodId })
                .CanAdd(rep => new Complaint { RepId = rep }).CanEdit(c => new { c.SaleId, c.GoodId });
            rows.Table(db => db.Set<Room>().Select(r => Row.For(r.RepId, r)), r => r.No).CanAdd(rep => new Room("a", 0, rep), r => r.No);
            rows.Table(db => db.Set<Guest>().Select(g => Row.For(g.RepId, g)), g => g.No);
            rows.Table(db => db.Bookings.Select(b => Row.For(b.RepId, b)), b => new { b.Tenant, b.RoomNo, b.GuestNo })
                .CanAdd(rep => new Booking { RepId = rep }).CanEdit(b => new { b.RoomNo, b.GuestNo });
        });
        await server.SaveAsync(db => db.AddRange(new Room("a", 1, 1), new Room("a", 2, 2), new Room("b", 1, 1), new Guest("a", 1, 1), new Guest("b", 1, 1)));
        var writes = new Writes(server);

        Assert.Null(await writes.AddAsync("Room", """{"no":3}"""));
        string room = writes.Added;
        Assert.Null(await writes.AddAsync("Booking", $$"""{"tenant":"a","roomNo":"{{room}}","guestNo":"Guest:a,1"}"""));
        string booking = writes.Added;
        Assert.Equal($$"""{"id":1,"tenant":"a","roomNo":"{{room}}","guestNo":"Guest:a,1"}""", await writes.ItemAsync(booking));
        Assert.Equal($"GuestNo {Mismatch}", await writes.AddAsync("Booking", """{"roomNo":"Room:a,1","guestNo":"Guest:b,1"}"""));
        Assert.Equal($"Tenant {Mismatch}", await writes.AddAsync("Booking", """{"tenant":"b","roomNo":"Room:a,1"}"""));
        Assert.Equal("RoomNo is required.", await writes.AddAsync("Booking", """{"guestNo":"Guest:a,1"}"""));
        Assert.Equal($"RoomNo {Mismatch}", await writes.EditAsync(booking, """{"roomNo":"Room:b,1","guestNo":"Guest:b,1"}"""));
        Assert.Equal($"Tenant {Mismatch}", await writes.EditAsync(booking, """{"tenant":"b"}"""));
        Assert.Equal("Its Room was deleted, or is no longer yours.", await writes.EditAsync(booking, """{"roomNo":"Room:a,2"}"""));
        Assert.Equal("RoomNo must be the key of a Room.", await writes.EditAsync(booking, """{"roomNo":2}"""));
        Assert.Null(await writes.EditAsync(booking, """{"roomNo":"Room:a,1","guestNo":null}"""));
        Assert.Equal("""{"id":1,"tenant":"a","roomNo":"Room:a,1","guestNo":null}""", await writes.ItemAsync(booking));

        Assert.Null(await writes.AddAsync("Complaint", """{"saleId":null,"line":null}"""));
        Assert.Null(await writes.EditAsync(writes.Added, """{"line":"SaleLine:1,1"}"""));
        Assert.Equal("""{"id":1,"saleId":1,"line":"SaleLine:1,1"}""", await writes.ItemAsync(writes.Added));
        Assert.Equal($"SaleId {Mismatch}", await writes.EditAsync(writes.Added, """{"saleId":2}"""));
        Assert.Null(await writes.EditAsync(writes.Added, """{"line":null}"""));
        Assert.Equal("""{"id":1,"saleId":null,"line":null}""", await writes.ItemAsync(writes.Added));
    }

    private static async Task<IEnumerable<string>> LinesAsync(RowsServer<SalesDb> server) =>
        (await server.WithDbAsync(db => db.Lines.ToListAsync())).Select(l => $"{l.SaleId},{l.GoodId}:{l.Quantity}").Order(StringComparer.Ordinal);

    private const string NotYours = "This SaleLine was deleted, or is no longer yours.";
    private const string Mismatch = "does not fit the row's other columns.";
}
