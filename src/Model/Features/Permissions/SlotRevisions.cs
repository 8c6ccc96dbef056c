namespace Hhs.Model.Types.Capabilities;

/// <summary>Revisions of old grants and revokes: those that count from one version and not from another.</summary>
/// <remarks>
/// A revoke or a deletion that only one of the versions has can make operations void that it is concurrent with, also far below the fork, and with them
/// whatever their authors wrote by right of them.
/// </remarks>
internal static class SlotRevisions
{
    /// <summary>The pairs with operations that may be judged differently; it can be all that an author ever did.</summary>
    public static IReadOnlyCollection<string> PairsBetween(ReplicatedCapabilities caps, DagVersion start, DagVersion end)
    {
        var log = caps.Scope.Log;
        var (common, all) = (log.Meet(start, end), log.VersionOf([.. start.Tips, .. end.Tips]));
        var pairs = new HashSet<string>(StringComparer.Ordinal);
        var open = new Stack<string>();
        foreach (int entry in log.EntriesBetween(common, all, TagFilter.Of(caps.Scope.Tag(CapabilityTags.Barrier, "t"))))
        {
            // Most are written above all there was.
            if (log.Includes(log.VersionOf(entry), common)) continue;
            foreach (var tag in caps.Scope.TagsOf(entry, CapabilityTags.Grants)) Add(tag.Value);
            foreach (var tag in caps.Scope.TagsOf(entry, CapabilityTags.Caps))
            {
                foreach (string grantee in caps.Index.GranteesOf(tag.Value)) Add(ReplicatedCapabilities.PairOf(grantee, tag.Value));
            }
        }
        while (open.TryPop(out string? pair))
        {
            if (pair.Length <= ContentHash.TextLength) continue;   // who is no key id writes nothing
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
            if (pairs.Add(pair)) open.Push(pair);
        }
    }

    /// <summary>A version at and below which both judge alike: below where they part, and below each operation that only one of them takes as live.</summary>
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
