using System.Text;
using Hhs.EntityFrameworkCore.Tests.Mapping;
using Hhs.EntityFrameworkCore.Tests.Restore;
using Hhs.Peer;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Maintenance;

/// <summary>Histories are forgotten on a schedule, and receipts are pruned.</summary>
public sealed class MaintenanceTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    [Trait("Category", "Long")]
    public async Task A_row_that_left_the_scope_of_an_offline_device_leaves_its_files_after_the_schedule(Provider provider)
    {
        await using var app = await CareApp.StartAsync(provider, rows => rows.CompareEvery = TimeSpan.FromMilliseconds(500), maintainsItself: true);
        await app.ImportAsync(db => db.Clients.ExecuteUpdateAsync(set => set.SetProperty(c => c.Address, Secret)));
        await using RowsDevice ann = await app.DeviceAsync(1), twin = await app.DeviceAsync(1);
        Assert.True(await HasSecretAfterClosingAsync(twin));
        await ann.GoOfflineAsync();
        await app.ImportAsync(db => db.Visits.ExecuteUpdateAsync(set => set.SetProperty(v => v.CarerId, 2)));

        app.Skip(days: 7);

        await Eventually.Holds(() =>
        {
            app.Skip(days: 0.01);   // An attempt that gives up is repeated ten minutes later.
            return app.Server.WithDbAsync(db => db.Set<HhsScope>().AnyAsync(row => row.ForgottenVersion > 0));
        }, "the history is forgotten");
        ann.GoOnline();
        await ann.SeesAsync("Client:1", "address", null);
        await ann.Peer.SyncStatesAsync(ann.Name).FirstAsync(state => state.Status == SyncStatus.Online);
        Assert.False(await HasSecretAfterClosingAsync(ann));
    }

    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    [InlineData(Provider.MySql)]
    public async Task An_offline_write_across_a_forgetting_is_applied_once_or_refused_if_it_conflicts(Provider provider)
    {
        await using var app = await CareApp.StartAsync(provider);
        await using var ann = await app.DeviceAsync(1);
        await ann.GoOfflineAsync();
        await ann.SetAsync("VisitTask:1", "done", true);
        await ann.SetAsync("Visit:1", "notes", "Ann's");
        string added = await ann.AddAsync("VisitTask", new() { ["visitId"] = "Visit:1", ["text"] = "Shop" });
        await app.ImportAsync(db => db.Visits.ExecuteUpdateAsync(set => set.SetProperty(v => v.Notes, "the office's")));

        Assert.True(await IsForgottenAfterAsync(app, days: 7));

        Assert.Contains("Notes", Assert.Single(await ann.ReasonsAsync()));
        Assert.Equal("the office's", await app.NotesAsync(1));
        var tasks = await app.Server.WithDbAsync(db => db.Tasks.Where(task => task.VisitId == 1).OrderBy(task => task.Id).ToListAsync());
        Assert.Equal([("Task 1", true), ("Shop", false)], tasks.Select(task => (task.Text, task.Done)));
        await ann.SeesAsync(added, "id", "3");
        await ann.SeesAsync("Visit:1", "notes", "the office's");
        await app.AssertNoAlarmAsync();
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Only_a_changed_scope_that_is_due_is_forgotten_and_only_old_receipts_are_pruned()
    {
        await using var app = await CareApp.StartAsync(Provider.Sqlite);
        await using var ann = await app.DeviceAsync(1);
        await CareApp.SaveNoteAsync(ann, "Visit:1", "first");
        Assert.True(await IsForgottenAfterAsync(app, days: 7));
        Assert.False(await IsForgottenAfterAsync(app, days: 7));

        await CareApp.SaveNoteAsync(ann, "Visit:1", "second");
        await app.ImportAsync(db => db.Set<HhsScope>().ExecuteUpdateAsync(set => set.SetProperty(row => row.ForgetAt, app.Server.Family.UtcNow.AddDays(2))));
        Assert.False(await IsForgottenAfterAsync(app, days: 1));
        Assert.Equal(2, await CountReceiptsAsync(app));
        Assert.True(await IsForgottenAfterAsync(app, days: 80));
        Assert.Equal(1, await CountReceiptsAsync(app));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_clock_jump_and_an_outage_prune_no_receipt()
    {
        await using var app = await CareApp.StartAsync(Provider.Sqlite, rows => rows.ForgetHistoryEvery = TimeSpan.MaxValue);
        await using var ann = await app.DeviceAsync(1);
        await CareApp.SaveNoteAsync(ann, "Visit:1", "first");
        await app.MaintainAfterAsync(days: 45);
        app.Skip(days: 365);
        await app.MaintainAfterAsync(days: 0);
        await app.Server.StopAsync();
        app.Skip(days: 365);
        await app.Server.StartAsync();
        await app.MaintainAfterAsync(days: 43);
        Assert.Equal(1, await CountReceiptsAsync(app));
        await app.MaintainAfterAsync(days: 2);
        Assert.Equal(0, await CountReceiptsAsync(app));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Maintenance_does_not_erase_the_evidence_of_a_restore()
    {
        await using var app = await CareApp.StartAsync(Provider.Sqlite);
        await using var ann = await app.DeviceAsync(1);
        app.BackUpTables();
        await CareApp.SaveNoteAsync(ann, "Visit:1", "lost");
        await app.Server.Sync.RefreshAsync(1);
        await app.AssertNoAlarmAsync();
        app.RestoreTables();

        await app.MaintainAfterAsync(days: 7);
        Assert.Single((await app.Server.Sync.RestoreReportAsync()).LostWrites);
        await app.MaintainAfterAsync(days: 100);

        Assert.True(await app.Server.Sync.RestoreReportAsync() is { IsPaused: true, LostWrites.Count: 1, ForgottenScopes: [] });
    }

    [Fact]
    public void The_scopes_are_spread_over_the_period()
    {
        using var services = ShopDb.ServicesOf(options => options.UseSqlite(), hhs => CareDb.AddRows(hhs));
        var family = services.GetRequiredService<RowFamily>();
        var now = family.UtcNow;

        var byDay = Enumerable.Range(1, 700).CountBy(scope => (HistorySchedule.NextTime(family, family.Scopes.IdOf($"{scope}")) - now).Days % 7).ToList();

        Assert.Equal(7, byDay.Count);
        Assert.All(byDay, day => Assert.InRange(day.Value, 40, 160));
    }

    // A forgetting replaces the map's object, whose id is the second part of a cursor.
    private static async Task<bool> IsForgottenAfterAsync(CareApp app, int days)
    {
        string before = await app.Server.Family.Maps.CursorAsync("1");
        await app.MaintainAfterAsync(days);
        return before.Split('.')[1] != (await app.Server.Family.Maps.CursorAsync("1")).Split('.')[1];
    }

    private static Task<int> CountReceiptsAsync(CareApp app) => app.Server.WithDbAsync(db => db.Set<HhsWrite>().CountAsync());

    // A running device locks its store.
    private static async Task<bool> HasSecretAfterClosingAsync(RowsDevice device)
    {
        await device.Peer.DisposeAsync();
        return Directory.GetFiles(device.Peer.Folder, "*", SearchOption.AllDirectories)
            .Any(file => File.ReadAllText(file, Encoding.Latin1).Contains(Secret, StringComparison.Ordinal));
    }

    private const string Secret = "Door code 4711-0815";
}
