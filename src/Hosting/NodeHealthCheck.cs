using Hhs.Actors.Journal;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Hhs.Hosting;

/// <summary>Health check of the host's node: whether it is ready, as <c>hhs serve</c> tells it at <c>/health/ready</c>.</summary>
internal sealed class NodeHealthCheck(HostedNode host) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        if (await host.WhyNotReadyAsync(cancellationToken).ConfigureAwait(false) is { } why) return new(context.Registration.FailureStatus, why);
        var node = await host.NodeAsync(cancellationToken).ConfigureAwait(false);
        return await QuarantineHealth.DescribeAsync(node.Journal, cancellationToken).ConfigureAwait(false) is { } missing
            ? HealthCheckResult.Degraded(missing)
            : HealthCheckResult.Healthy();
    }
}
