using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>On a restored server, starts a repair if a revocation and a saved write meet that did not know of each other.</summary>
/// <remarks>
/// A lost revocation can come back, and void writes that the restored server has saved. Their device may have signed out, so the report must name them.
/// And a counter can keep the amount of a voided write: see <see cref="IgnoredAmounts"/>.
/// This class sees all entries from devices, except the history that a <see cref="WriteGate"/> repairs itself.
/// It also sees the server's own ref-advances, which apply a revoke that has come back without its ref-advance.
/// </remarks>
/// <param name="local">The object.</param>
/// <param name="server">The server's key.</param>
/// <param name="wasRestored">Returns true if the server has ever been restored.</param>
/// <param name="repair">Writes the corrections, and reports the findings.</param>
internal sealed class LostRevocations(LocalObject local, SecretKey server, Func<bool> wasRestored, Action<MergedEntries> repair)
{
    private IgnoredAmounts? _amounts;

    private DagLog Log => local.Replica.Log;

    private EarlierVerdicts Verdicts => field ??= new(local);

    /// <summary>Looks at the entries from a log index on. Call it before they are stored.</summary>
    public void Repair(int firstNew)
    {
        if (firstNew == Log.Count || local.Replica.Object is not GuardedObject { Authority: { } authority } target) return;
        // Peers revoke each other's rights concurrently without any restore.
        if (!wasRestored() || !authority.IsAdministeredOnlyBy(server.KeyId)) return;
        int[] entries = [.. Enumerable.Range(firstNew, Log.Count - firstNew)];
        int[] revocations = [.. authority.RevisingAdvances(DagVersion.Empty, Log.FrontierVersion).Where(IsNewRevocation)];
        if (revocations.Length > 0) repair(new(local, server, Verdicts, revocations, IsHistory: false) { AreRevocations = true });
        if (target is ReplicatedRecord record) CorrectCounters(_amounts ??= new(record), entries);

        // An advance that directly follows the create entry is a deferred grant, which each device sends with its first write.
        bool IsNewRevocation(int advance) => advance >= firstNew && Log.PrevOf(advance) is not [0];
    }

    private void CorrectCounters(IgnoredAmounts amounts, int[] entries)
    {
        if (amounts.FindDoubtful(entries) is not [_, ..] counters) return;
        int count = Log.Count;
        repair(new(local, server, Verdicts, entries, IsHistory: false) { Counters = counters });
        if (Log.Count > count) amounts.OnCorrected(counters);
    }
}
