using Hhs.Actors.Journal;
using Hhs.Model.Hashing;

namespace Hhs.Node.Commands;

/// <summary>Reports quarantined entries: a read warns, and a command that makes a copy fails, because a copy may replace a complete one.</summary>
internal static class Damage
{
    public static Option<bool> AcceptOption() => new("--accept-loss") { Description = "Make the copy even if damaged entries are missing from it" };

    /// <summary>Warns if entries of an object are in quarantine.</summary>
    public static void Warn(Report report, IJournal journal, ContentHash id) => Check(report, Of(journal, [id]), isAccepted: true);

    /// <summary>How much is missing of each of the objects; null if nothing is.</summary>
    public static string? Of(IJournal journal, IEnumerable<ContentHash> ids)
    {
        var records = journal.Quarantine.ToLookup(record => record.ObjectId);
        string[] damaged = [.. ids.Distinct().Where(records.Contains).Select(id => $"{NameOf(journal, id)}: {QuarantineSummary.Of([.. records[id]])}")];
        return damaged.Length == 0 ? null : string.Join("; ", damaged);
    }

    /// <summary>Fails with exit code 6 if something is missing, or only warns if the user accepts the loss.</summary>
    public static void Check(Report report, string? missing, bool isAccepted)
    {
        if (missing is null) return;
        string message = $"{missing}. {QuarantineSummary.Advice}; 'hhs verify' lists them";
        if (!isAccepted) throw new CommandException(ExitCode.Failed, $"{message}. To make an incomplete copy, add --accept-loss");
        report.Warn(message);
    }

    /// <summary>Checks the draft of a backup, also for damage that no read has found yet.</summary>
    public static string? OfBackup(string draft, CancellationToken cancel)
    {
        using var copy = TryOpen(draft);
        if (copy is null) return null;
        if (Of(copy, copy.Quarantine.Select(record => record.ObjectId)) is { } known) return known;
        try
        {
            copy.VerifyAll(new Cancellation(cancel));
            return null;
        }
        catch (JournalException e) when (e.Fault is JournalFault.Unwritable or JournalFault.Corrupt)
        {
            // The copy is open for reading only, so the attempt to quarantine an entry fails.
            return "some entries cannot be read because the store is damaged";
        }
    }

    // A store of an old release can only be read after a migration, and its backup must stay readable for that release.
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

    private sealed class Cancellation(CancellationToken cancel) : IProgress<long>
    {
        public void Report(long value) => cancel.ThrowIfCancellationRequested();
    }
}
