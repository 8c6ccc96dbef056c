using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Hhs.Hosting;

/// <summary>The health check of the host's node. It reports readiness as <c>hhs serve</c> does at <c>/health/ready</c>.</summary>
internal sealed class NodeHealthCheck(HostedNode host) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        if (await host.WhyNotReadyAsync(cancellationToken).ConfigureAwait(false) is { } why) return new(context.Registration.FailureStatus, why);
        if (host.WhyDegraded() is { } outOfReach) return HealthCheckResult.Degraded(outOfReach);
        var node = await host.NodeAsync(cancellationToken).ConfigureAwait(false);
        if (await HasWaitingErasuresAsync(node, cancellationToken).ConfigureAwait(false))
            return HealthCheckResult.Degraded("collections are withheld until you confirm or discard their erasure with HhsStorage.ResolveErasuresAsync");
        if (host.Users.IsRecovering) return HealthCheckResult.Degraded("the server is recovering from a restore, and waits for its devices");
        string? trouble = await QuarantineHealth.DescribeAsync(node.Journal, cancellationToken).ConfigureAwait(false)
            ?? await RelayHealth.DescribeAsync(node, cancellationToken).ConfigureAwait(false);
        return trouble is null ? HealthCheckResult.Healthy() : HealthCheckResult.Degraded(trouble);
    }

    private async Task<bool> HasWaitingErasuresAsync(HhsNode node, CancellationToken cancel)
    {
        if (host.Users.Recovery is not { Policy.MayHaveRecords: true } recovery) return false;
        try
        {
            return await node.Scheduler.CallAsync(() => recovery.Erasures.ReadAll().Count > 0, cancel).WaitAsync(StoreTimeout, cancel).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is JournalException or TimeoutException or ObjectDisposedException)
        {
            return false;   // A probe must return quickly, and the node's readiness reports an unavailable store.
        }
    }

    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(2);
}
