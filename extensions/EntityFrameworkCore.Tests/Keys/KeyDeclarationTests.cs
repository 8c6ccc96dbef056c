using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Keys;

/// <summary>The start's checks of composite keys, links, and nested and shadow columns.</summary>
public sealed class KeyDeclarationTests
{
    private static readonly Dictionary<string, Action<RowsBuilder<SalesDb, short>>> Mistakes = new()
    {
        ["Room: devices cannot set No, because it is part of the key"] = rows => Rooms(rows).CanEdit(r => r.No),
        ["Room: devices cannot set No, because the query of Guest joins on it"] = rows =>
        {
            Rooms(rows).CanAdd(rep => new Room("a", 0, rep), r => r.No);
            rows.Table(db => from r in db.Set<Room>() join g in db.Set<Guest>() on r.No equals g.No select Row.For(r.RepId, g), g => g.No);
        },
        ["Booking: devices cannot set Tenant, because it is part of a composite foreign key. Let them set RoomNo"] = rows =>
        {
            Rooms(rows);
            rows.Table(db => db.Set<Guest>().Select(g => Row.For(g.RepId, g)), g => g.No);
            rows.Table(db => db.Bookings.Select(b => Row.For(b.RepId, b)), b => new { b.Tenant, b.RoomNo }).CanEdit(b => b.Tenant);
        },
        ["Invoice: devices cannot set Id, because it is both the key and a reference. List it under another name"] = rows =>
        {
            rows.Table(SalesDb.OwnSales, s => s.Remarks);
            rows.Table(db => db.Set<Invoice>().Select(i => Row.For(i.Sale.RepId, i)), i => i.Id).CanAdd(_ => new Invoice(), i => i.Id);
        },
        ["Sale: Address is not a mapped scalar property"] = rows => rows.Table(SalesDb.OwnSales, s => s.Address),
        ["Sale: devices cannot set Address.TagId, because it refers to Tag, which has no table"] =
            rows => rows.Table(SalesDb.OwnSales, s => s.Address!.TagId).CanEdit(s => s.Address!.TagId),
        ["Sale: devices cannot set Address.Street, because the query of Tag joins on it"] = rows =>
            Tags(rows, db => from s in db.Sales join t in db.Set<Tag>() on s.Address!.Street equals t.Name select Row.For(s.RepId, t)),
        ["Sale: devices cannot set Price.Currency, because the query of Tag joins on it"] = rows =>
            Tags(rows, db => from s in db.Sales let p = s.Price from t in db.Set<Tag>() where p.Currency == t.Name select Row.For(s.RepId, t)),
        ["Sale: devices cannot set Channel, because the query of Tag joins on it"] = rows =>
            Tags(rows, db => from s in db.Sales join t in db.Set<Tag>() on EF.Property<string>(s, "Channel") equals t.Name select Row.For(s.RepId, t)),
        ["SaleTag: devices cannot set TagsId, because it refers to Tag, which has no table"] = rows =>
        {
            rows.Table(SalesDb.OwnSales, s => s.Remarks);
            rows.Links(SalesDb.OwnSales, s => s.Tags).CanAdd();
        },
        ["SaleSaleLine: Sale.Lines is not a many-to-many relation"] = rows => rows.Links(SalesDb.OwnSales, s => s.Lines),
    };

    public static TheoryData<string> Messages => [.. Mistakes.Keys];

    [Theory]
    [MemberData(nameof(Messages))]
    public void A_mistake_stops_the_start_with_its_cause(string message) => Assert.StartsWith(
        $"AddRows(\"reps\") cannot sync {message}",
        Assert.Throws<InvalidOperationException>(() => WarningsOf(Mistakes[message])).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_join_on_a_whole_key_and_a_filter_by_a_nested_column_are_allowed_and_a_range_is_named()
    {
        string[] warnings = WarningsOf(rows =>
        {
            Rooms(rows).CanAdd(rep => new Room("a", 0, rep), r => r.No);
            rows.Table(db => from r in db.Set<Room>() join b in db.Bookings on new { r.Tenant, r.No } equals new { b.Tenant, No = b.RoomNo }
                             select Row.For(r.RepId, b), b => b.RoomNo);
            Tags(rows, db => from s in db.Sales from t in db.Set<Tag>()
                             where s.Address!.Street != s.Remarks && t.RepId > s.Address.Zip select Row.For(s.RepId, t));
        });
        Assert.StartsWith("devices can set Sale.Address.Zip,", Assert.Single(warnings), StringComparison.Ordinal);
    }

    private static TableBuilder<SalesDb, short, Room> Rooms(RowsBuilder<SalesDb, short> rows) =>
        rows.Table(db => db.Set<Room>().Select(r => Row.For(r.RepId, r)), r => r.No);

    private static void Tags(RowsBuilder<SalesDb, short> rows, Func<SalesDb, IQueryable<Row<short, Tag>>> query)
    {
        rows.Table(SalesDb.OwnSales, s => new { s.Address!.Street, s.Address.Zip, s.Price.Currency, Channel = EF.Property<string>(s, "Channel") })
            .CanEdit(s => new { s.Address!.Street, s.Address.Zip, s.Price.Currency, Channel = EF.Property<string>(s, "Channel") });
        rows.Table(query, t => t.Name);
    }

    // SQL Server's provider translates the queries, because no other test covers it.
    private static string[] WarningsOf(Action<RowsBuilder<SalesDb, short>> configure)
    {
        var services = new ServiceCollection().AddDbContext<SalesDb>(db => db.UseSqlServer());
        services.AddHhs(_ => { }).AddRows("reps", configure);
        using var app = services.BuildServiceProvider();
        var family = app.GetRequiredService<RowFamily>();
        using var session = family.OpenDb();
        return [.. WideningColumns.Describe(family.Tables, session.Db)];
    }
}
