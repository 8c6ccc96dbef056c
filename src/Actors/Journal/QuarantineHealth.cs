namespace Hhs.Actors.Journal;

/// <summary>Reads the quarantine of a whole store for a health check.</summary>
internal static class QuarantineHealth
{
    /// <summary>
    /// Describes how many entries are missing. Returns null if none are, or if the store does not respond, which the readiness check reports.
    /// </summary>
    internal static async Task<string?> DescribeAsync(IJournal journal, CancellationToken cancel)
    {
        try
        {
            if (journal is SqliteJournal) return QuarantineSummary.Of(journal.Quarantine);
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
