using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>Regularly forgets the histories that are due, prunes old receipts and marks, and keeps the files of rows. It runs on every instance.</summary>
/// <remarks>That would erase the evidence of a restore. So while the family is paused, the service only repeats the operator's instructions.</remarks>
internal sealed partial class MaintenanceService(RowFamily family, FeedFollower follower) : BackgroundService
{
    private readonly HistorySchedule _histories = new(family, follower);
    private DateTime _nextReminder;
    private DateTime _nextScan;

    /// <summary>Does the work that is due now.</summary>
    public async Task RunOnceAsync(CancellationToken cancel)
    {
        using var session = family.OpenDb();
        var state = await family.Scopes.Query(session.Db, ScopeStore.FamilyRow).FirstOrDefaultAsync(cancel).ConfigureAwait(false);
        if (state?.PausedAt is not null)
        {
            Remind(state);
            return;
        }
        bool hasExpired = await family.Retention.AdvanceAsync(cancel).ConfigureAwait(false);
        if (hasExpired) await ReceiptPruning.RunAsync(family, session.Db, cancel).ConfigureAwait(false);
        await _histories.ForgetDueAsync(session.Db, cancel).ConfigureAwait(false);
        if (family.UtcNow < _nextScan) return;
        if (hasExpired) await new GoneRows(family, session.Db, cancel).PruneAsync().ConfigureAwait(false);
        await family.Files.KeepAsync(cancel).ConfigureAwait(false);
        _nextScan = family.UtcNow + ScanInterval;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        long ticks = Math.Min(family.Definition.CompareEvery.Ticks, family.Definition.ForgetHistoryEvery.Ticks / 10);
        using var timer = new PeriodicTimer(TimeSpan.FromTicks(Math.Clamp(ticks, IntervalMin.Ticks, IntervalMax.Ticks)), family.Clock);
        while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false))
        {
            try
            {
                await RunOnceAsync(stoppingToken).ConfigureAwait(false);
            }
            catch (Exception error)
            {
                if (stoppingToken.IsCancellationRequested) return;
                LogFailed(family.Log, family.Name, error);
            }
        }
    }

    // The first message can be in the log of another instance, or from before a restart.
    private void Remind(HhsScope state)
    {
        if (family.UtcNow < _nextReminder) return;
        _nextReminder = family.UtcNow + ReminderInterval;
        RestoreLog.Paused(family.Log, family.Name, state.PauseReason);
    }

    [LoggerMessage(150, LogLevel.Warning, "The maintenance of '{Family}' has failed, and will be tried again.")]
    private static partial void LogFailed(ILogger log, string family, Exception error);

    private static readonly TimeSpan IntervalMin = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan IntervalMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan ScanInterval = TimeSpan.FromHours(12);
}
