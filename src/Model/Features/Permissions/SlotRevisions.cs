namespace Hhs.Model.Types.Capabilities;

/// <summary>Finds the old grants and revokes that count when judged from one version, but not from another.</summary>
/// <remarks>
/// A revoke or deletion that only one version has can void concurrent operations, even far below the point where the versions fork.
/// That also voids the operations that depended on them.
/// </remarks>
internal static class SlotRevisions
{
    /// <summary>
    /// Returns the pairs whose operations may be judged differently from the two versions. These can be all pairs that an author ever changed.
    /// </summary>
    public static IReadOnlyCollection<string> PairsBetween(ReplicatedCapabilities caps, DagVersion start, DagVersion end)
    {
        var log = caps.Scope.Log;
        var (common, all) = (log.Meet(start, end), log.VersionOf([.. start.Tips, .. end.Tips]));
        var pairs = new HashSet<string>(StringComparer.Ordinal);
        var pending = new Stack<string>();
        foreach (int entry in log.EntriesBetween(common, all, TagFilter.Of(caps.Scope.Tag(CapabilityTags.Barrier, "t"))))
        {
            // Most revokes and deletions come after all common entries, so they cannot void any of them.
            if (log.Includes(log.VersionOf(entry), common)) continue;
            foreach (var tag in caps.Scope.TagsOf(entry, CapabilityTags.Grants)) Add(tag.Value);
            foreach (var tag in caps.Scope.TagsOf(entry, CapabilityTags.Caps))
            {
                foreach (string grantee in caps.Index.GranteesOf(tag.Value)) Add(ReplicatedCapabilities.PairOf(grantee, tag.Value));
            }
        }
        while (pending.TryPop(out string? pair))
        {
            if (pair.Length <= ContentHash.TextLength) continue;   // A grantee that is not a key id cannot have written any entry.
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
    /// Returns a version at and below which both evaluators agree. It is below the fork, and below each operation that only one of them considers live.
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
