namespace Hhs.Actors.Journal;

/// <summary>Reads the quarantine of a whole store for a health check.</summary>
internal static class QuarantineHealth
{
    /// <summary>Says how many entries are missing. Returns null if none are, or if the store does not answer: readiness reports an outage.</summary>
    internal static async Task<string?> DescribeAsync(IJournal journal, CancellationToken cancel)
    {
        try
        {
            if (journal is SqliteJournal) return QuarantineSummary.Of(journal.Quarantine);
            // A read of a database server waits for the end of an outage, and a probe must not.
            return await Task.Run(() => QuarantineSummary.Of(journal.Quarantine), cancel).WaitAsync(ServerTimeout, cancel).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is JournalException or TimeoutException or ObjectDisposedException)
        {
            return null;
        }
    }

    private static readonly TimeSpan ServerTimeout = TimeSpan.FromSeconds(1);
}
