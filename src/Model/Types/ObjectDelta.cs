using System.Text.Json.Serialization;

namespace Hhs.Model.Types;

/// <summary>The changes to an object between two versions. Each data type has a subclass that lists its changes.</summary>
/// <param name="RevisionBound">
/// A version whose entries have the same effect at both versions. If the two versions are equal, it covers their whole history.
/// </param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind", UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType)]
public abstract partial record ObjectDelta(DagVersion RevisionBound)
{
    /// <summary>A version whose entries have the same effect at both versions, so that only later entries need to be compared.</summary>
    /// <remarks>It is valid only for the log that created it, so it is not serialized. A deserialized delta has the empty version.</remarks>
    [JsonIgnore]
    public DagVersion RevisionBound { get; init; } = RevisionBound ?? DagVersion.Empty;

    /// <summary>The object's version after these changes. Use it to base a write on the data that the user has seen.</summary>
    /// <remarks>Null in a nested delta, and if the version has more than 1,024 concurrent heads.</remarks>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Position? Version { get; init; }

    /// <summary>True if nothing changed.</summary>
    public abstract bool IsEmpty { get; }

    /// <summary>
    /// Returns the revision bound for an object that depends on no other object: the history shared by all fork points of the two versions.
    /// </summary>
    /// <remarks>
    /// An entry in that history is an ancestor of every entry that only one version has. So none of the differing entries is concurrent with it,
    /// and no barrier (an operation that wins over concurrent operations) among them can cancel it.
    /// </remarks>
    public static DagVersion BoundOf(DagLog log, DagVersion start, DagVersion end)
    {
        if (log.LastRevisionBound is [var last] && last.Start == start && last.End == end) return last.Answer;
        var bound = FindBound(log, start, end);
        log.LastRevisionBound = [(start, end, bound)];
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

    /// <summary>
    /// Returns the revision bound for objects in which concurrent entries can cancel each other.
    /// Every other entry of the two versions descends from the whole bound.
    /// </summary>
    /// <remarks>
    /// A new entry can cancel an old entry on a side branch, which can in turn restore a still older entry. Such effects stop at a version
    /// with which no entry is concurrent. If branches stay interleaved for a long time, only the empty version may qualify.
    /// </remarks>
    internal static DagVersion StableBoundOf(DagLog log, DagVersion start, DagVersion end)
    {
        var all = log.VersionOf([.. start.Tips, .. end.Tips]);
        var bound = log.Fork(start, end).CommonFrontier;
        for (int round = 0; round < LoweringRounds && bound.Tips.Length > 0; round++)
        {
            var below = bound;
            foreach (int entry in log.Fork(bound, all).ForkB) below = log.SharedHistory(below, entry);
            if (log.Includes(below, bound)) return bound;
            bound = below;
        }
        return DagVersion.Empty;
    }

    /// <summary>The maximum number of times that a revision bound is lowered. After that, the whole history is compared.</summary>
    internal const int LoweringRounds = 64;

    /// <summary>Returns the entries that are in either version but not in the bound, each after its predecessors.</summary>
    protected static IEnumerable<int> EntriesAbove(DagLog log, DagVersion bound, DagVersion start, DagVersion end)
    {
        var (before, after) = (log.EntriesBetween(bound, start), log.EntriesBetween(bound, end));
        return before.Count == 0 ? after : before.Union(after).Order();
    }
}
