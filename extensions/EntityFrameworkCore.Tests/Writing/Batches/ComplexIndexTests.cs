namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>A seat's number is unique, and is a member of a complex type.</summary>
public sealed class ComplexIndexTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    public async Task A_row_that_frees_a_unique_member_of_a_complex_type_is_saved_before_the_row_that_takes_it(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await new RowsServer<SeatDb>(database, hhs => hhs.AddRows<SeatDb, int>("reps", rows =>
            rows.Table(db => db.Set<Seat>().Select(s => Row.For(s.RepId, s)), s => new { s.Place.Number }).CanEdit(s => s.Place.Number))).StartAsync();
        await server.SaveAsync(db => db.Add(new Seat { Place = new() { Number = 1 } }));
        await server.SaveAsync(db => db.Add(new Seat { Place = new() { Number = 2 } }));

        var entry = new TestEntry().Edit("Seat:1", new { number = 1 }, new { number = 2 }).Edit("Seat:2", new { number = 2 }, new { number = 3 });

        Assert.Null(await server.WriteAsync(entry.Changes));
        Assert.Equal([2, 3], await server.WithDbAsync(db => db.Set<Seat>().OrderBy(s => s.Id).Select(s => s.Place.Number).ToListAsync()));
    }

    private sealed class SeatDb(DbContextOptions<SeatDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var seat = modelBuilder.Entity<Seat>();
            seat.ComplexProperty(s => s.Place);
            seat.HasIndex(s => s.Place.Number).IsUnique();
            modelBuilder.AddRowTables();
        }
    }

    private sealed class Seat
    {
        public int Id { get; set; }
        public int RepId { get; set; } = 1;
        public Place Place { get; set; } = new();
    }

    private sealed class Place
    {
        public int Number { get; set; }
    }
}
