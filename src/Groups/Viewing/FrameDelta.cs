using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Groups;

/// <summary>Computes the <see cref="SpaceDelta"/> between two versions of a view.</summary>
internal static class FrameDelta
{
    public static SpaceDelta Between(GroupSpace space, Settlement start, Settlement end)
    {
        var (first, last) = (start.Given as ViewFrame, end.Given as ViewFrame);
        if (first?.Source is not { } source) return Between(space, start, end, FatesBetween(first, last), first?.VerdictCount != last?.VerdictCount);
        // If only the old items are known, any verdict may have become final.
        if (source.Frame is not { } old) return Between(space, start, end, [], isSealed: true);
        // The other log has further final writes, which are forgotten and not gone.
        var fates = FatesBetween(old, last).FindAll(fate => fate.After is not null);
        return Between(space, start, end, fates, old.VerdictCount != last?.VerdictCount);
    }

    /// <summary>Returns the writes whose verdicts differ between two frames. Null stands for the empty version.</summary>
    /// <remarks>Orders of one log share the nodes of their common beginning, so only the later nodes are compared.</remarks>
    public static List<ChangedFate> FatesBetween(ViewFrame? start, ViewFrame? end)
    {
        Dictionary<ContentHash, SettledVerdict> before = [];
        Stack<Settled<SpaceState>> after = [];
        for (var (old, now) = (start?.Settlement.Last, end?.Settlement.Last); old != now;)
        {
            if ((now?.Place ?? -1) >= (old?.Place ?? -1))
            {
                after.Push(now!);
                now = now!.Before;
            }
            else
            {
                before.Add(start!.Space.Scope.Log.HashOf(old!.Entry), old.Verdict);
                old = old.Before;
            }
        }
        List<ChangedFate> fates = [];
        foreach (var node in after)
        {
            var id = end!.Space.Scope.Log.HashOf(node.Entry);
            before.Remove(id, out var was);
            if (was != node.Verdict) fates.Add(new(id, was, node.Verdict));
        }
        fates.AddRange(before.Select(gone => new ChangedFate(gone.Key, gone.Value, null)));
        return fates;
    }

    private static SpaceDelta Between(GroupSpace space, Settlement start, Settlement end, List<ChangedFate> fates, bool isSealed)
    {
        var maps = start.State.Members.Keys.Union(end.State.Members.Keys).Order().Select(space.MemberAt);
        return new(fates, [.. maps.Where(Differs).Select(map => map.Id)], isSealed, DagVersion.Empty);

        // Equal items can be different objects, because the group judges a write again when it becomes final.
        bool Differs(MemberDefinition map) =>
            start.State.Members.ContainsKey(map.Entry) != end.State.Members.ContainsKey(map.Entry) || space.ChangedKeys(map.Name, start, end).Count > 0;
    }
}
