using System.Text.Json.Serialization;

namespace Hhs.Model.Types;

/// <summary>The changes to an object between a start version and an end version. Each data type has a subclass that lists its changes.</summary>
/// <param name="RevisionBound">
/// The earlier version at which the comparison began. Entries up to it have the same effect at the start and at the end.
/// If start and end are equal, it includes all their entries.
/// </param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind", UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType)]
public abstract partial record ObjectDelta(DagVersion RevisionBound)
{
    /// <summary>
    /// The earlier version at which the comparison began.
    /// Entries up to it have the same effect at the delta's start and at its end, so only later entries can differ.
    /// </summary>
    /// <remarks>The value is meaningful only in the local log, so it is not serialized. After deserialization it is the empty version.</remarks>
    [JsonIgnore]
    public DagVersion RevisionBound { get; init; } = RevisionBound ?? DagVersion.Empty;

    /// <summary>The object's version after these changes. Use it to base a write on the data that the user has seen.</summary>
    /// <remarks>Null in a nested delta, and if the version has more than 1,024 concurrent heads.</remarks>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Position? Version { get; init; }

    /// <summary>True if nothing changed.</summary>
    public abstract bool IsEmpty { get; }

    /// <summary>
    /// Returns the earlier version from which <paramref name="start"/> and <paramref name="end"/> must be compared.
    /// Entries up to that version have the same effect in both. Use it for an object that depends on no other object.
    /// </summary>
    /// <remarks>
    /// The two versions may branch apart at several points. The result is the history that all those points share.
    /// If only one version has an entry, that entry comes after this whole history.
    /// An entry can cancel only concurrent entries, so it cannot cancel anything in the result.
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
        // One version may have a root entry that the other lacks.
        // That entry is concurrent with all shared entries, and could cancel any of them. So the whole history must be compared.
        foreach (int entry in fork.ForkA.Concat(fork.ForkB))
        {
            if (log.LinksOf(entry).Length == 0) return DagVersion.Empty;
        }
        return log.Meet([.. fork.Common.Select(entry => log.VersionOf(entry))]);
    }

    /// <summary>
    /// Returns the earlier version from which <paramref name="start"/> and <paramref name="end"/> must be compared, if cancellations can
    /// cascade. Every later entry of the two versions descends from all entries of the result.
    /// </summary>
    /// <remarks>
    /// For example, a new revoke cancels an old concurrent revoke.
    /// That brings back a still older grant, which the old revoke had cancelled.
    /// Such a cascade stops only at a version that no entry is concurrent with.
    /// If branches overlap for a long time, the result may be the empty version.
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

    /// <summary>
    /// Limits the search for the earlier version at which a comparison of two versions can begin.
    /// Each round moves further back in the history. After this many rounds, the search gives up and the whole history is compared.
    /// </summary>
    internal const int LoweringRounds = 64;

    /// <summary>
    /// Returns the entries that are in <paramref name="start"/> or <paramref name="end"/> but not in the earlier version
    /// <paramref name="bound"/>. Each entry comes after its predecessors.
    /// </summary>
    protected static IEnumerable<int> EntriesAbove(DagLog log, DagVersion bound, DagVersion start, DagVersion end)
    {
        var (before, after) = (log.EntriesBetween(bound, start), log.EntriesBetween(bound, end));
        return before.Count == 0 ? after : before.Union(after).Order();
    }
}
