
using Hhs.Actors.Journal;
using Hhs.Sqlite;

namespace Hhs.Actors;

/// <summary>Reports to a health check how many damaged entries a store has set aside (quarantined).</summary>
internal static class QuarantineHealth
{
    /// <summary>
    /// Returns a message that says how many entries are missing because of damage, or null if none are.
    /// Also returns null if the store does not respond, because the separate readiness check reports that.
    /// </summary>
    internal static async Task<string?> DescribeAsync(IJournal journal, CancellationToken cancel)
    {
        try
        {
            if (journal.Server is null) return QuarantineSummary.Of(journal.Quarantine);
            // A read blocks while the database server is unreachable, but a health probe must return quickly.
            return await Task.Run(() => QuarantineSummary.Of(journal.Quarantine), cancel).WaitAsync(ServerTimeout, cancel).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is JournalException or TimeoutException or ObjectDisposedException)
        {
            return null;
        }
    }

    private static readonly TimeSpan ServerTimeout = TimeSpan.FromSeconds(1);
}
