namespace Hhs.EntityFrameworkCore.Tests.Writing;

public sealed class NaturalKeyTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task A_text_key_that_returns_with_other_values_gets_no_old_edit_or_deletion(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await new RowsServer<RoomDb>(database, hhs => hhs.AddRows<RoomDb, int>("hotels", rows =>
            rows.Table(db => db.Set<Room>().Select(r => Row.For(r.Hotel, r)), r => new { r.Guest, r.Notes }).CanEdit(r => r.Notes).CanDelete())).StartAsync();
        await server.SaveAsync(db => db.AddRange(new Room("a", "Ann"), new Room("b", "Bob"), new Room("c", "Cy")));
        await using var phone = await server.DeviceAsync("1");
        await phone.GoOfflineAsync();
        await phone.SetAsync("Room:a", "notes", "for Ann");
        Assert.True(await phone.Map.RemoveAsync("Room:b"));
        await phone.SetAsync("Room:c", "notes", "for Cy");

        await server.WithDbAsync(db => db.Set<Room>().ExecuteDeleteAsync());
        await server.Sync.RefreshAsync(1);
        await server.SaveAsync(db => db.AddRange(new Room("a", "Dan"), new Room("b", "Eve"), new Room("c", "Cy")));

        Assert.Equal(2, (await phone.ReasonsAsync()).Length);
        var rooms = await server.WithDbAsync(db => db.Set<Room>().OrderBy(r => r.Id).ToListAsync());
        Assert.Equal(["Dan:", "Eve:", "Cy:for Cy"], rooms.Select(r => $"{r.Guest}:{r.Notes}"));
    }

    internal sealed class RoomDb(DbContextOptions<RoomDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRowTables().Entity<Room>();
    }

    internal sealed class Room(string id, string guest)
    {
        public string Id { get; set; } = id;
        public int Hotel { get; set; } = 1;
        public string Guest { get; set; } = guest;
        public string? Notes { get; set; }
    }
}
