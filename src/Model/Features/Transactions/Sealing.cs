using Hhs.Model.Settling;

namespace Hhs.Model.Types.Space;

/// <summary>Finality of a settled order by its seals.</summary>
/// <param name="FinalVersion">The histories of the seals that are concurrent with no other.</param>
/// <param name="Equivocations">The first pairs of seals that are concurrent.</param>
/// <param name="EquivocationCount">How many such pairs there are.</param>
internal sealed record Sealing(DagVersion FinalVersion, IReadOnlyList<(ContentHash One, ContentHash Other)> Equivocations, int EquivocationCount)
{
    public static Sealing Of(DagLog log, Settled<SpaceState>? last)
    {
        var seals = new List<int>();
        for (var seal = last?.Seal; seal is not null; seal = seal.Before?.Seal) seals.Add(seal.Entry);
        seals.Sort();
        bool isChain = true;
        for (int i = 1; i < seals.Count && isChain; i++) isChain = log.Precedes(seals[i - 1], seals[i]);
        if (isChain) return new(seals.Count == 0 ? DagVersion.Empty : log.VersionOf(seals[^1]), [], 0);

        // Few seals contradict another one, and many may come after them.
        // A seal beside an earlier one is beside one of the highest of those, and likewise downwards.
        int[] unsound = [.. BesideOthers(seals, log.Precedes).Union(BesideOthers(Enumerable.Reverse(seals), (one, other) => log.Precedes(other, one))).Order()];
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

    private static IEnumerable<int> BesideOthers(IEnumerable<int> seals, Func<int, int, bool> precedes)
    {
        var ends = new List<int>();
        foreach (int seal in seals)
        {
            ends.RemoveAll(end => precedes(end, seal));
            if (ends.Count > 0) yield return seal;
            ends.Add(seal);
        }
    }
}
