namespace Hhs.Model.Dag;

/// <summary>Covers of a log: the highest entries of a kind, in a history or beside a version.</summary>
public sealed partial class DagLog
{
    /// <summary>The highest entries in the version's history that pass the filter and the predicate.</summary>
    /// <remarks>
    /// An entry that does not pass is walked through. In ordinal order of the hashes. The predicate is called in descending
    /// order of arrival, and not for entries below one that passed. Source: docs/protocol/entries.md#covers.
    /// </remarks>
    public IReadOnlyList<int> Cover(DagVersion from, TagFilter filter, Func<int, bool>? predicate = null) =>
        CoverQuery.Run(this, from, DagVersion.Empty, filter, predicate);

    /// <summary>As <see cref="Cover"/>, over the entries of the history that are concurrent with every tip of <paramref name="to"/>.</summary>
    /// <remarks>Left out, and walked through: what is at or below a tip, and what is above one. Source: docs/protocol/entries.md#covers.</remarks>
    public IReadOnlyList<int> ConcurrentCover(DagVersion from, DagVersion to, TagFilter filter, Func<int, bool>? predicate = null) =>
        CoverQuery.Run(this, from, to, filter, predicate);

    /// <summary>As the other one, but concurrent is also what lacks only some of the tips. Nothing is concurrent with the empty version.</summary>
    internal IReadOnlyList<int> ConcurrentCover(DagVersion from, DagVersion to, TagFilter filter, Func<int, bool>? predicate, bool besideATip)
    {
        if (ReferenceEquals(from, to)) return [];
        if (besideATip && to.Tips.Length == 0) return [];
        return CoverQuery.Run(this, from, to, filter, predicate, besideATip);
    }

    /// <summary>Whether an entry is concurrent with a version: outside its history, and without any of its tips, or at least one, in its own.</summary>
    internal bool IsConcurrent(DagVersion version, int entry, bool besideATip) => !Includes(version, entry) && !IsAbove(entry, version, ofAllTips: besideATip);

    /// <summary>Whether an entry has a tip of a version in its history, or all of them.</summary>
    internal bool IsAbove(int entry, DagVersion version, bool ofAllTips)
    {
        foreach (int tip in version.Tips)
        {
            if (Precedes(tip, entry) != ofAllTips) return !ofAllTips;
        }
        return ofAllTips;
    }
}
