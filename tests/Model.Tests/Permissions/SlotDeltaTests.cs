using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;

namespace Hhs.Model.Tests.Types.Capabilities;

/// <summary>Deltas of capabilities that are slots: an operation on a side branch can decide about old ones, and a capability made again brings back what was granted.</summary>
public sealed class SlotDeltaTests
{
    private static readonly string[] KeyIds = [.. RandomCapabilities.People.Select(person => person.KeyId.ToString())];

    [Fact, Trait("Category", "Long")]
    public void A_permissions_delta_matches_the_difference_of_two_views_and_nothing_changes_below_its_revision_bound()
    {
        int changed = 0, below = 0, madeAgain = 0;
        for (int seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var history = new RandomCapabilities(random, CapabilityType.Original, 36, RuleSet.Newest);
            history.Entangle(20);
            var (caps, log) = (history.Object, history.Twin.Replica.Log);
            for (int i = 0; i < 8; i++)
            {
                ulong from = history.Twin.RandomPosition(random), to = history.Twin.RandomPosition(random);
                if (random.Next(2) == 0) to = history.Twin.Naive.MinimalCover(from | to);
                DagVersion start = history.Twin.Version(from), end = history.Twin.Version(to);
                CapabilityView before = caps.View(start), after = caps.View(end);
                var delta = caps.Delta(start, end);
                Assert.Equal(Pairs(before, after), delta.Granted);
                Assert.Equal(Pairs(after, before), delta.Revoked);
                Assert.Equal(RandomCapabilities.Caps.Where(cap => after.Exists(cap) && !before.Exists(cap)), delta.Created);
                Assert.Equal(RandomCapabilities.Caps.Where(cap => before.Exists(cap) && !after.Exists(cap)), delta.Deleted);
                changed += delta.Granted.Count + delta.Revoked.Count;
                madeAgain += delta.Created.Count(cap => delta.Granted.Any(pair => pair.CapName == cap));

                int[] under = [.. log.EntriesIn(delta.RevisionBound)];
                if (under.Length == 0) continue;
                var at = log.VersionOf(under[random.Next(under.Length)], under[random.Next(under.Length)]);
                foreach (string cap in RandomCapabilities.Caps)
                {
                    foreach (string who in KeyIds) Assert.True(caps.View(at, start).HasCapability(who, cap) == caps.View(at, end).HasCapability(who, cap), $"seed {seed}");
                }
                if (under.Length < log.EntriesIn(ObjectDelta.BoundOf(log, start, end)).Count()) below++;
            }
        }
        Assert.True(changed > 1000 && below > 10 && madeAgain > 10, $"{changed} changed, {below} bounds below the fork, {madeAgain} capabilities made again");
    }

    private static IEnumerable<(string, string)> Pairs(CapabilityView without, CapabilityView with) =>
        from cap in RandomCapabilities.Caps from who in KeyIds.Order(StringComparer.Ordinal) where with.HasCapability(who, cap) && !without.HasCapability(who, cap) select (cap, who);
}
