namespace Hhs.Model;

/// <summary>The difference of a set between two versions. All lists are in ordinal order.</summary>
/// <param name="Added">The hashes of the elements that only the end version contains.</param>
/// <param name="Removed">The hashes of the elements that only the start version contains.</param>
/// <param name="Voided">The entries in both versions that apply at the start but are ignored at the end, because their author lost a permission.</param>
/// <param name="Revived">The entries in both versions that are ignored at the start but apply at the end.</param>
/// <param name="RevisionBound">The point in the history where the comparison began. Entries up to this point have the same effect in both versions.</param>
internal sealed record SetDelta(
    IReadOnlyList<ContentHash> Added, IReadOnlyList<ContentHash> Removed,
    IReadOnlyList<ContentHash> Voided, IReadOnlyList<ContentHash> Revived, DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Added.Count + Removed.Count + Voided.Count + Revived.Count == 0;

    /// <summary>Compares two versions of a set.</summary>
    /// <remarks>
    /// An entry can cause a difference in two ways: only one version contains it, or only one version ignores it for lack of permission.
    /// The shared history before any such entry is skipped.
    /// </remarks>
    public static SetDelta Between(ReplicatedSet set, DagVersion start, DagVersion end)
    {
        var log = set.Scope.Log;
        var bound = set.Scope.RevisionBoundOf(set.Authority, start, end);
        SetView before = set.View(start), after = set.View(end);
        var touched = new SortedSet<ContentHash>();
        SortedSet<ContentHash> voided = [], revived = [];
        foreach (int entry in EntriesOf(set.Scope, bound, start, end))
        {
            bool isAboutElement = false;
            foreach (var tag in set.Scope.TagsOf(entry, ReplicatedSet.ElementsKey))
            {
                isAboutElement = true;
                if (tag.ValueAsHash is { } element) touched.Add(element);
            }
            if (!isAboutElement || !log.Includes(start, entry) || !log.Includes(end, entry)) continue;
            bool counted = before.Counts(entry), counts = after.Counts(entry);
            if (counted && !counts) voided.Add(log.HashOf(entry));
            if (!counted && counts) revived.Add(log.HashOf(entry));
        }

        var added = new List<ContentHash>();
        var removed = new List<ContentHash>();
        foreach (var element in touched)
        {
            bool was = before.HasByHash(element), holds = after.HasByHash(element);
            if (!was && holds) added.Add(element);
            if (was && !holds) removed.Add(element);
        }
        return new(added, removed, voided.ToArray(), revived.ToArray(), bound);
    }

    private static IEnumerable<int> EntriesOf(ObjectScope set, DagVersion bound, DagVersion start, DagVersion end)
    {
        if (set.Parent is null) return EntriesAbove(set.Log, bound, start, end);
        // A log can have many nested sets, so each must read only its own entries.
        var own = TagFilter.OfKeys(set.Tag(ReplicatedSet.ElementsKey, "").Key);
        return set.Log.EntriesBetween(bound, start, own).Union(set.Log.EntriesBetween(bound, end, own));
    }
}
