using Hhs.Model.Types.Capabilities;

namespace Hhs.Model;

/// <summary>Finds the grants and revokes that two versions both contain, but that take effect in only one of them.</summary>
/// <remarks>
/// A revoke or deletion that only one version has can cancel operations that are concurrent with it, however old they are.
/// Cancelling a grant also cancels the operations that its grantee wrote with that right.
/// </remarks>
internal static class SlotRevisions
{
    /// <summary>
    /// Returns the pairs of identity and capability whose grants and revokes may take effect in only one of the two versions.
    /// The search follows delegations. If Ann's right may differ, and she used it to grant a capability to Bob, then Bob's pair is included too.
    /// </summary>
    public static IReadOnlyCollection<string> PairsBetween(ReplicatedCapabilities caps, DagVersion start, DagVersion end)
    {
        var log = caps.Scope.Log;
        var (common, all) = (log.Meet(start, end), log.VersionOf([.. start.Tips, .. end.Tips]));
        var pairs = new HashSet<string>(StringComparer.Ordinal);
        var pending = new Stack<string>();
        foreach (int entry in log.EntriesBetween(common, all, TagFilter.Of(caps.Scope.Tag(CapabilityTags.Barrier, "t"))))
        {
            // Skip a revoke or deletion that comes after all entries which both versions share, as most do.
            // It can cancel only concurrent entries, so it affects none of the shared ones.
            if (log.Includes(log.VersionOf(entry), common)) continue;
            foreach (var tag in caps.Scope.TagsOf(entry, CapabilityTags.Grants)) Add(tag.Value);
            foreach (var tag in caps.Scope.TagsOf(entry, CapabilityTags.Caps))
            {
                foreach (string grantee in caps.Index.GranteesOf(tag.Value)) Add(ReplicatedCapabilities.PairOf(grantee, tag.Value));
            }
        }
        while (pending.TryPop(out string? pair))
        {
            // The next lines look for entries that this pair's grantee wrote.
            // Skip a pair that is too short to contain a key id, because such a grantee cannot be an author.
            if (pair.Length <= ContentHash.TextLength) continue;
            string author = pair[^ContentHash.TextLength..], held = pair[..^(ContentHash.TextLength + 1)];
            foreach (int entry in log.EntriesBetween(DagVersion.Empty, common, TagFilter.Of(caps.Scope.Tag(CapabilityTags.Author, author))))
            {
                string written = caps.Scope.TagsOf(entry, CapabilityTags.Grants).First().Value;
                if (pairs.Contains(written)) continue;
                var at = log.VersionOf(entry);
                if (SlotJudge.RuleOf(caps, caps.Index.OperationOf(entry).Cap, at, at).Managers.Contains(held)) Add(written);
            }
        }
        return pairs;

        void Add(string pair)
        {
            if (pairs.Add(pair)) pending.Push(pair);
        }
    }

    /// <summary>
    /// Returns an earlier version up to which <c>start</c> and <c>end</c> give the same answers about who holds a capability.
    /// It lies before the point where their versions diverge. It also lies before every grant or revoke that only one of them ignores.
    /// </summary>
    public static DagVersion BoundOf(ReplicatedCapabilities caps, SlotJudge start, SlotJudge end)
    {
        var log = caps.Scope.Log;
        var common = log.Meet(start.From, end.From);
        var bounds = new List<DagVersion> { ObjectDelta.BoundOf(log, start.From, end.From) };
        foreach (string pair in PairsBetween(caps, start.From, end.From))
        {
            foreach (int entry in log.EntriesBetween(DagVersion.Empty, common, TagFilter.Of(caps.Scope.Tag(CapabilityTags.Grants, pair))))
            {
                if (start.IsLive(entry) != end.IsLive(entry)) bounds.Add(log.VersionOf(log.PrevOf(entry)));
            }
        }
        return log.Meet([.. bounds]);
    }
}
