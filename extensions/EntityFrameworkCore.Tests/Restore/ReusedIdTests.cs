namespace Hhs.EntityFrameworkCore.Tests.Restore;

/// <summary>Restored tables give out ids for the second time.</summary>
[Trait("Category", "Long")]
public sealed class ReusedIdTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Sqlite, true)]
    [InlineData(Provider.Postgres, false)]
    [InlineData(Provider.Sqlite, false)]
    [InlineData(Provider.Postgres, true)]
    public async Task An_old_offline_edit_does_not_hit_the_row_that_reuses_its_id(Provider provider, bool isReusedBeforeTheStart)
    {
        await using var app = await CareApp.StartAsync(provider);
        await using var ann = await app.DeviceAsync(1);
        app.BackUpTables();
        await app.ImportAsync(db => AddVisitAsync(db, day: 1));
        await app.Server.Sync.RefreshAsync(1);
        await ann.SeesAsync("VisitTask:3", "visitId", "Visit:3");
        await ann.GoOfflineAsync();
        await ann.SetAsync("Visit:3", "notes", "about the lost visit");
        await ann.SetAsync("VisitTask:3", "done", true);
        await ann.SetAsync("Visit:1", "notes", "about the old visit");

        await app.RestartWithRestoredTablesAsync(isReusedBeforeTheStart ? db => AddVisitAsync(db, day: 2) : null);
        Assert.True((await app.Server.Sync.RestoreReportAsync()).IsPaused);
        await app.Server.Sync.ResumeAsync();
        if (!isReusedBeforeTheStart) await app.ImportAsync(db => AddVisitAsync(db, day: 2));

        Assert.Equal(2, (await ann.ReasonsAsync()).Length);
        Assert.Null(await app.NotesAsync(3));
        Assert.False(await app.Server.WithDbAsync(db => db.Tasks.AnyAsync(task => task.Done)));
        Assert.Equal("about the old visit", await app.NotesAsync(1));
        await app.Server.Sync.RefreshAsync(1);
        await ann.SeesAsync("Visit:3", "id", null);
        string newKey = await app.Server.WithDbAsync(db => app.Server.Family.Keys.KeyOfAsync(db, app.Server.Family.TableOf("Visit:3")!, "3", default));
        await ann.SeesAsync(newKey, "id", "3");
        await ann.SetAsync(newKey, "notes", "about the new visit");
        await ann.SyncAsync();
        Assert.Equal("about the new visit", await app.NotesAsync(3));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_old_row_that_moved_after_the_backup_keeps_its_key_and_a_device_can_add_a_row_with_a_retired_id()
    {
        await using var app = await CareApp.StartAsync(Provider.Sqlite);
        await using RowsDevice ann = await app.DeviceAsync(1), bob = await app.DeviceAsync(2);
        await bob.GoOfflineAsync();
        await bob.SetAsync("Visit:2", "notes", "offline all the time");
        string added = await bob.AddAsync("VisitTask", new() { ["visitId"] = "Visit:2", ["text"] = "Cook" });
        app.BackUpTables();
        await app.ImportAsync(db => db.Visits.ExecuteUpdateAsync(set => set.SetProperty(v => v.CarerId, 1)));
        await app.ImportAsync(db => AddVisitAsync(db, day: 1));
        await app.Server.Sync.RefreshAsync(1);
        await ann.SeesAsync("Visit:2", "id", "2");

        await app.RestartWithRestoredTablesAsync();
        await app.Server.Sync.ResumeAsync();

        Assert.Empty(await bob.ReasonsAsync());
        Assert.Equal("offline all the time", await app.NotesAsync(2));
        await bob.SeesAsync(added, "id", "3");
    }

    // The task is the same each time, so only its visit tells the two apart.
    private static async Task AddVisitAsync(CareDb db, int day)
    {
        var visit = db.Add(new Visit { CarerId = 1, ClientId = 1, Start = CareDb.Morning.AddDays(day) }).Entity;
        await db.SaveChangesAsync();
        db.Add(new VisitTask { VisitId = visit.Id, Text = "Shop" });
    }
}
