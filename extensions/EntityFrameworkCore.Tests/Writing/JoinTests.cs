using Hhs.EntityFrameworkCore.Tests.Mapping;
using Microsoft.Extensions.DependencyInjection;
using Query = System.Func<Hhs.EntityFrameworkCore.Tests.CareDb, System.Linq.IQueryable<Hhs.EntityFrameworkCore.Row<int, Hhs.EntityFrameworkCore.Tests.Client>>>;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

public sealed class JoinTests
{
    [Fact]
    public void An_editable_column_that_a_query_joins_on_without_a_foreign_key_stops_the_start()
    {
        Query[] queries =
        [
            db => from v in db.Visits join c in db.Clients on v.Notes equals c.Name select Row.For(v.CarerId, c),
            db => from v in db.Visits from c in db.Clients where c.Name.StartsWith(v.Notes!) select Row.For(v.CarerId, c),
            db => db.Clients.Where(c => db.Visits.Any(v => EF.Property<string>(v, "Notes") == c.Name)).Select(c => Row.For(1, c)),
            db =>
            {
                var names = db.Visits.Select(v => v.Notes);
                return db.Clients.Where(c => names.Contains(c.Name)).Select(c => Row.For(1, c));
            },
        ];
        Assert.All(queries, query => Assert.Contains(
            "cannot sync Visit: devices cannot set Notes, because the query of Client joins on it",
            Assert.Throws<InvalidOperationException>(() => Map(query)).Message,
            StringComparison.Ordinal));
    }

    [Fact]
    public void An_editable_column_may_filter_and_sort_its_own_rows() => Map(db =>
        from v in db.Visits.OrderBy(v => v.Notes).Take(100)
        join c in db.Clients on v.ClientId equals c.Id
        where v.Notes != "cancelled" && c.Name != "" && v.Notes!.Length < c.Name.Length
        select Row.For(v.CarerId, c));

    private static void Map(Query clients)
    {
        using var services = ShopDb.ServicesOf(db => db.UseSqlite(), hhs => hhs.AddRows<CareDb, int>("carers", rows =>
        {
            rows.Table(db => from v in db.Visits join c in db.Carers on v.Notes equals c.Name select Row.For(c.Id, v), v => v.Notes).CanEdit(v => v.Notes);
            rows.Table(clients, c => c.Name);
        }));
        Assert.Equal(2, services.GetRequiredService<RowFamily>().Tables.Count);
    }
}
