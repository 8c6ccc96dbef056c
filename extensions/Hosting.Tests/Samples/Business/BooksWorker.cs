using System.Text.Json;
using Hhs.Actors.Collections;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.Samples.Business;

/// <summary>Follows the feed of the jobs, and writes the invoices and the audit trail of docs/server/erasing.md#erase-a-customer.</summary>
internal sealed partial class BooksWorker(IReplicatedMaps<Job> jobs, IDbContextFactory<Books> books, ILogger<BooksWorker> logger) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var restarts = new PeriodicTimer(TimeSpan.FromSeconds(1));
        do
        {
            try
            {
                await FollowAsync(stoppingToken);
            }
            catch (Exception failure) when (!stoppingToken.IsCancellationRequested)
            {
                LogRestart(logger, failure);   // another instance was faster, or the database is down
            }
        }
        while (await restarts.WaitForNextTickAsync(stoppingToken));
    }

    private async Task FollowAsync(CancellationToken stop)
    {
        await using var db = await books.CreateDbContextAsync(stop);
        var cursors = await db.Cursors.ToDictionaryAsync(row => row.Name, row => row.At, stop);
        await foreach (var batch in jobs.FeedAsync(cursors, stop))
        {
            db.ChangeTracker.Clear();
            var cursor = await db.Cursors.FindAsync([batch.Name], stop) ?? db.Add(new Cursor(batch.Name)).Entity;
            if (cursor.At != batch.From) return;   // another instance is ahead: start again
            await AddInvoicesAsync(db, batch);
            AddAuditRows(db, batch);
            cursor.At = batch.To;
            await db.SaveChangesAsync(stop);       // the rows and the cursor, in one transaction
        }
    }

    private static async Task AddInvoicesAsync(Books db, FeedBatch<Job> batch)
    {
        foreach (var change in batch.Changes)
        {
            if (change.After is { IsClosed: true } job && await db.Invoices.FindAsync(change.Name, change.Key) is null)
                db.Add(new Invoice(change.Name, change.Key, job.Price));
        }
    }

    private static void AddAuditRows(Books db, FeedBatch<Job> batch)
    {
        if (batch.IsReset) db.Add(new AuditRow(batch.Name, Key: "", UserId: null, DateTime.UtcNow, "The history starts again."));
        foreach (var change in batch.Changes)
        {
            string details = JsonSerializer.Serialize(new { change.Before, change.After, DeviceTime = change.Time });
            db.Add(new AuditRow(change.Name, change.Key, change.UserId, DateTime.UtcNow, details));
        }
    }

    [LoggerMessage(LogLevel.Warning, "The feed starts again")]
    private static partial void LogRestart(ILogger logger, Exception failure);
}
