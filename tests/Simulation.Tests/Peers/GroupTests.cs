using Hhs.Simulation.Tests.Peers.Groups;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>A group among whole peers whose networks, processes, disks and clocks fail.</summary>
public class GroupTests
{
    [Fact, Trait("Category", "Long")]
    public void Members_agree_and_lose_no_write_despite_crashes_full_disks_and_restores()
    {
        var counters = RunSeeds(Plan.FirstWithGroup, 8);
        string[] situations = ["joins", "removals", "restored sealers", "crashes in a write", "crashes after a commit", "writes that are in the review"];
        situations = [.. situations, "calls to forget", "erased traces that were searched for"];
        Assert.All(situations, situation => Assert.NotEqual(0, counters[situation]));
    }

    [Fact, Trait("Category", "Long"), Trait("Category", "Release")]
    public void Many_seeds_keep_the_laws_and_reach_the_rare_situations()
    {
        var counters = RunSeeds(Plan.FirstWithGroup + 8, Edition.Of(400, small: 100));
        string[] situations = ["undone writes that a user puts back", "revoked devices", "second devices", "starts with a snapshot"];
        situations = [.. situations, "crashes between a commit and its deletions", "drops without a call", "moves to another relay", "states given up for a base"];
        situations = [.. situations, "restores that the sealer notices", "clubs that meet only through the relay", "users who choose the sealer's line"];
        Assert.All(situations, situation => Assert.NotEqual(0, counters[situation]));
    }

    [Fact, Trait("Category", "Long")]
    public void A_simulation_with_a_group_is_deterministic_for_a_given_seed()
    {
        var plan = Plan.Draw(Plan.FirstWithGroup + 2);
        HostileRun.Of(plan, out string first);
        HostileRun.Of(plan, out string second);
        Assert.Equal(first, second);
    }

    private static SituationCounters RunSeeds(int first, int count)
    {
        var counters = new SituationCounters();
        foreach (int seed in Enumerable.Range(first, count))
        {
            var found = GroupRun.Of(Plan.Draw(seed), out string history, counters);
            Assert.True(found is null, $"seed {seed}: {found}\n{history}");
        }
        return counters;
    }
}
