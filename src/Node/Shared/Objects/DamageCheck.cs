using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Node;

/// <summary>
/// Reports entries that are missing because they were found damaged and quarantined. A command that only reads prints a warning.
/// A command that makes a copy, such as a backup, fails instead, because the incomplete copy might replace a complete one.
/// </summary>
internal static class DamageCheck
{
    public static Option<bool> AcceptOption() => new("--accept-loss") { Description = "Make the copy even if damaged entries are missing from it" };

    /// <summary>Warns if any of the given objects has damaged (quarantined) entries.</summary>
    public static void Warn(Report report, IJournal journal, params IEnumerable<ContentHash> ids) => Check(report, journal, ids, isAccepted: true);

    /// <summary>Warns if any object in the store has damaged (quarantined) entries.</summary>
    public static void WarnForAllObjects(Report report, IJournal journal) => Check(report, DescribeAll(journal), isAccepted: true);

    /// <summary>
    /// Checks the given objects for damaged (quarantined) entries.
    /// If there are any, it fails with exit code 6, or only warns if <paramref name="isAccepted"/> is true.
    /// </summary>
    public static void Check(Report report, IJournal journal, IEnumerable<ContentHash> ids, bool isAccepted) =>
        Check(report, Describe(journal, ids), isAccepted);

    /// <summary>
    /// Checks a temporary copy of the store, made by a backup or a restore, for damaged entries.
    /// It reads every entry, so it also finds damage that was unknown so far. Damage throws, or only warns if <paramref name="isAccepted"/> is true.
    /// </summary>
    public static void CheckStoreCopy(Report report, string draft, bool isAccepted, CancellationToken cancel) =>
        Check(report, DescribeStoreCopy(draft, cancel), isAccepted);

    /// <summary>
    /// Runs <paramref name="copy"/>, and retries it if it failed on a newly found damaged entry.
    /// That entry is then in quarantine, so the retry skips it. The caller must check for missing entries and report them.
    /// </summary>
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
        var quarantine = journal.Quarantine;
        var groupOfLog = quarantine.Any(record => GroupLogs.IsLog(record.ObjectId)) ? GroupLogs.GroupsByLog(journal) : [];
        var records = quarantine.ToLookup(record => OwnerOf(record.ObjectId));
        var damaged = ids.Select(OwnerOf).Distinct().Where(records.Contains).ToList();
        return damaged.Count == 0 ? null : string.Join("; ", damaged.Select(id => $"{NameOf(journal, id)}: {QuarantineSummary.Of([.. records[id]])}"));

        // Users know a group's logs only by the group.
        ContentHash OwnerOf(ContentHash id) => groupOfLog.GetValueOrDefault(id, id);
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
            // VerifyAll throws here when it finds a damaged entry: it tries to quarantine the entry, but the file is open read-only.
            return "some entries cannot be read because the store is damaged";
        }
    }

    // Opens the copy of a store read-only. Returns null if the store has the format of an older release.
    // Opening it would need a migration, after which the older release could no longer read the backup.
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
