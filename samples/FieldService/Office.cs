using Hhs.Actors.Collections;
using Hhs.Hosting;
using Microsoft.EntityFrameworkCore;

namespace FieldService;

/// <summary>Hands out jobs, writes invoices and the audit trail, and erases customers.</summary>
/// <remarks>
/// It follows the feeds of the board and the sheets. A batch's rows are saved with its cursor, so they are written exactly once.
/// A batch's writes to collections are repeated after a crash, so they set values and never add to them.
/// </remarks>
internal sealed partial class Office(
    SyncedData data, IReplicatedMaps<Job> board, IReplicatedMaps<Customer> customers, HhsUsers users, HhsStorage storage,
    IDbContextFactory<Db> databases, ILogger<Office> logger) : BackgroundService
{
    // Batches and erasures take turns. Otherwise a batch could copy a job into a sheet that has just been deleted.
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Erases a customer with all jobs, on the server and on devices. After a failure, call it again.</summary>
    public async Task EraseAsync(string customerId, string userId, CancellationToken cancel)
    {
        await data.Customers.PutAsync(customerId, new("Erased customer", "", IsErased: true), cancel);   // The rules refuse further jobs.
        // Erased changes never reach a feed, so let their invoices and audit rows be written first.
        foreach (string key in (await JobsOfAsync(customerId)).Keys) await WaitForFeedAsync(data.Sheets, "sheets", key, cancel);
        await InTurnAsync(db => EraseJobsAsync(db, customerId, userId));
        await WaitForFeedAsync(board, "board", "all", cancel);
        await board.ForgetHistoryAsync("all", cancel);
        await customers.ForgetHistoryAsync("all", cancel);
        if (await storage.ScrubAsync(cancel) is { Remaining: { } remains }) throw new InvalidOperationException(remains);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(FollowAsync(board, OnJobsAsync, stoppingToken), FollowAsync(data.Sheets, OnEntriesAsync, stoppingToken));

    private async Task OnJobsAsync(Db db, IReadOnlyList<Change<Job>> changes)
    {
        foreach (var change in changes)
        {
            bool isReassigned = change.Before?.TechnicianId != change.After?.TechnicianId;
            Audit(db, change.UserId, change.IsAdded ? "created the job" : isReassigned ? "reassigned the job" : "edited the job", change.Key);
            // Copy the present job, because the one in the change may have been erased since.
            if (change.After is { TechnicianId: not null, IsClosed: false } && await data.Board.GetAsync(change.Key) is { } job)
                await data.Sheets[change.Key].PutAsync(Assignment.Key, new Assignment(job));
        }
        await RefreshAsync(changes.SelectMany(change => new[] { change.Before, change.After }));
    }

    private async Task OnEntriesAsync(Db db, IReadOnlyList<Change<SheetEntry>> changes)
    {
        foreach (var change in changes)
        {
            string jobKey = SyncedData.JobKeyOf(change.Name);
            Audit(db, change.UserId, Describe(change), jobKey);
            if (change is { IsAdded: true, After: Completion }) await CloseAsync(db, jobKey);
        }
    }

    private async Task CloseAsync(Db db, string jobKey)
    {
        if (await data.Board.UpdateAsync(jobKey, open => open with { IsClosed = true }) is not { } job) return;
        if (await db.Invoices.AnyAsync(invoice => invoice.JobKey == jobKey)) return;   // A feed can start over, and then repeats its changes.
        long cents = CallOutCents;
        var sheet = await data.Sheets[jobKey].ToDictionaryAsync();
        foreach (var uses in sheet.Values.OfType<PartUse>().GroupBy(use => use.PartId))
        {
            int count = uses.Sum(use => use.Count);
            int usedBefore = await db.InvoiceLines.Where(line => line.PartId == uses.Key).SumAsync(line => line.Count);
            var part = await data.Parts.UpdateAsync(uses.Key, old => old with { Used = usedBefore + count });
            db.Add(new InvoiceLine(uses.Key, jobKey, count));
            cents += (long)count * part!.Cents;
        }
        db.Add(new Invoice(jobKey, job.CustomerId, cents, DateTimeOffset.UtcNow));
    }

    private async Task EraseJobsAsync(Db db, string customerId, string userId)
    {
        foreach (string key in (await JobsOfAsync(customerId)).Keys)
        {
            await data.Sheets.DeleteAsync(key);
            await data.Board.RemoveAsync(key);
        }
        Audit(db, userId, $"erased customer {customerId}", null);
    }

    private Task<IReadOnlyDictionary<string, Job>> JobsOfAsync(string customerId) => data.Board.WhereAsync(job => job.CustomerId, customerId);

    // Applies the technicians' new rights and lists of sheets at once.
    private async Task RefreshAsync(IEnumerable<Job?> jobs)
    {
        foreach (string id in jobs.Select(job => job?.TechnicianId).OfType<string>().Distinct()) await users.RefreshAsync(id);
    }

    private static void Audit(Db db, string? userId, string action, string? jobKey)
    {
        if (userId is not null) db.Add(new AuditRow(userId, action, jobKey, DateTimeOffset.UtcNow));   // The server's own writes have no user.
    }

    private static string Describe(Change<SheetEntry> change) => change switch
    {
        { IsRemoved: true } => "removed an entry",
        { IsAdded: false } => "edited an entry",
        { After: Photo } => "added a photo",
        { After: PartUse } => "took parts",
        { After: Completion } => "closed the job",
        _ => "wrote a note",
    };

    private async Task FollowAsync<T>(IReplicatedMaps<T> family, Func<Db, IReadOnlyList<Change<T>>, Task> apply, CancellationToken stop)
        where T : notnull
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await foreach (var batch in family.FeedAsync(await ReadCursorsAsync(stop), stop))
                {
                    await InTurnAsync(async db =>
                    {
                        await apply(db, batch.Changes);
                        var cursor = await db.Cursors.FindAsync([batch.Name], stop) ?? db.Add(new Cursor(batch.Name)).Entity;
                        cursor.At = batch.To;
                    });
                }
            }
            catch (Exception failure) when (!stop.IsCancellationRequested)
            {
                LogRestart(logger, failure);
            }
            await Task.Delay(TimeSpan.FromSeconds(1), stop);
        }
    }

    private async Task WaitForFeedAsync(IReplicatedFamily family, string prefix, string key, CancellationToken cancel)
    {
        await using var db = await databases.CreateDbContextAsync(cancel);
        string name = $"{prefix}/{key}";
        while (await family.CursorAsync(key, cancel) is { Length: > 0 } end && !await db.Cursors.AnyAsync(row => row.Name == name && row.At == end, cancel))
            await Task.Delay(TimeSpan.FromMilliseconds(100), cancel);
    }

    private async Task<Dictionary<string, string>> ReadCursorsAsync(CancellationToken stop)
    {
        await using var db = await databases.CreateDbContextAsync(stop);
        return await db.Cursors.ToDictionaryAsync(row => row.Name, row => row.At, stop);
    }

    private async Task InTurnAsync(Func<Db, Task> work)
    {
        await _turn.WaitAsync();
        try
        {
            await using var db = await databases.CreateDbContextAsync();
            await work(db);
            await db.SaveChangesAsync();
        }
        finally
        {
            _turn.Release();
        }
    }

    [LoggerMessage(LogLevel.Warning, "The feed starts again")]
    private static partial void LogRestart(ILogger logger, Exception failure);

    private const int CallOutCents = 89_00;
}
