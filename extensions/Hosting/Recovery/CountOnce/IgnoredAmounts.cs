using Hhs.Model.Types.Record;

namespace Hhs.Hosting;

/// <summary>Finds the counters of a map or list whose totals may include an addition that the permissions now ignore.</summary>
/// <remarks>
/// After a restore, the permissions can begin to ignore an addition that a teammate has seen. The teammate's next total still has its amount,
/// so the replay of that addition would make it count twice. That total and the replay can arrive in either order.
/// Each write is examined once, until the permissions change.
/// </remarks>
internal sealed class IgnoredAmounts(ReplicatedRecord record)
{
    private readonly Dictionary<string, Counter> _counters = new(StringComparer.Ordinal);
    private int _revisions;

    private DagLog Log => record.Scope.Log;

    /// <summary>Returns the counters that need a correction after these entries. The list can include counters that are right.</summary>
    public string[] FindDoubtful(IEnumerable<int> entries)
    {
        int revisions = record.Authority!.RevisingAdvances(DagVersion.Empty, Log.FrontierVersion).Count;
        if (revisions == 0 || record.Counts(Log.FrontierVersion) is not { } counts) return [];
        if (revisions != _revisions) _counters.Clear();
        _revisions = revisions;
        var doubtful =
            from entry in entries
            where counts(entry)
            from field in record.FieldsOf([entry])
            where record.HasAmounts(field) && Examine(field, counts).Corrected is { } corrected && !Log.Includes(Before(entry), corrected)
            select field;
        return [.. doubtful.Distinct()];
    }

    /// <summary>Notes that a correction was written. A total that is concurrent with it can be wrong again.</summary>
    public void OnCorrected(IEnumerable<string> fields)
    {
        foreach (string field in fields) _counters[field].Corrected = Log.FrontierVersion;
    }

    private Counter Examine(string field, Func<int, bool> counts)
    {
        if (!_counters.TryGetValue(field, out var counter)) _counters.Add(field, counter = new());
        var writes = Log.EntriesBetween(counter.Examined, Log.FrontierVersion, FilterOf(field));
        counter.Examined = Log.FrontierVersion;
        if (writes.Any(write => counts(write) && HasSeenIgnored(write, field, counts))) counter.Corrected = Log.FrontierVersion;
        return counter;
    }

    // Returns true if the previous write of the counter is ignored now, but counted for this write's author.
    private bool HasSeenIgnored(int write, string field, Func<int, bool> counts) => Log.Cover(Before(write), FilterOf(field))
        .Any(previous => !counts(previous) && record.Counts(Log.VersionOf(write))?.Invoke(previous) != false);

    private TagFilter FilterOf(string field) => TagFilter.Of(record.FieldTag(field));

    private DagVersion Before(int entry) => Log.VersionOf(Log.PrevOf(entry));

    private sealed class Counter
    {
        public DagVersion Examined { get; set; } = DagVersion.Empty;

        /// <summary>The version that a write must follow to have a right total. It is null if no total has an ignored amount.</summary>
        public DagVersion? Corrected { get; set; }
    }
}
