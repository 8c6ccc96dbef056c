using System.Linq.Expressions;
using Hhs.Hosting.Tests;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Mapping;

public sealed class ModelErrorTests
{
    private static readonly Dictionary<string, Action<RowsBuilder<ShopDb, string>>> Mistakes = new()
    {
        ["Total: it has no primary key"] = rows => All<Total>(rows, t => t.Sum),
        ["Reading: its key Level is a Double"] = rows => All<Reading>(rows, r => r.Level),
        ["Crate: its key Serial is a member of a complex type"] = rows => All<Crate>(rows, c => c.Tag.Serial),
        ["Carer: it is not an entity of ShopDb"] = rows => All<Carer>(rows, c => c.Name),
        ["Product: Title is not a mapped scalar property"] = rows => All<Product>(rows, p => p.Title),
        ["Product: Name.Length is not a mapped scalar property"] = rows => All<Product>(rows, p => p.Name.Length),
        ["Product: Id is not the key"] = rows => All<Product>(rows, p => p.Id),
        ["Product: devices can set Price, but it is not synced"] = rows => All<Product>(rows, p => p.Name).CanEdit(p => p.Price),
        ["Product: devices cannot set Doubled, because its value is generated"] = rows => Editable<Product>(rows, p => p.Doubled),
        ["Product: devices cannot set Stamp, because it is a concurrency token"] = rows => Editable<Product>(rows, p => p.Stamp),
        ["Product: devices cannot set Code, because it is the key"] = rows => Editable<Product>(rows, p => p.Code),
        ["Product: devices cannot set Barcode, because EF Core saves no change"] = rows => Editable<Product>(rows, p => p.Barcode),
        ["Shelf: devices cannot set Id, because it is the key"] = rows => All<Shelf>(rows, s => s.Id).CanAdd(_ => new(), s => s.Id),
        ["Product: Name has a merge function, but is not editable"] = rows => All<Product>(rows, p => p.Name).Merge(p => p.Name, (_, _, last) => last),
        ["Order: devices cannot set ProductCode, because it refers to Product, which has no table"] = rows => Editable<Order>(rows, o => o.ProductCode),
        ["Order: devices cannot set Barcode, because it refers to Product by an alternate key"] = rows => Editable<Order>(rows, o => o.Barcode),
        ["Order: devices cannot set LineA, because it refers to Line, which has no table"] = rows => Editable<Order>(rows, o => o.LineA),
        ["Shelf: 'a:b' cannot be a table's name"] = rows => All<Shelf>(rows, s => s.Label, "a:b"),
        ["Shelf: two tables have the name 'Order'"] = rows => _ = (All<Order>(rows, o => o.Shop), All<Shelf>(rows, s => s.Label, "Order")),
        ["Shelf: it has two tables"] = rows => _ = (All<Shelf>(rows, s => s.Shop), All<Shelf>(rows, s => s.Label, "Other")),
        ["Product: EF Core cannot translate its query"] = rows => rows.Table(db => db.Set<Product>().Select(p => Row.For(p.Title, p)), p => p.Name),
    };

    public static TheoryData<string> Messages => [.. Mistakes.Keys];

    [Theory]
    [MemberData(nameof(Messages))]
    public void A_table_that_cannot_be_synced_is_reported_with_its_entity_and_the_cause(string message)
    {
        using var services = ShopDb.ServicesOf(db => db.UseSqlite(), hhs => hhs.AddRows("shops", Mistakes[message]));
        var error = Assert.Throws<InvalidOperationException>(() => services.GetRequiredService<RowFamily>().Tables);
        Assert.StartsWith($"AddRows(\"shops\") cannot sync {message}", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_computed_column_is_refused_when_it_is_declared()
    {
        Assert.Contains("not a property of the entity itself", ErrorOf(p => new { Total = p.Price * 2 }), StringComparison.Ordinal);

        static string ErrorOf(Expression<Func<Product, object?>> columns) => Assert.Throws<ArgumentException>(() =>
            new ServiceCollection().AddHhs(_ => { }).AddRows<ShopDb, string>("shops", rows => All(rows, columns))).Message;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_model_without_AddRowTables_stops_the_start()
    {
        var builder = TestHost.Builder();
        builder.Services.AddDbContext<BareDb>(db => db.UseSqlite()).AddHhs(_ => { })
            .AddRows<BareDb, int>("carers", rows => rows.Table(db => db.Carers.Select(c => Row.For(c.Id, c)), c => c.Name));
        using var host = builder.Build();
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync());
        Assert.Contains("Call AddRowTables() in OnModelCreating", error.Message, StringComparison.Ordinal);
    }

    private static TableBuilder<ShopDb, string, T> All<T>(RowsBuilder<ShopDb, string> rows, Expression<Func<T, object?>> columns, string? name = null)
        where T : class => rows.Table(db => db.Set<T>().Select(row => Row.For("all", row)), columns, name);

    private static void Editable<T>(RowsBuilder<ShopDb, string> rows, Expression<Func<T, object?>> column) where T : class => All(rows, column).CanEdit(column);

    private sealed class BareDb(DbContextOptions<BareDb> options) : DbContext(options)
    {
        public DbSet<Carer> Carers => Set<Carer>();
    }
}
