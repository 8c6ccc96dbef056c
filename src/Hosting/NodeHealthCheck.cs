using Hhs.Actors.Journal;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Hhs.Hosting;

/// <summary>The health check of the host's node. It reports readiness as <c>hhs serve</c> does at <c>/health/ready</c>.</summary>
internal sealed class NodeHealthCheck(HostedNode host) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        if (await host.WhyNotReadyAsync(cancellationToken).ConfigureAwait(false) is { } why) return new(context.Registration.FailureStatus, why);
        var node = await host.NodeAsync(cancellationToken).ConfigureAwait(false);
        if (host.Users.IsRecovering) return HealthCheckResult.Degraded("the server is recovering from a restore, and waits for its devices");
        return await QuarantineHealth.DescribeAsync(node.Journal, cancellationToken).ConfigureAwait(false) is { } missing
            ? HealthCheckResult.Degraded(missing)
            : HealthCheckResult.Healthy();
    }
}
