using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Hhs.EntityFrameworkCore;

/// <summary>Reports the families that are paused, or whose tables cannot be read.</summary>
internal sealed class RowsHealthCheck(IEnumerable<RowFamily> families) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        List<string> problems = [];
        foreach (var family in families)
        {
            // An exception gives the registration's failure status, too.
            using var session = family.OpenDb();
            var state = await family.Scopes.Query(session.Db, ScopeStore.FamilyRow).FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false);
            if (state?.PausedAt is not null) problems.Add($"The sync of '{family.Name}' is paused after a restore: {state.PauseReason}.");
        }
        if (problems.Count == 0) return HealthCheckResult.Healthy();
        return new(context.Registration.FailureStatus, string.Join(' ', problems.Append(RestoreLog.Instructions)));
    }
}
