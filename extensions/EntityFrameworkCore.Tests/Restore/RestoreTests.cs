using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Hhs.EntityFrameworkCore.Tests.Restore;

/// <summary>Tables that are restored from an older copy lose no saved write without a report.</summary>
public sealed class RestoreTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Sqlite, false)]
    [InlineData(Provider.Postgres, true)]
    public async Task Restored_tables_pause_the_sync_and_their_lost_writes_are_reported(Provider provider, bool isRunning)
    {
        await using var app = await CareApp.StartAsync(provider);
        await using var ann = await app.DeviceAsync(1);
        await CareApp.SaveNoteAsync(ann, "Visit:1", "in the backup");
        app.BackUpTables();
        await ann.SetAsync("Visit:1", "notes", "später");
        string added = await ann.AddAsync("VisitTask", new() { ["visitId"] = "Visit:1", ["text"] = "Shop" });
        await ann.Map.RemoveAsync("VisitTask:1");
        Assert.Empty(await ann.ReasonsAsync());
        await app.Server.Sync.RefreshAsync(1);
        await app.AssertNoAlarmAsync();
        Assert.Equal(HealthStatus.Healthy, (await HealthAsync(app)).Status);

        if (isRunning) app.RestoreTables();
        else await app.RestartWithRestoredTablesAsync();
        await ann.SetAsync("Visit:1", "status", "Completed");
        var report = await app.Server.Sync.RestoreReportAsync();

        Assert.True(report is { IsPaused: true, IsComplete: true, ForgottenScopes: [] });
        (string, LostWriteKind)[] lost = [("Visit:1", LostWriteKind.Edit), (added, LostWriteKind.Add), ("VisitTask:1", LostWriteKind.Delete)];
        Assert.Equal(lost, report.LostWrites.Select(write => (write.Key, write.Kind)));
        Assert.All(report.LostWrites, write => Assert.Equal(("1", "1"), (write.Scope, write.UserId)));
        Assert.Equal("später", report.LostWrites[0].Values["notes"].GetString());
        Assert.Equal("Task 1", (string?)report.LostWrites[2].Item!["text"]);
        Assert.Contains("\"kind\":\"Delete\"", JsonSerializer.Serialize(report, JsonSerializerOptions.Web));
        Assert.True(await HealthAsync(app) is { Status: HealthStatus.Degraded, Description: { } advice } && advice.Contains("ResumeAsync"));
        Assert.False(await app.Server.Family.Comparer.CompareAsync("1", default));
        Assert.Equal("später", (string?)(await app.Server.Family.Maps["1"].GetAsync("Visit:1"))!["notes"]);
        Assert.Equal(VisitStatus.Planned, await StatusAsync(app));

        await app.Server.Sync.ResumeAsync();

        ann.MoveTo(app.Server.Port);
        Assert.Empty(await ann.ReasonsAsync());
        Assert.Equal(VisitStatus.Completed, await StatusAsync(app));
        await ann.SeesAsync("Visit:1", "notes", "in the backup");
        await ann.SeesAsync(added, "text", null);
        await ann.SeesAsync("VisitTask:1", "text", "Task 1");
        Assert.True(await app.Server.Sync.RestoreReportAsync() is { IsPaused: false, LostWrites.Count: 3 });
        Assert.Equal(HealthStatus.Healthy, (await HealthAsync(app)).Status);
    }

    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [InlineData(Provider.Sqlite, true)]
    [InlineData(Provider.Postgres, false)]
    public Task Each_database_can_be_restored_with_the_app_stopped_or_running(Provider provider, bool isRunning) =>
        Restored_tables_pause_the_sync_and_their_lost_writes_are_reported(provider, isRunning);

    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task An_operator_with_only_the_log_and_SQL_can_read_the_lost_writes_and_resume(Provider provider)
    {
        await using var app = await CareApp.StartAsync(provider, rows => rows.CompareEvery = TimeSpan.FromSeconds(1));
        await using var ann = await app.DeviceAsync(1);
        app.BackUpTables();
        await CareApp.SaveNoteAsync(ann, "Visit:1", "lost");
        await ann.GoOfflineAsync();
        await app.AssertNoAlarmAsync();

        app.RestoreTables();

        await Eventually.Holds(() => app.Server.Log.Has("lack 1 saved writes to 'carers/1'"), "the idle app notices the restore");
        await Eventually.Holds(() => app.Server.Log.Has("set PausedAt to NULL in the table HhsScope"), "the log says how to resume");
        await using var db = app.Database.Open<CareDb>();
        string query = app.Database.WithQuotes("""select "Values" as "Value" from "HhsWrite" where "Outcome" = 2""");
        string values = await db.Database.SqlQueryRaw<string>(query).SingleAsync();
        Assert.Contains("""{"notes":"lost"}""", values);
        await db.Database.ExecuteSqlRawAsync(app.Database.WithQuotes("""update "HhsScope" set "PausedAt" = null"""));
        ann.GoOnline();
        await ann.SeesAsync("Visit:1", "notes", null);
        await CareApp.SaveNoteAsync(ann, "Visit:1", "again");
        Assert.Equal("again", await app.NotesAsync(1));
        Assert.False((await app.Server.Sync.RestoreReportAsync()).IsPaused);
    }

    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task After_a_restore_of_both_stores_the_writes_that_early_and_late_devices_bring_back_are_reported(Provider provider)
    {
        await using var app = await CareApp.StartAsync(provider);
        await using RowsDevice ann = await app.DeviceAsync(1), bob = await app.DeviceAsync(2);
        await app.BackUpBothStoresAsync();
        await CareApp.SaveNoteAsync(ann, "Visit:1", "early");
        await CareApp.SaveNoteAsync(bob, "Visit:2", "late");
        await bob.GoOfflineAsync();
        await app.Server.StopAsync();
        app.RestoreTables();
        app.RestoreHhsStore();
        await app.Server.StartAsync();

        await Eventually.Holds(async () => (string?)(await app.Server.Family.Maps["1"].GetAsync("Visit:1"))!["notes"] == "early", "Ann's write is back");
        Assert.False((await app.Server.Sync.RestoreReportAsync()).IsComplete);
        Assert.Contains("EndRecoveryAsync", (await Assert.ThrowsAsync<InvalidOperationException>(() => app.Server.Sync.ResumeAsync())).Message);
        await app.EndRecoveryAsync();
        Assert.Equal(["early"], await LostNotesAsync(app));
        await app.Server.Sync.ResumeAsync();
        // The tables' version of Bob's scope overtakes that of his device.
        for (int n = 0; n < 5; n++)
        {
            await app.ImportAsync(db => db.Clients.ExecuteUpdateAsync(set => set.SetProperty(c => c.Address, $"Road {n}")));
            await app.Server.Sync.RefreshAsync(2);
        }

        bob.GoOnline();

        await Eventually.Holds(() => app.Server.Log.Has("saved writes to 'carers/2'"), "Bob's write is found");
        Assert.Equal(["early", "late"], await LostNotesAsync(app));
        await app.Server.Sync.ResumeAsync();
        await bob.SeesAsync("Visit:2", "notes", null);
    }

    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task A_restore_to_before_a_forgetting_reports_the_rows_that_differ(Provider provider)
    {
        await using var app = await CareApp.StartAsync(provider);
        await using RowsDevice ann = await app.DeviceAsync(1), bob = await app.DeviceAsync(2);
        app.BackUpTables();
        await CareApp.SaveNoteAsync(ann, "Visit:1", "forgotten");
        await ann.Map.RemoveAsync("VisitTask:1");
        await ann.SyncAsync();
        await app.MaintainAfterAsync(days: 7);
        await ann.GoOfflineAsync();
        await ann.SetAsync("Visit:1", "status", "Completed");

        await app.RestartWithRestoredTablesAsync();
        var report = await app.Server.Sync.RestoreReportAsync();

        Assert.True(report is { IsPaused: true, LostWrites: [], ForgottenScopes: ["1"], DifferingRows.Count: 2 });
        var rows = report.DifferingRows.ToDictionary(row => row.Key);
        Assert.Equal(("forgotten", null), ((string?)rows["Visit:1"].OnDevices!["notes"], (string?)rows["Visit:1"].InTables!["notes"]));
        Assert.True(rows["VisitTask:1"] is { OnDevices: null, InTables: not null });
        await app.Server.Sync.ResumeAsync();
        Assert.Empty(await ann.ReasonsAsync());   // The edited row is old, so it has kept its key.
        await ann.SeesAsync("Visit:1", "notes", null);
    }

    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task A_lost_write_is_reported_even_if_it_lost_a_conflict_in_the_map(Provider provider)
    {
        await using var app = await CareApp.StartAsync(provider);
        await app.Server.SaveAsync(db => db.AddRange(Enumerable.Range(1, 12).Select(n => new Visit { CarerId = 1, ClientId = 1, Start = CareDb.Morning.AddDays(n) })));
        await using var ann = await app.DeviceAsync(1);
        string[] visits = [.. (await ann.KeysAsync()).Where(key => key.StartsWith("Visit:", StringComparison.Ordinal))];
        await ann.GoOfflineAsync();
        foreach (string visit in visits) await ann.SetAsync(visit, "notes", "offline");
        // The office takes its notes back. So the tables accept Ann's, but in the map they conflict with the server's writes.
        foreach (string? notes in (string?[])["office", null])
        {
            await app.ImportAsync(db => db.Visits.ExecuteUpdateAsync(set => set.SetProperty(v => v.Notes, notes)));
            await app.Server.Sync.RefreshAsync(1);
        }
        app.BackUpTables();
        Assert.Empty(await ann.ReasonsAsync());

        // With a higher version in the tables, only the receipts can show the loss.
        await app.RestartWithRestoredTablesAsync(db => db.Set<HhsScope>().ExecuteUpdateAsync(set => set.SetProperty(row => row.Version, 1000)));

        Assert.Equal(visits.Select(_ => "offline"), await LostNotesAsync(app));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Two_instances_report_a_lost_write_once_and_resume_together()
    {
        using var database = new TestDatabase(Provider.Postgres);
        using var cluster = new TestCluster();
        await CareDb.SeedAsync(database);
        await using var first = await new RowsServer<CareDb>(database, hhs => CareDb.AddRows(hhs)) { Cluster = cluster }.StartAsync();
        await using var second = await new RowsServer<CareDb>(database, hhs => CareDb.AddRows(hhs)) { Cluster = cluster }.StartAsync();
        await using var ann = await first.DeviceAsync("1");
        await ann.SeesAsync("Visit:1", "id", "1");
        using var backup = new TestBackup(database);
        for (int n = 0; n < 5; n++) await CareApp.SaveNoteAsync(ann, "Visit:1", $"{n}");
        Assert.False((await second.Sync.RestoreReportAsync()).IsPaused);

        backup.Restore();

        foreach (var report in await Task.WhenAll(first.Sync.RestoreReportAsync(), second.Sync.RestoreReportAsync()))
            Assert.Equal(["0", "1", "2", "3", "4"], report.LostWrites.Select(write => write.Values["notes"].GetString()));
        await second.Sync.ResumeAsync();
        await ann.SeesAsync("Visit:1", "notes", null);
        await CareApp.SaveNoteAsync(ann, "Visit:1", "again");
    }

    private static async Task<IEnumerable<string>> LostNotesAsync(CareApp app)
    {
        var report = await app.Server.Sync.RestoreReportAsync();
        Assert.True(report is { IsPaused: true, IsComplete: true });
        return report.LostWrites.Select(write => write.Values["notes"].GetString()!);
    }

    private static Task<VisitStatus> StatusAsync(CareApp app) => app.Server.WithDbAsync(db => db.Visits.Where(v => v.Id == 1).Select(v => v.Status).SingleAsync());

    private static async Task<HealthReportEntry> HealthAsync(CareApp app) =>
        (await app.Server.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["hhs-rows"];
}
