using Hhs.Login;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;

namespace Hhs.Hosting;

/// <summary>Makes each saved write count once, after lost history has merged with the entries that a restored server has saved since.</summary>
/// <remarks>
/// <para>
/// A write can count twice, because its device has replayed it. It can also stop counting, because the merged permissions ignore it.
/// The rules of the data types must stay as released devices know them, so the server writes <see cref="Corrections"/> as ordinary entries.
/// </para>
/// <para>
/// A repair computes the right values from the users' writes alone, and writes only the difference from the present values.
/// So it can run any number of times. It also mends a correction that exists twice, because another restore had lost the first one.
/// The corrections are stored in the same commit as the entries that need them.
/// </para>
/// <para>Source: docs/protocol/checks.md#a-lost-receipt.</para>
/// </remarks>
internal static class HistoryRepair
{
    /// <summary>Writes the corrections, and returns the findings for the report. Call it on the object's thread.</summary>
    public static List<RepairFinding> Run(MergedEntries merged)
    {
        var (target, log, writer) = (merged.Local.Replica.Object!, merged.Local.Replica.Log, new RepairWriter(merged));
        int count = log.Count;
        bool isWithdrawal = merged.Entries is [var only] && Withdrawals.IsWithdrawal(target.Scope.PayloadOf(only));
        bool mayConflict = log.FrontierVersion.Tips.Length > 1 || merged.AreRevocations || isWithdrawal;
        if (target is ReplicatedSpace space) new SpaceRepair(space, merged, writer).Run();
        else if (merged.Counters.Count > 0) new CollectionRepair((GuardedObject)target, merged, writer).CorrectCounters();
        else if (target is GuardedObject collection && mayConflict) new CollectionRepair(collection, merged, writer).Run();
        if (log.Count > count) writer.Findings.Add(new(RepairOutcome.Corrected, [], null));
        if (!merged.IsHistory) return writer.Findings;
        foreach (int entry in merged.Verdicts.FindRefused(merged.Entries)) writer.Report(RepairOutcome.CountsThoughRefused, entry);
        var reported = writer.Findings.SelectMany(finding => finding.Entries).ToHashSet();
        foreach (int entry in new RetiredKeyWrites(merged).FindRejected().Where(entry => !reported.Contains(log.HashOf(entry))))
            writer.Report(RepairOutcome.CountsThoughRetired, entry);
        return writer.Findings;
    }
}
