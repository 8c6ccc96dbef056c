using Hhs.Model.Settling;

namespace Hhs.Model.Types.Space;

/// <summary>The final part of a settled order, as determined by its seals.</summary>
/// <param name="FinalVersion">The combined history of the seals that are not concurrent with any other seal.</param>
/// <param name="Equivocations">The first pairs of concurrent seals.</param>
/// <param name="EquivocationCount">The total number of pairs of concurrent seals.</param>
internal sealed record SealFinality(DagVersion FinalVersion, IReadOnlyList<(ContentHash One, ContentHash Other)> Equivocations, int EquivocationCount)
{
    public static SealFinality Of(DagLog log, Settled<SpaceState>? last)
    {
        var seals = new List<int>();
        for (var seal = last?.Seal; seal is not null; seal = seal.Before?.Seal) seals.Add(seal.Entry);
        seals.Sort();
        bool isChain = true;
        for (int i = 1; i < seals.Count && isChain; i++) isChain = log.Precedes(seals[i - 1], seals[i]);
        if (isChain) return new(seals.Count == 0 ? DagVersion.Empty : log.VersionOf(seals[^1]), [], 0);

        // Find the contradicting seals first, because they are few and many seals may follow them.
        // A seal that is concurrent with any earlier seal is concurrent with one of the latest earlier seals.
        // The same holds in the reverse direction.
        int[] unsound = [.. ConcurrentWithEarlier(seals, log.Precedes)
            .Union(ConcurrentWithEarlier(Enumerable.Reverse(seals), (one, other) => log.Precedes(other, one))).Order()];
        var first = new SortedSet<(ContentHash One, ContentHash Other)>();
        int count = 0;
        for (int i = 0; i < unsound.Length; i++)
        {
            for (int j = i + 1; j < unsound.Length; j++)
            {
                if (log.Precedes(unsound[i], unsound[j])) continue;
                count++;
                ContentHash one = log.HashOf(unsound[i]), other = log.HashOf(unsound[j]);
                first.Add(one < other ? (one, other) : (other, one));
                if (first.Count > Limits.WinnersMax) first.Remove(first.Max);
            }
        }
        return new(log.VersionOf([.. seals.Except(unsound)]), [.. first], count);
    }

    private static IEnumerable<int> ConcurrentWithEarlier(IEnumerable<int> seals, Func<int, int, bool> precedes)
    {
        var heads = new List<int>();
        foreach (int seal in seals)
        {
            heads.RemoveAll(end => precedes(end, seal));
            if (heads.Count > 0) yield return seal;
            heads.Add(seal);
        }
    }
}
