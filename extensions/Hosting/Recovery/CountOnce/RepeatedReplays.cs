using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Starts a repair if a returned generation has both a device's and the server's replay of one write.</summary>
/// <remarks>
/// The server replays the writes that the generation's copy lacks. A device's replay can arrive before or after that.
/// This class sees the entries that pass no <see cref="WriteGate"/>: the server's imports, and all entries of a collection without a check.
/// </remarks>
internal sealed class RepeatedReplays(LocalObject local, SecretKey server, Action<MergedEntries> repair)
{
    private DagVersion? _merged;   // The version after the last repair of a repeated write.

    /// <summary>Repairs the admitted ones among the entries, before they are stored. Returns true if one of them repeats a write of the log.</summary>
    public bool Repair(IReadOnlyList<Entry> offered)
    {
        if (_merged is null && !offered.Any(WriteIds.IsReplay)) return false;
        if (local.Replica.Object is not GuardedObject target) return false;
        bool isRepeated = IndicesOf(offered.Where(WriteIds.IsReplay)).Any(entry => HasOtherReplay(target, entry));
        // A device's later write, such as a removal, follows only its own replay, and would conflict with the server's.
        int[] entries = [.. IndicesOf(offered).Where(entry => isRepeated || IsConcurrentWithMerge(entry))];
        if (entries.Length > 0) repair(new(local, server, Verdicts, entries, IsHistory: false));
        if (isRepeated && target is ReplicatedRecord) _merged = Log.FrontierVersion;
        return isRepeated;
    }

    private DagLog Log => local.Replica.Log;

    private EarlierVerdicts Verdicts => field ??= new(local);

    private IEnumerable<int> IndicesOf(IEnumerable<Entry> entries) =>
        entries.Select(entry => Log.TryIndex(entry.Hash, out int index) ? index : 0).Where(index => index > 0).Order();

    // A descendant with the same id is another part of a large write.
    private bool HasOtherReplay(GuardedObject target, int entry) => Verdicts.Accepted.EntriesOfWrite(entry)
        .Where(other => other != entry && !Log.Precedes(entry, other))
        .Any(other => WriteIds.IsServerReplay(target, entry) || WriteIds.IsServerReplay(target, other));

    private bool IsConcurrentWithMerge(int entry) => _merged is { } merged && !Log.Includes(Log.VersionOf(entry), merged);
}
