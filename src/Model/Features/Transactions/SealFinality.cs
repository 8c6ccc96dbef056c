namespace Hhs.Model;

/// <summary>
/// Tells which entries of a space are final, so that their outcome can no longer change.
/// A seal is an entry that makes its history final, unless another seal is concurrent with it.
/// </summary>
/// <param name="FinalVersion">The final entries: the combined history of the seals that are not concurrent with any other seal.</param>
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

        // Comparing all pairs of seals (entries that make their history final) would be slow.
        // So first find the few seals that are concurrent with any other seal, and compare only those below.
        // A forward pass finds the seals that are concurrent with an earlier seal. A backward pass finds those that are concurrent with a later seal.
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
