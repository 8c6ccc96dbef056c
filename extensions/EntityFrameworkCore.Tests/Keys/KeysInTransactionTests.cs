using Hhs.EntityFrameworkCore.Tests.Writing;

namespace Hhs.EntityFrameworkCore.Tests.Keys;

public sealed class KeysInTransactionTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite)]
    public async Task A_transaction_writes_composite_keys_and_links_and_reaches_no_row_that_it_has_brought_into_the_scope(Provider provider)
    {
        using var database = new TestDatabase(provider);
        List<string> seen = [];
        await using var server = await SalesDb.StartAsync(database, rows =>
        {
            rows.Table(db => from r in db.Set<Rep>() from g in db.Set<Good>() select Row.For(r.Id, g), g => g.Id);
            rows.Table(SalesDb.OwnSales, s => s.Remarks).CanAdd(rep => new Sale { RepId = rep }).CanEdit(s => s.Remarks).CanDelete();
            // A representative gets the lines of a sale only while it has no remarks.
            rows.Table(db => db.Lines.Where(l => l.Sale.Remarks == null).Select(l => Row.For(l.Sale.RepId, l)), l => new { l.SaleId, l.GoodId, l.Quantity })
                .CanAdd(_ => new SaleLine(), l => new { l.SaleId, l.GoodId, l.Quantity }).CanDelete();
            rows.Table(db => db.Set<Delivery>().Select(d => Row.For(d.RepId, d)),
                    d => new { SaleId = EF.Property<short>(d, "SaleId"), GoodId = EF.Property<byte>(d, "GoodId") })
                .CanAdd(rep => new Delivery { RepId = rep }, d => new { SaleId = EF.Property<short>(d, "SaleId"), GoodId = EF.Property<byte>(d, "GoodId") });
            rows.Links(SalesDb.OwnSales, s => s.Gifts).CanAdd().CanDelete();
            rows.Check(batch =>
            {
                seen.AddRange(batch.Added<Sale>().Select(sale => $"{sale.Lines.Count} lines, {sale.Gifts.Count} gifts"));
                return null;
            });
        });
        string sale = TestEntry.NewKey("Sale");

        // The delivery names its new line only by the two parts of its key.
        Assert.Null(await server.WriteAsync(new TestEntry().Add("Delivery", new { saleId = sale, goodId = "Good:2" })
            .Add("SaleGood", new { saleId = sale, goodId = "Good:1" }).Add("SaleLine", new { saleId = sale, goodId = "Good:2", quantity = 3 })
            .Add(sale, new { }).Changes));
        Assert.Equal(["1 lines, 1 gifts"], seen);

        Assert.Null(await server.WriteAsync(new TestEntry().Add("SaleLine", new { saleId = "Sale:1", goodId = "Good:1", quantity = 7 })
            .Delete("SaleLine:1,1").Changes));
        Assert.Equal([7, 5, 3], await server.WithDbAsync(db => db.Lines.OrderBy(l => l.SaleId).Select(l => l.Quantity).ToListAsync()));
        Assert.Equal("This SaleLine was deleted, or is no longer yours.", await new Writes(server).DeleteAsync("SaleLine:1,1"));

        await server.SaveAsync(db => db.Sales.Find((short)1)!.Remarks = "hidden");
        var revealing = new TestEntry().Edit("Sale:1", new { remarks = "hidden" }, new { remarks = (string?)null })
            .Add("Delivery", new { saleId = "Sale:1", goodId = "Good:1" });
        Assert.Equal("Its SaleLine was deleted, or is no longer yours.", await server.WriteAsync(revealing.Changes));
    }
}
