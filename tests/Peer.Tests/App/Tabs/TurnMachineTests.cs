using Hhs.Loop;
using static System.TimeSpan;

namespace Hhs.Peer.Tests.App.Tabs;

/// <summary>The turns of tabs, on a virtual clock.</summary>
public sealed class TurnMachineTests
{
    [Theory, InlineData(true), InlineData(false)]
    public void After_any_faults_all_calls_end_and_the_store_rests_in_the_tab_that_was_used_last(bool freezes)
    {
        int steals = 0;
        for (int seed = 0; seed < 150; seed++)
        {
            var (tabs, random) = (new SimulatedTabs(2 + (seed % 3), seed), new Random(seed));
            tabs.Fails = () => random.Next(30) == 0;
            for (int step = 0; step < 30; step++)
            {
                var tab = tabs.All[random.Next(tabs.All.Count)];
                switch (random.Next(6))
                {
                    case 0: tab.Raise(TabEvent.Used); break;
                    case 1: tab.Raise(TabEvent.Hidden); break;
                    case 2: tab.IsThrottled = !tab.IsThrottled; break;
                    case 3 when freezes: tab.Freeze(FromSeconds(random.Next(20))); break;
                    default: tab.Write(random.Next(3) == 0 ? 500 : 3); break;
                }
                tabs.Run(FromMilliseconds(random.Next(3000)));
            }
            tabs.Fails = () => false;
            Assert.True(tabs.RunUntil(() => tabs.All.All(tab => tab.Writes == 0), FromMinutes(5)), $"seed {seed}: a call hangs");
            tabs.Run(FromSeconds(30));

            var last = tabs.All[seed % tabs.All.Count];
            last.Raise(TabEvent.Used);
            tabs.Run(FromSeconds(90));
            int turns = tabs.Turns;
            tabs.Run(FromSeconds(30));
            Assert.True(last.Phase == TurnPhase.Holding && tabs.Turns == turns, $"seed {seed}: the store does not rest in the used tab");
            foreach (var tab in tabs.All) tab.Stop();
            Assert.True(tabs.RunUntil(() => tabs.All.All(tab => tab.Phase == TurnPhase.Stopped), FromSeconds(2)), $"seed {seed}: a tab does not stop");
            steals += tabs.Steals;
        }
        Assert.Equal(freezes, steals > 0);
    }

    [Fact]
    public void Two_tabs_that_write_at_once_need_one_turn_each()
    {
        var tabs = new SimulatedTabs(2, seed: 1);
        foreach (var tab in tabs.All) tab.Write(40);

        Assert.True(tabs.RunUntil(() => tabs.All.All(tab => tab.Writes == 0), FromMinutes(1)));

        Assert.Equal([1, 1], tabs.All.Select(tab => tab.Turns));
    }

    [Fact]
    public void A_tab_that_never_stops_writing_keeps_another_waiting_only_for_a_limited_time()
    {
        var tabs = new SimulatedTabs(2, seed: 1);
        tabs.All[0].Write(1_000_000);
        tabs.Run(FromSeconds(1));
        tabs.All[1].Write(1);

        Assert.True(tabs.RunUntil(() => tabs.All[1].Writes == 0, new TurnTimings().RecallLimit + FromSeconds(1)));
        Assert.Equal(0, tabs.Steals);
    }

    [Fact]
    public void A_frozen_holder_loses_the_store_after_its_timeout_and_not_before()
    {
        var tabs = new SimulatedTabs(2, seed: 1);
        tabs.All[0].Write(1);
        tabs.Run(FromSeconds(1));
        tabs.All[0].Freeze(FromHours(1));
        tabs.All[1].Write(1);

        Assert.False(tabs.RunUntil(() => tabs.Steals > 0, new TurnTimings().StealAfter - FromSeconds(1)));
        Assert.True(tabs.RunUntil(() => tabs.All[1].Writes == 0, FromSeconds(2)));
    }

    [Fact]
    public void Tabs_whose_loading_blocks_them_longer_than_the_timeout_still_finish()
    {
        var tabs = new SimulatedTabs(2, seed: 1) { OpeningTime = FromSeconds(12), OpeningBlocks = true };
        foreach (var tab in tabs.All) tab.Write(1);

        Assert.True(tabs.RunUntil(() => tabs.All.All(tab => tab.Writes == 0), FromMinutes(3)));
    }

    [Theory, InlineData(TabEvent.Used), InlineData(TabEvent.Hidden)]
    internal void A_hidden_tab_that_polls_takes_the_store_less_and_less_often(TabEvent otherTab)
    {
        var tabs = new SimulatedTabs(2, seed: 1);
        tabs.All[0].Raise(otherTab);

        Poll(tabs, FromHours(1));

        Assert.InRange(tabs.All[1].Turns, 6, 10);
    }

    [Theory, InlineData("a write"), InlineData("the user"), InlineData("a free store")]
    public void A_delayed_read_runs_at_once_after(string cause)
    {
        var tabs = new SimulatedTabs(2, seed: 1);
        var (used, hidden) = (tabs.All[0], tabs.All[1]);
        used.Raise(TabEvent.Used);
        Poll(tabs, FromSeconds(20));
        Assert.False(tabs.RunUntil(() => !hidden.IsReading, FromSeconds(10)));

        if (cause == "a write") hidden.Write(1);
        else if (cause == "the user") hidden.Raise(TabEvent.Used);
        else used.Stop();

        Assert.True(tabs.RunUntil(() => !hidden.IsReading, FromSeconds(3)));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Only_a_visible_window_takes_a_turn_for_new_entries(bool isVisible)
    {
        var tabs = new SimulatedTabs(2, seed: 1);
        var (beside, used) = (tabs.All[0], tabs.All[1]);
        beside.Raise(TabEvent.Used);
        tabs.Run(FromSeconds(5));
        if (!isVisible) beside.Raise(TabEvent.Hidden);
        used.Raise(TabEvent.Used);
        tabs.Run(FromMinutes(1));

        beside.Raise(TabEvent.OtherHasNews);
        tabs.Run(FromMinutes(1));

        Assert.Equal((isVisible ? 2 : 1, TurnPhase.Holding), (beside.Turns, used.Phase));
    }

    [Fact]
    public void A_store_that_keeps_failing_is_opened_less_and_less_often()
    {
        var tabs = new SimulatedTabs(1, seed: 1) { Fails = () => true };
        tabs.All[0].Raise(TabEvent.Used);

        tabs.Run(FromMinutes(10));

        Assert.InRange(tabs.Turns, 10, 15);
    }

    private static void Poll(SimulatedTabs tabs, TimeSpan duration)
    {
        for (var end = tabs.Now + duration; tabs.Now < end; tabs.Run(FromSeconds(2)))
        {
            foreach (var tab in tabs.All) tab.Read();
        }
    }
}
