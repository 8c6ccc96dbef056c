using System.Text.Json.Serialization;

namespace Hhs.Model.Types;

/// <summary>The changes to an object between a start version and an end version. Each data type has a subclass that lists its changes.</summary>
/// <param name="RevisionBound">
/// A version whose entries have the same effect at the start and at the end. Only later entries were compared.
/// If start and end are equal, the bound includes all their entries.
/// </param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind", UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType)]
public abstract partial record ObjectDelta(DagVersion RevisionBound)
{
    /// <summary>A version whose entries have the same effect at the delta's start and at its end. Only later entries need to be compared.</summary>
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
    /// Returns a shared earlier version whose entries have the same effect at <paramref name="start"/> and at <paramref name="end"/>.
    /// Only later entries need to be compared. Use it for an object that depends on no other object.
    /// </summary>
    /// <remarks>
    /// The result is the history common to all points at which the two versions branch apart.
    /// Every entry that only one version has descends from that whole history.
    /// Such an entry therefore cannot cancel anything in it, since an entry can cancel only concurrent entries.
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
        // If only one version has an entry without predecessors, that entry is concurrent with all shared entries. The whole history must then be compared.
        foreach (int entry in fork.ForkA.Concat(fork.ForkB))
        {
            if (log.PrevOf(entry).Length == 0) return DagVersion.Empty;
        }
        return log.Meet([.. fork.Common.Select(entry => log.VersionOf(entry))]);
    }

    /// <summary>
    /// Returns a shared earlier version whose entries have the same effect at <paramref name="start"/> and at <paramref name="end"/>, even
    /// if concurrent entries can cancel each other. Every later entry of the two versions descends from all entries of the result.
    /// </summary>
    /// <remarks>
    /// A new entry can cancel an old concurrent entry. That can bring back a still older entry, which the old entry had cancelled.
    /// Such a chain stops only at a version with which no entry is concurrent.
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
    /// The maximum number of steps back in history when searching for the version from which two versions must be compared.
    /// If the search needs more steps, the whole history is compared.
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
