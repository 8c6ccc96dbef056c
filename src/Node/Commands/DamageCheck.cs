using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;

namespace Hhs.Node.Commands;

/// <summary>
/// Reports damaged (quarantined) entries. A read only warns, but a command that makes a copy fails, because the copy may replace a complete one.
/// </summary>
internal static class DamageCheck
{
    public static Option<bool> AcceptOption() => new("--accept-loss") { Description = "Make the copy even if damaged entries are missing from it" };

    /// <summary>Warns if entries of these objects are in quarantine.</summary>
    public static void Warn(Report report, IJournal journal, params IEnumerable<ContentHash> ids) => Check(report, journal, ids, isAccepted: true);

    /// <summary>Warns if entries of any object are in quarantine.</summary>
    public static void WarnForAllObjects(Report report, IJournal journal) => Check(report, DescribeAll(journal), isAccepted: true);

    /// <summary>Fails with exit code 6 if entries of these objects are in quarantine, or only warns if the user accepts the loss.</summary>
    public static void Check(Report report, IJournal journal, IEnumerable<ContentHash> ids, bool isAccepted) =>
        Check(report, Describe(journal, ids), isAccepted);

    /// <summary>Checks the temporary file of a backup or of a restored store, including damage that no read has found yet.</summary>
    public static void CheckStoreCopy(Report report, string draft, bool isAccepted, CancellationToken cancel) =>
        Check(report, DescribeStoreCopy(draft, cancel), isAccepted);

    /// <summary>Retries a copy that failed because it was the first read of a damaged entry. The caller's damage check then reports the loss.</summary>
    public static async Task<T> RetryOnNewDamageAsync<T>(IJournal journal, Func<Task<T>> copy)
    {
        while (true)
        {
            int known = journal.Quarantine.Count;
            try
            {
                return await copy();
            }
            catch (Exception failure) when (failure is HhsException or JournalException { Fault: JournalFault.DamagedRecord })
            {
                if (journal.Quarantine.Count <= known) throw;
            }
        }
    }

    private static string? DescribeAll(IJournal journal) => Describe(journal, journal.Quarantine.Select(record => record.ObjectId));

    // Returns a text that says how many entries each object is missing, or null if none are missing.
    private static string? Describe(IJournal journal, IEnumerable<ContentHash> ids)
    {
        var records = journal.Quarantine.ToLookup(record => record.ObjectId);
        string[] damaged = [.. ids.Distinct().Where(records.Contains).Select(id => $"{NameOf(journal, id)}: {QuarantineSummary.Of([.. records[id]])}")];
        return damaged.Length == 0 ? null : string.Join("; ", damaged);
    }

    private static void Check(Report report, string? missing, bool isAccepted)
    {
        if (missing is null) return;
        string message = $"{missing}. {QuarantineSummary.Advice}; 'hhs verify' lists them";
        if (!isAccepted) throw new CommandException(ExitCode.Failed, $"{message}. To make an incomplete copy, add --accept-loss");
        report.Warn(message);
    }

    private static string? DescribeStoreCopy(string draft, CancellationToken cancel)
    {
        using var copy = TryOpen(draft);
        if (copy is null) return null;
        if (DescribeAll(copy) is { } known) return known;
        try
        {
            copy.VerifyAll(new CancellingProgress(cancel));
            return null;
        }
        catch (JournalException e) when (e.Fault is JournalFault.Unwritable or JournalFault.Corrupt)
        {
            // The copy is open for reading only, so the attempt to quarantine an entry fails.
            return "some entries cannot be read because the store is damaged";
        }
    }

    // Returns null for a store of an old release. Reading it would need a migration, and its backup must stay readable for that release.
    private static SqliteJournal? TryOpen(string draft)
    {
        try
        {
            return SqliteJournal.OpenCopy(draft);
        }
        catch (JournalException e) when (e.Fault is JournalFault.Unwritable)
        {
            return null;
        }
    }

    private static string NameOf(IJournal journal, ContentHash id) =>
        new ObjectNames(journal).Of(id) is { Length: > 0 } name ? Report.Visible(name) : id.ToString();

    private sealed class CancellingProgress(CancellationToken cancel) : IProgress<long>
    {
        public void Report(long value) => cancel.ThrowIfCancellationRequested();
    }
}
