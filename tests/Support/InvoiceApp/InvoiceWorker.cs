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
            var cursor = await db.Cursors.FindAsync([RowId.Of(batch.Name)], stop) ?? db.Add(new Cursor(batch.Name)).Entity;
            if (cursor.At != batch.From) return;   // another instance is ahead: start again
            if (batch.IsReset) db.Add(new AuditRow(batch.Name, Job: null, UserId: null, DeviceTime: null));
            foreach (var change in batch.Changes)
            {
                var id = RowId.Of(change.Name, change.Key);
                string key = change.Key.Replace('\0', '?');   // PostgreSQL cannot store this character
                db.Add(new AuditRow(change.Name, key, change.UserId, change.Time));
                if (change.After is { Closed: true } job && await db.Invoices.FindAsync([id], stop) is null)
                    db.Add(new Invoice(id, change.Name, key, job.Price));
            }
            cursor.At = batch.To;
            await db.SaveChangesAsync(stop);       // the rows and the cursor, in one transaction
        }
    }

    [LoggerMessage(LogLevel.Warning, "The feed starts again: {Reason}")]
    private static partial void LogRestart(ILogger logger, string reason);
}
