using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

/// <summary>Adds the findings of a <see cref="HistoryRepair"/> to the report of the recovery.</summary>
internal static class RepairReporter
{
    public static void RepairAndReport(IServiceProvider services, Func<string> findCollection, MergedEntries merged)
    {
        var findings = HistoryRepair.Run(merged with { IsReturnedGeneration = IsReturnedGeneration });
        if (findings.Count == 0 || services.GetRequiredService<HostedNode>().Running is not { } node) return;
        Report(services.GetRequiredService<HhsUsers>().RecoveryOn(node), findCollection(), findings);

        bool IsReturnedGeneration() => ReturnedPermissions.IsPending(merged.Local.Journal, findCollection());
    }

    public static void Report(ServerRecovery recovery, string collection, IEnumerable<RepairFinding> findings)
    {
        foreach (var finding in findings)
        {
            var (kind, description) = Describe(finding.Outcome, entries: string.Join(" and ", finding.Entries));
            // Contents that are too long for the report can still be read from the log, by the entry's hash.
            if (!recovery.Report(kind, collection, description, finding.Contents)) recovery.Report(kind, collection, description);
        }
    }

    private static (RecoveryFindingKind, string) Describe(RepairOutcome outcome, string entries) => outcome switch
    {
        RepairOutcome.Corrected => (RecoveryFindingKind.WritesReturned, "The server has written corrections, so that the writes which came back count once."),
        RepairOutcome.CountsTwice => (RecoveryFindingKind.CountedTwice,
            $"A write was saved more than once, as {entries}. Counters, maps and lists are corrected, but a log keeps each copy of its item."),
        RepairOutcome.NotCorrected => (RecoveryFindingKind.CountedTwice,
            $"The write {entries} may count twice, because the server could not write its correction."),
        RepairOutcome.NotApplied => (RecoveryFindingKind.WriteNotApplied,
            $"The saved write {entries} came back, but conflicts with newer data, and does not count."),
        RepairOutcome.Voided => (RecoveryFindingKind.WriteNotApplied,
            $"The write {entries} was saved, but no longer counts, because a lost revocation of its key came back."),
        RepairOutcome.CountsThoughRetired => (RecoveryFindingKind.Other,
            $"The saved write {entries} came back and counts, but the restored server had retired its key and refused it. "
            + "If its author had lost the right to write, her device lists it as rejected, and she may repeat it."),
        _ => (RecoveryFindingKind.Other,
            $"The saved write {entries} came back and counts, but the restored server had refused it. Its author sees it as rejected, and may repeat it. "
            + "If its author has since changed or removed the item, that later change wins."),
    };
}
