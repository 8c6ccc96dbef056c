using Hhs.Simulation.Tests.Peers.Ruled;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>A ruled space among whole peers: no cheating member breaks a rule, and a final verdict stays.</summary>
public class RuledSpaceTests
{
    [Fact, Trait("Category", "Long")]
    public void Cheating_members_break_no_rule_and_change_no_final_verdict()
    {
        var counters = RunSeeds(Plan.FirstWithRuledSpace, 16);
        string[] situations = ["joins", "rollbacks", "unchecked transact: void", "automatic seals", "appointments", "final verdicts"];
        string[] snapshots = ["snapshots from disk", "snapshots from memory", "starts from a snapshot"];
        Assert.All(situations.Concat(snapshots), situation => Assert.NotEqual(0, counters[situation]));
    }

    [Fact, Trait("Category", "Long"), Trait("Category", "Release")]
    public void Many_seeds_keep_the_laws_and_break_each_rule_at_least_once()
    {
        var counters = RunSeeds(Plan.FirstWithRuledSpace + 16, Edition.Of(584, small: 184));
        Assert.All(TownRules.Reasons, reason => Assert.NotEqual(0, counters[$"reason: {reason}"]));
    }

    [Fact, Trait("Category", "Long")]
    public void A_simulation_with_a_ruled_space_is_deterministic_for_a_given_seed()
    {
        foreach (var plan in Enumerable.Range(Plan.FirstWithRuledSpace, 2).Select(Plan.Draw))
        {
            HostileRun.Of(plan, out string first);
            HostileRun.Of(plan, out string second);
            Assert.Equal(first, second);
        }
    }

    private static RuledCounters RunSeeds(int first, int count)
    {
        var counters = new RuledCounters();
        foreach (int seed in Enumerable.Range(first, count))
        {
            var found = RuledRun.Of(Plan.Draw(seed), out string history, counters);
            Assert.True(found is null, $"seed {seed}: {found}\n{history}");
        }
        return counters;
    }
}
