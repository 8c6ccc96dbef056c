using Hhs.Actors.Collections;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Hhs.InvoiceApp;

/// <summary>The worker of docs/server/feed.md. It writes an audit row for each change, and an invoice for each closed job.</summary>
internal sealed partial class InvoiceWorker(IReplicatedMaps<Job> jobs, IDbContextFactory<Books> books, ILogger<InvoiceWorker> logger) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var restarts = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (await restarts.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await FollowAsync(stoppingToken);
            }
            catch (Exception failure) when (!stoppingToken.IsCancellationRequested)
            {
                LogRestart(logger, failure.Message);   // another instance was faster, or the database is down
            }
        }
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
            if (batch.IsReset) db.RemoveRange(db.Audit.Where(row => row.Name == batch.Name));
            foreach (var change in batch.Changes)
            {
                db.Add(new AuditRow(change.Name, change.Key, change.UserId, change.Time));
                if (change.After is { Closed: true } job && await db.Invoices.FindAsync([change.Name, change.Key], stop) is null)
                    db.Add(new Invoice(change.Name, change.Key, job.Price));
            }
            cursor.At = batch.To;
            await db.SaveChangesAsync(stop);       // the rows and the cursor, in one transaction
        }
    }

    [LoggerMessage(LogLevel.Warning, "The feed starts again: {Reason}")]
    private static partial void LogRestart(ILogger logger, string reason);
}
