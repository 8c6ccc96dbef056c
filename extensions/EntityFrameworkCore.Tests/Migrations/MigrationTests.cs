using System.Text.Json;
using Hhs.EntityFrameworkCore.Tests.Mapping;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Migrations;

/// <summary>Follows the manual's section on changing the schema, while a device is offline.</summary>
public sealed class MigrationTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task The_waiting_writes_of_an_old_app_are_saved_after_columns_were_added_dropped_and_renamed(bool forgetsHistory)
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var old = await StartOldAsync(database);
        await using var ann = await old.DeviceAsync("ann");
        var rows = ann.Peer.Rows(ann.Name);
        var jobs = rows.Table<OldJob>("Job");
        await ann.GoOfflineAsync();
        await jobs.UpdateAsync("Job:1", job => job with { Notes = "leaks", Hours = 2 });
        await jobs.PutAsync("Job:2", (await jobs.GetAsync("Job:2"))! with { Title = "gate" });
        await jobs.UpdateAsync("Job:2", job => job with { Status = "Paused" });
        await jobs.UpdateAsync("Job:3", job => job with { Phone = "555" });
        string added = await jobs.AddAsync(new("roof", "tiles")), typed = await jobs.AddAsync(new("door", Called: CareDb.Morning));
        await ann.SetAsync("Part:1", "name", "seal");
        await ann.SetAsync("Tag:1", "text", "late");
        await using var unsaved = rows.UnsavedKeysAsync().GetAsyncEnumerator();
        Assert.True(await unsaved.MoveNextAsync());
        Assert.True(unsaved.Current.SetEquals(["Job:1", "Job:2", "Job:3", added, typed, "Part:1", "Tag:1"]));
        Assert.Equal(["Part:1"], await rows.UnsavedKeysAsync("Part").FirstAsync());

        await using var server = await MigrateAsync(database, old);
        if (forgetsHistory) await server.Family.Maps.ForgetHistoryAsync("ann");
        ann.MoveTo(server.Port);
        await ann.SyncAsync();
        while (unsaved.Current.Count > 0) Assert.True(await unsaved.MoveNextAsync());

        Assert.Equal(["pump leaks 2 South 3", "gate  0 South 3", "wall  0 South 3", "roof tiles 0 North 0"], await JobsAsync(server));
        Assert.Equal("seal", await server.WithDbAsync(db => db.Set<NewDb.Material>().Select(material => material.Name).SingleAsync()));
        var rejected = (await rows.RejectedAsync()).ToDictionary(row => row.Key, row => (row.Code, row.CauseTable, row.Column));
        Assert.Equal(3, rejected.Count);
        Assert.Equal(("unknown-column", "Job", "phone"), rejected["Job:3"]);
        Assert.Equal(("unknown-column", "Job", "called"), rejected[typed]);
        Assert.Equal((forgetsHistory ? "gone" : "unknown-table", "Tag", null), rejected["Tag:1"]);
        var applied = await server.WithDbAsync(db => db.Set<HhsWrite>().Where(receipt => receipt.Outcome == WriteOutcome.Applied).ToListAsync());
        Assert.Equal("""{"status":"Paused"}""", applied.Single(receipt => receipt is { ItemKey: "Job:2", Values: not null }).Values);
        Assert.Null(applied.Single(receipt => receipt.ItemKey == "Job:1").Values);

        // The old app reads the new rows, and puts a whole one, with its defaults for the columns that are gone.
        await ann.SeesAsync("Tag:1", "text", null);
        await ann.SeesAsync("Job:1", "called", null);
        await ann.SeesAsync("Job:2", "status", null);
        var pump = (await jobs.GetAsync("Job:1"))!;
        Assert.Equal(("leaks", default, "Open"), (pump.Notes, pump.Called, pump.Status));
        await jobs.PutAsync("Job:1", pump with { Notes = "tight" });
        Assert.Equal(3, (await ann.ReasonsAsync()).Length);
        Assert.Equal("pump tight 2 South 3", (await JobsAsync(server))[0]);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_new_app_can_read_and_put_the_rows_that_the_old_app_has_stored()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var old = await StartOldAsync(database);
        await using var ann = await old.DeviceAsync("ann");
        await ann.GoOfflineAsync();
        await using var server = await MigrateAsync(database, old);

        var jobs = ann.Peer.Rows(ann.Name).Table<NewJob>("Job");
        Assert.Equal(new NewJob("pump"), await jobs.GetAsync("Job:1"));
        await jobs.PutAsync("Job:1", new("pump", "leaks"));
        await jobs.UpdateAsync("Job:2", job => job with { Priority = 1 });
        // A page's put removes the properties that it leaves out.
        await ann.Map.PutAsync("Job:3", new() { ["id"] = 3, ["title"] = "hedge", ["hours"] = 0 });
        ann.MoveTo(server.Port);

        Assert.Equal(["Priority was changed meanwhile."], await ann.ReasonsAsync());
        Assert.Equal(["pump leaks 0 South 3", "fence  0 South 3", "hedge  0 South 3"], await JobsAsync(server));
        await ann.SeesAsync("Job:1", "priority", "3");
    }

    [Theory]
    [InlineData("\"0\""), InlineData("\"Open\""), InlineData("\"0001-01-02\""), InlineData("\"00:00:01\""), InlineData("\"0.01\"")]
    [InlineData("true"), InlineData("0.5"), InlineData("[0]"), InlineData("{\"a\":1}"), InlineData("\" \"")]
    public void A_value_that_a_user_may_have_typed_is_not_empty(string json) => Assert.False(UnwrittenValues.IsEmpty(JsonElement.Parse(json)));

    [Fact]
    public void A_column_cannot_be_both_synced_and_dropped()
    {
        using var services = ShopDb.ServicesOf(db => db.UseSqlite(), hhs => hhs.AddRows<CareDb, int>("carers", rows =>
            rows.Table(db => db.Visits.Select(v => Row.For(v.CarerId, v)), v => v.Notes).Dropped("Notes")));
        var error = Assert.Throws<InvalidOperationException>(() => services.GetRequiredService<RowFamily>().Tables);
        Assert.Contains("'notes' is synced", error.Message);
    }

    private static async Task<RowsServer<OldDb>> StartOldAsync(TestDatabase database)
    {
        var server = await new RowsServer<OldDb>(database, OldDb.AddRows).StartAsync();
        await server.SaveAsync(db => db.AddRange(
            new OldDb.Job { Id = 1, Title = "pump", Called = CareDb.Morning }, new OldDb.Job { Id = 2, Title = "fence" },
            new OldDb.Job { Id = 3, Title = "wall" }, new OldDb.Part { Name = "valve" }, new OldDb.Tag { Text = "new" }));
        return server;
    }

    // Returns the next release's server, which has published the migrated rows into the same store.
    private static async Task<RowsServer<NewDb>> MigrateAsync(TestDatabase database, RowsServer<OldDb> old)
    {
        await old.StopAsync();
        await using (var db = database.Open<OldDb>()) await db.Database.ExecuteSqlRawAsync(NewDb.Migration);
        var server = new RowsServer<NewDb>(database, NewDb.AddRows) { Configure = builder => builder.Configuration["Hhs:data-directory"] = old.Folder };
        await server.StartAsync();
        await server.Sync.RefreshAsync("ann");
        return server;
    }

    private static async Task<string[]> JobsAsync(RowsServer<NewDb> server) =>
    [
        .. from job in await server.WithDbAsync(db => db.Set<NewDb.Job>().OrderBy(job => job.Id).ToListAsync())
           select $"{job.Title} {job.Remarks} {job.Hours} {job.Region} {job.Priority}",
    ];
}
