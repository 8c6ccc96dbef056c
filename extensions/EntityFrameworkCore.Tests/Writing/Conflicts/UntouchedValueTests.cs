namespace Hhs.EntityFrameworkCore.Tests.Writing;

public sealed class UntouchedValueTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task An_edit_is_not_refused_for_a_required_member_that_its_object_lacked_before()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await new RowsServer<SiteDb>(database, hhs => hhs.AddRows<SiteDb, int>("reps", rows =>
            rows.Table(db => db.Set<Site>().Select(s => Row.For(s.Id, s)), s => new { s.Address!.Street, s.Address.City })
                .CanEdit(s => new { s.Address!.Street, s.Address.City }))).StartAsync();
        await server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync("""insert into Site values (1, '{{"Street":"Elm"}}'), (2, null)"""));

        Assert.Null(await server.WriteAsync(new TestEntry().Edit("Site:1", new { street = "Elm" }, new { street = "Oak" }).Changes));
        Assert.Equal("City is required.", await server.WriteAsync(new TestEntry(rep: 2).Edit("Site:2", new { }, new { street = "Oak" }).Changes));
    }

    private sealed class SiteDb(DbContextOptions<SiteDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Site>().OwnsOne(s => s.Address, address => address.ToJson());
            modelBuilder.AddRowTables();
        }
    }

    private sealed class Site
    {
        public int Id { get; set; }
        public Address? Address { get; set; }
    }

    private sealed class Address
    {
        public string Street { get; set; } = null!;
        public string City { get; set; } = null!;
    }
}
