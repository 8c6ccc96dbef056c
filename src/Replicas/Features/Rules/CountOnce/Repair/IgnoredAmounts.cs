using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Replay;

/// <summary>Takes the amounts of ignored additions out of a map's or list's counters.</summary>
/// <remarks>
/// After a restore, the permissions can begin to ignore an addition that a teammate has seen. The teammate's next total still has its amount,
/// so the replay of that addition would make it count twice. That total and the replay can arrive in either order.
/// </remarks>
/// <param name="local">The object.</param>
/// <param name="server">The server's key.</param>
/// <param name="wasRestored">Returns true if the server has ever been restored.</param>
internal sealed class IgnoredAmounts(LocalObject local, SecretKey server, Func<bool> wasRestored)
{
    private ReplicatedRecord Record => (ReplicatedRecord)local.Replica.Object!;

    private DagLog Log => local.Replica.Log;

    private EarlierVerdicts Verdicts => field ??= new(local);

    /// <summary>Corrects the counters to which the admitted ones among the entries add. Call it before they are stored.</summary>
    public void Correct(IEnumerable<Entry> offered)
    {
        if (local.Replica.Object is not ReplicatedRecord || !wasRestored() || !Record.IsAdministeredBy(server.KeyId)) return;
        if (Record.Counts(Log.FrontierVersion) is not { } counts) return;
        int[] entries = [.. offered.Select(entry => Log.TryIndex(entry.Hash, out int index) ? index : 0).Where(entry => entry > 0 && counts(entry))];
        string[] counters = [.. entries.SelectMany(entry => FindDoubtful(entry, counts)).Distinct().Where(counter => HasIgnoredAmount(counter, counts))];
        if (counters.Length == 0) return;
        var merged = new MergedEntries(local, server, Verdicts, entries, IsHistory: false);
        var saved = new SavedValues(Record, merged.Replays, entry => counts(entry) || merged.IsAppliedAgain(entry));
        new ItemRepair(Record, saved, new(merged)).TryCorrect(counters);
    }

    // A correction reads the counter's whole history. Ordinary additions need none, unless they are concurrent with a replay or a wrong total.
    private IEnumerable<string> FindDoubtful(int entry, Func<int, bool> counts) =>
        from counter in Record.FieldsOf([entry])
        where Record.HasAmounts(counter)
        let writes = Log.EntriesBetween(Before(entry), Log.FrontierVersion, FilterOf(counter))
        where writes.Where(counts).Any(write => IsReplayOrCorrection(write) || HasSeenIgnored(write, counter, counts))
        select counter;

    private bool IsReplayOrCorrection(int write) => WriteIds.InReplay(Record.Scope.PayloadOf(write)) is not null || Corrections.IsCorrection(Record, write);

    private bool HasIgnoredAmount(string counter, Func<int, bool> counts)
    {
        int[] writes = [.. Log.EntriesWith(Record.FieldTag(counter))];
        return !writes.All(counts) && writes.Where(counts).Any(write => HasSeenIgnored(write, counter, counts));
    }

    // Returns true if the previous write of the counter is ignored now, but counted for this write's author.
    private bool HasSeenIgnored(int write, string counter, Func<int, bool> counts) => Log.Cover(Before(write), FilterOf(counter))
        .Any(previous => !counts(previous) && Record.Counts(Log.VersionOf(write))?.Invoke(previous) != false);

    private TagFilter FilterOf(string field) => TagFilter.Of(Record.FieldTag(field));

    private DagVersion Before(int entry) => Log.VersionOf(Log.PrevOf(entry));
}
