using Hhs.Model.Types.Ruled;

namespace Hhs.Actors.Objects;

/// <summary>Splits the unsealed entries into parts with a seal each, so that the first of two competing transactions to arrive wins.</summary>
/// <remarks>
/// Under one seal, concurrent entries are ordered by their hashes, which favours a late write on an old version.
/// A chain of entries has only one order, so a seal after each chain fixes the order of arrival. A relay passes that order on, and the store keeps it.
/// Numbers and versions are those of the decrypted log. Source: docs/protocol/ruled-spaces.md#writing-seals.
/// </remarks>
internal static class SealPlan
{
    /// <summary>Returns the heads of each part before the last. The list is empty if one seal rolls back the same transactions.</summary>
    /// <param name="space">The space.</param>
    /// <param name="latest">The version to seal.</param>
    /// <param name="arrivalOf">Returns an entry's place in the order of arrival.</param>
    public static IReadOnlyList<int[]> EarlierParts(RuledSpace space, DagVersion latest, Func<int, int> arrivalOf)
    {
        var log = space.Space.Scope.Log;
        var start = log.MinimalVersionOf(space.LatestSeals(latest).Append(0));
        int[] entries = [.. space.ChangesBetween(start, latest).OrderBy(arrivalOf)];
        var chains = ChainsOf(entries, log);
        if (chains.Count < 2) return [];

        var settled = space.Space.Settle(latest);
        var losers = entries.Where(entry => settled.VerdictOf(log.HashOf(entry))?.IsLive != true).ToHashSet();
        var lateEntries = space.LosersInOrder(start, entries, latest);
        if (losers.SetEquals(lateEntries)) return [];

        losers.UnionWith(lateEntries);
        List<int[]> parts = [];
        int first = 0;
        foreach (int next in ChooseCuts(chains, losers))
        {
            parts.Add([.. chains[first..next].Select(chain => chain[^1])]);
            first = next;
        }
        return parts;
    }

    /// <summary>Returns the seals that an appointment has passed over, and that cover changes which are not final now. The oldest is first.</summary>
    /// <remarks>Members have relied on these seals. A part for each keeps its verdicts, because it orders the same entries.</remarks>
    public static IReadOnlyList<int> PassedOverSeals(RuledSpace space, DagVersion latest)
    {
        var log = space.Space.Scope.Log;
        var covered = log.MinimalVersionOf(space.LatestSeals(latest).Append(0));
        List<int> seals = [];
        foreach (int seal in space.SealsBetween(covered, latest))
        {
            if (!space.ChangesBetween(covered, log.VersionOf(seal)).Any()) continue;
            covered = log.MinimalVersionOf([.. covered.Tips, seal]);
            seals.Add(seal);
            if (seals.Count == PartsMax) break;
        }
        return seals;
    }

    private static List<List<int>> ChainsOf(int[] entries, DagLog log)
    {
        List<List<int>> chains = [];
        foreach (int entry in entries)
        {
            if (chains is [.., var last] && log.Precedes(last[^1], entry)) last.Add(entry);
            else chains.Add([entry]);
        }
        return chains;
    }

    // Returns the chains that begin a new part. If there are too many, the seals go around the chains with a loser, oldest first.
    private static IEnumerable<int> ChooseCuts(List<List<int>> chains, HashSet<int> losers)
    {
        bool IsBesideLoser(int cut) => losers.Overlaps(chains[cut - 1]) || losers.Overlaps(chains[cut]);
        return Enumerable.Range(1, chains.Count - 1).OrderByDescending(IsBesideLoser).Take(PartsMax - 1).Order();
    }

    /// <summary>The most parts of one backlog. Further chains share a part, in which their hashes decide.</summary>
    public const int PartsMax = 128;
}
