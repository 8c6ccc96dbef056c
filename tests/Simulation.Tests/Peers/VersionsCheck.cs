using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Check that all read the same of earlier versions, too: of those above all at which people had written side by side, and nobody had seen it.</summary>
internal static class VersionsCheck
{
    /// <summary>A version of which two replicas make different states; null if there is none.</summary>
    /// <param name="copies">Replicas with the same entries, each in the order in which they have come there.</param>
    public static Violation? Of(IReadOnlyList<Replica> copies)
    {
        var log = copies[0].Log;
        var forks = Forks(log).ToArray();
        for (int i = 0; i < forks.Length; i += Math.Max(1, forks.Length / VersionsMax))
        {
            var (one, other) = forks[i];
            var position = Position.Of(log.HashOf(one), log.HashOf(other));
            if (copies.Select(copy => RootAt(copy, position)).Distinct().Count() > 1) return new("versions", $"the states of {copies[0].Object!.TypeId} after entries {one} and {other} differ");
        }
        return null;
    }

    // Each entry with the last one before it that its writer had not seen.
    private static IEnumerable<(int One, int Other)> Forks(DagLog log)
    {
        for (int i = 2; i < log.Count; i++)
        {
            int beside = i - 1;
            while (beside > 0 && log.Precedes(beside, i)) beside--;
            if (beside > 0) yield return (beside, i);
        }
    }

    private static ContentHash RootAt(Replica replica, Position position) =>
        Checks.StateOf(replica, replica.Log.TryVersion(position, out var version) ? version : throw new InvalidOperationException("a version that is not there"), null).Head.Root;

    private const int VersionsMax = 12;
}
