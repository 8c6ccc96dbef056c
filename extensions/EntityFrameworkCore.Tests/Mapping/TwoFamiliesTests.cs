using Hhs.EntityFrameworkCore.Tests.Restore;
using Hhs.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Mapping;

/// <summary>The <see cref="RowSync"/> without a key covers all families.</summary>
[Trait("Category", "Long")]
public sealed class TwoFamiliesTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_refresh_reaches_each_family_that_can_have_the_scope()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await CareDb.SeedAsync(database);
        await using var server = await new RowsServer<CareDb>(database, AddRows).StartAsync();
        await using RowsDevice ann = await server.DeviceAsync("1", "carers/1"), client = await server.DeviceAsync("1", "clients/1");
        await using var office = database.Open<CareDb>();

        Func<Task>[] refreshes = [() => server.Sync.RefreshAsync(), () => server.Sync.RefreshAsync(1)];
        foreach (var (index, refresh) in refreshes.Index())
        {
            await office.Visits.ExecuteUpdateAsync(set => set.SetProperty(visit => visit.Notes, $"import {index}"));
            await refresh();
            foreach (string family in (string[])["carers", "clients"]) Assert.Equal($"import {index}", await NotesAsync(server, family));
        }

        await server.Sync.RefreshAsync(1000);
        var error = await Assert.ThrowsAsync<ArgumentException>(() => server.Sync.RefreshAsync("one"));
        Assert.Contains("'one' is not a scope of 'carers' or 'clients'", error.Message);
        await Assert.ThrowsAsync<ArgumentException>(() => server.Services.GetRequiredKeyedService<RowSync>("clients").RefreshAsync(1000));
        Assert.Same(server.Sync, Assert.Single(server.Services.GetServices<RowSync>()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_report_has_the_lost_writes_of_each_family_and_one_call_resumes_them_all()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await CareDb.SeedAsync(database);
        await using var server = await new RowsServer<CareDb>(database, AddRows).StartAsync();
        await using RowsDevice ann = await server.DeviceAsync("1", "carers/1"), client = await server.DeviceAsync("2", "clients/2");
        using var backup = new TestBackup(database);
        await CareApp.SaveNoteAsync(ann, "Visit:1", "lost");
        await CareApp.SaveNoteAsync(client, "Visit:2", "lost too");
        await server.StopAsync();
        backup.Restore();
        await server.StartAsync();

        var report = await server.Sync.RestoreReportAsync();
        Assert.True(report is { IsPaused: true, IsComplete: true });
        Assert.Equal([("carers", "1"), ("clients", "2")], report.LostWrites.Select(write => (write.Family, write.Scope)));
        Assert.Matches("carers/1.*clients/2", report.Cause);

        var carers = server.Services.GetRequiredKeyedService<RowSync>("carers");
        Assert.True(await carers.RestoreReportAsync() is { IsPaused: true, LostWrites: [{ Family: "carers" }] });
        await server.Sync.ResumeAsync();
        Assert.True(await server.Sync.RestoreReportAsync() is { IsPaused: false, Cause: null, LostWrites.Count: 2 });
    }

    private static void AddRows(HhsBuilder hhs)
    {
        CareDb.AddRows(hhs);
        hhs.AddRows<CareDb, byte>("clients", rows =>
        {
            rows.CompareEvery = TimeSpan.FromHours(1);
            rows.Table(db => db.Visits.Select(v => Row.For((byte)v.ClientId, v)), v => v.Notes).CanEdit(v => v.Notes);
        });
    }

    private static async Task<string?> NotesAsync(RowsServer<CareDb> server, string family) =>
        (string?)(await server.Services.GetRequiredKeyedService<RowFamily>(family).Maps["1"].GetAsync("Visit:1"))!["notes"];
}
