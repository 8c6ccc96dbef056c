using Hhs.Login;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>The <see cref="HistoryRepair"/> of a space.</summary>
internal sealed class SpaceRepair(ReplicatedSpace space, MergedEntries merged, RepairWriter writer)
{
    private readonly DagLog _log = space.Scope.Log;

    public void Run()
    {
        int count = _log.Count;
        foreach (var (entry, reason) in FindRolledBack())
        {
            // A retry runs with the server's rights. The rules of a space let it succeed only once.
            var retry = SpacePayloads.Resolve(_log.HashOf(entry), isRetried: true);
            bool isRetried = reason is SettledReason.NotAllowed && writer.TryWrite(retry, Corrections.Nonce);
            if (!isRetried) writer.Report(RepairOutcome.NotApplied, entry);
        }
        var (repeated, refused) = (FindRepeated(), new RefusedTransactions(space, merged.Verdicts.Refused));
        if (repeated.Count + refused.Entries.Length > 0)
            new RepeatedTransactions(space, repeated, writer) { Refused = refused }.TakeBack(reportFrom: merged.Entries[0]);
        if (_log.Count > count) ServerSeals.SealHeads(merged.Local, merged.Server);
    }

    // Returns the transactions that counted in the lost history, and that count neither now nor in another entry.
    private IEnumerable<(int Entry, SettledReason? Reason)> FindRolledBack()
    {
        var now = space.Settle(_log.FrontierVersion);
        if (now.OpenCount == 0) yield break;
        var lost = _log.MinimalVersionOf(merged.Entries);
        var rolledBackBefore = space.Settle(lost).State.Open;
        foreach (int entry in now.State.Open.Keys.Where(entry => _log.Includes(lost, entry) && !rolledBackBefore.ContainsKey(entry)).Order())
        {
            var original = SpacePayloads.OriginalOf(space.Scope.PayloadOf(entry)) ?? _log.HashOf(entry);
            if (now.IsFinal(entry) && space.LiveEntryOf(original) is null) yield return (entry, now.Find(entry)!.Verdict.Reason);
        }
    }

    // Returns the entries of each transaction that has several: the original first, and then the replays by hash.
    private List<int[]> FindRepeated()
    {
        var replays = _log.EntriesBetween(DagVersion.Empty, _log.FrontierVersion, TagFilter.OfKeys(ReplicatedSpace.ReplacesKey))
            .OrderBy(_log.HashOf)
            .GroupBy(entry => _log.TagsOf(entry).First(tag => tag.Key == ReplicatedSpace.ReplacesKey).ValueAsHash!.Value);
        return [.. replays.Select(each => _log.TryIndex(each.Key, out int original) ? [original, .. each] : each.ToArray()).Where(all => all.Length > 1)];
    }
}
