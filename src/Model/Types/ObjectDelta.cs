using System.Text.Json.Serialization;

namespace Hhs.Model.Types;

/// <summary>Difference of an object's views between two versions; each type adds its own lists.</summary>
/// <param name="RevisionBound">A version below which nothing can have changed; the whole history where the two versions are one.</param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind", UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType)]
public abstract partial record ObjectDelta(DagVersion RevisionBound)
{
    /// <summary>A version below which nothing can have changed.</summary>
    /// <remarks>It means something to the log alone that made it, so JSON is without it, and what is read from JSON is bounded by nothing.</remarks>
    [JsonIgnore]
    public DagVersion RevisionBound { get; init; } = RevisionBound ?? DagVersion.Empty;

    /// <summary>The version that has changed to this, for who writes on what was shown.</summary>
    /// <remarks>Null in what is nested in another delta, and where more than 1,024 entries were written side by side.</remarks>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Position? Version { get; init; }

    /// <summary>Whether nothing changed.</summary>
    public abstract bool IsEmpty { get; }

    /// <summary>The bound for an object that observes no other: the meet of where the two versions part.</summary>
    /// <remarks>
    /// What only one version has lies above the places where they part. An entry below all of these is in the history of
    /// all that differs, so nothing that differs is later on another branch, and no barrier of it can void the entry.
    /// </remarks>
    public static DagVersion BoundOf(DagLog log, DagVersion start, DagVersion end)
    {
        if (log.LastAnswer is [var last] && last.Start == start && last.End == end) return last.Answer;
        var bound = FindBound(log, start, end);
        log.LastAnswer = [(start, end, bound)];
        return bound;
    }

    private static DagVersion FindBound(DagLog log, DagVersion start, DagVersion end)
    {
        var fork = log.Fork(start, end);
        if (fork.ForkA.Count + fork.ForkB.Count == 0) return log.MinimalCover(start);
        // An entry without predecessors is concurrent with everything.
        foreach (int entry in fork.ForkA.Concat(fork.ForkB))
        {
            if (log.PrevOf(entry).Length == 0) return DagVersion.Empty;
        }
        return log.Meet([.. fork.Common.Select(entry => log.VersionOf(entry))]);
    }

    /// <summary>The bound where entries count by what is concurrent with them: all that either version has besides stands on the whole of it.</summary>
    /// <remarks>
    /// An entry that is new can void an old one on a side branch, and that revive a third one, further down. None of them reaches below a version that
    /// nothing is concurrent with. Where branches are entwined for long there may be none but the empty one.
    /// </remarks>
    internal static DagVersion SealedBoundOf(DagLog log, DagVersion start, DagVersion end)
    {
        var all = log.VersionOf([.. start.Tips, .. end.Tips]);
        var bound = log.Fork(start, end).CommonFrontier;
        for (int round = 0; round < LoweringRounds && bound.Tips.Length > 0; round++)
        {
            var below = bound;
            foreach (int entry in log.Fork(bound, all).ForkB) below = log.HistoryWithin(below, entry);
            if (log.Includes(below, bound)) return bound;
            bound = below;
        }
        return DagVersion.Empty;
    }

    /// <summary>How often a bound is lowered before all is compared.</summary>
    internal const int LoweringRounds = 64;

    /// <summary>The entries that either version has and the bound has not, each after its predecessors.</summary>
    protected static IEnumerable<int> EntriesAbove(DagLog log, DagVersion bound, DagVersion start, DagVersion end)
    {
        var (before, after) = (log.EntriesBetween(bound, start), log.EntriesBetween(bound, end));
        return before.Count == 0 ? after : before.Union(after).Order();
    }
}
