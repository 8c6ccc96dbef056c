using System.Text.Json;

namespace Hhs.EntityFrameworkCore.Tests.Restore;

public sealed class ReportSizeTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_report_has_the_newest_findings_that_fit_and_counts_the_others()
    {
        await using var app = await CareApp.StartAsync(Provider.Sqlite);
        await AddFindingsAsync(app, first: 1, last: 10_002, length: 0);
        var report = await app.Server.Sync.RestoreReportAsync();
        Assert.Equal((2, "Visit:3", "Visit:10002"), (report.OmittedCount, report.LostWrites[0].Key, report.LostWrites[^1].Key));

        await AddFindingsAsync(app, first: 10_003, last: 10_018, length: 1_000_000);
        report = await app.Server.Sync.RestoreReportAsync();
        Assert.Equal((10_003, 15), (report.OmittedCount, report.LostWrites.Count));

        // The limit falls within the older transaction, so all its rows are left out.
        await AddFindingsAsync(app, first: 10_019, last: 10_028, length: 1_000_000, transaction: "older");
        await AddFindingsAsync(app, first: 10_029, last: 10_038, length: 1_000_000, transaction: "newer");
        report = await app.Server.Sync.RestoreReportAsync();
        Assert.Equal(Enumerable.Repeat("newer", 10), report.LostWrites.Select(write => write.TransactionId));
    }

    private static Task AddFindingsAsync(CareApp app, int first, int last, int length, string? transaction = null)
    {
        string values = $$"""{"kind":"Edit","transactionId":{{JsonSerializer.Serialize(transaction)}},"values":{"notes":"{{new string('x', length)}}" } }""";
        return app.ImportAsync(db => db.Database.ExecuteSqlAsync($"""
            with recursive numbers(n) as (select {first} union all select n + 1 from numbers where n < {last})
            insert into HhsWrite (Id, FamilyId, Family, Scope, ItemKey, Time, Outcome, "Values")
            select printf('%08d-0000-0000-0000-000000000000', n), {app.Server.Family.Id}, 'carers', '1', 'Visit:' || n, datetime(n, 'unixepoch'), 2, {values}
            from numbers
            """));
    }
}
