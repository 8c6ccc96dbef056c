using Hhs.Replicas;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Finishes the deletions, forgettings and ends of rights that a crash has interrupted, even if nobody uses their names again.</summary>
/// <remarks>It looks at the start, and then each minute, because another instance can crash at any time.</remarks>
internal sealed partial class PendingStepsService(HostedNode host, ServedObjects served, ILogger<PendingStepsService> log) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!served.HasFamilies && served.Callback is null) return;
        using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1));
        try
        {
            do await LogFailureAsync(FinishAllAsync(stoppingToken), stoppingToken).ConfigureAwait(false);
            while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false));
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host counts a cancellation as a failure, unless the whole app is stopping.
        }
    }

    private async Task FinishAllAsync(CancellationToken stop)
    {
        var node = await host.NodeAsync(stop).ConfigureAwait(false);
        await host.Users.FinishRecoveryAsync(node).WaitAsync(stop).ConfigureAwait(false);
        var names = await node.Scheduler.CallAsync(() => new GenerationStore(node.Journal).PendingNames, stop).WaitAsync(stop).ConfigureAwait(false);
        foreach (string name in names) await LogFailureAsync(served.FindAsync(name).WaitAsync(stop), stop).ConfigureAwait(false);
    }

    // An exception must not escape, because a failed background service stops the whole app.
    private async Task LogFailureAsync(Task work, CancellationToken stop)
    {
        try
        {
            await work.ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            stop.ThrowIfCancellationRequested();
            LogFailure(log, failure);
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "Interrupted deletions and forgettings cannot be finished now, and are tried again in a minute")]
    private static partial void LogFailure(ILogger log, Exception failure);
}
