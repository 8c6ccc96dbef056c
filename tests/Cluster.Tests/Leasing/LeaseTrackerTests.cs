using Akka.Cluster;

namespace Hhs.Cluster.Tests.Leasing;

/// <summary>The decisions of node a. Each letter of a view is a node.</summary>
public sealed class LeaseTrackerTests
{
    private const int ExpiryReads = 5, SeedReads = 3;
    private static readonly ClusterView Starting = View("", "", SideSize.Half) with { Status = MemberStatus.Removed };
    private static readonly ClusterView Whole = View("abc", "abc", SideSize.Majority);
    private static readonly ClusterView Half = View("ab", "a", SideSize.Half);
    private readonly LeaseTracker _tracker = new("a", ExpiryReads, SeedReads);
    private long _counter;

    [Fact]
    public void A_starting_node_takes_a_free_lease_after_its_seeds_have_had_time_to_answer() =>
        Assert.Equal(SeedReads, WaitsBeforeWrite(_tracker, LeaseRecord.Free, Starting));

    [Theory]
    [InlineData("a#1 7", ExpiryReads + 2)]
    [InlineData("b#1 7", (2 * ExpiryReads) + 2)]
    [InlineData("#\n\0", (2 * ExpiryReads) + 2)]
    public void A_starting_node_waits_longer_than_a_member_and_longest_for_a_holder_that_may_only_be_stalled(string text, int waits)
    {
        Assert.Equal(ExpiryReads, WaitsBeforeWrite(new("a", ExpiryReads, SeedReads), new(text), Whole));
        Assert.Equal(waits, WaitsBeforeWrite(_tracker, new(text), Starting));
    }

    [Fact]
    public void A_starting_node_keeps_trying_to_join_a_holder_that_renews_the_lease()
    {
        Assert.Equal(LeaseStep.Wait, Renewed("b", Starting));
        for (int i = 0; i < 20; i++) Assert.Equal(LeaseStep.Join, Renewed("b", Starting));
    }

    [Fact]
    public void A_joining_member_takes_no_lease() => Assert.Null(WaitsBeforeWrite(_tracker, LeaseRecord.Free, Whole with { Status = MemberStatus.Joining }));

    [Fact]
    public void A_leaving_member_takes_the_lease_of_a_dead_node_so_that_it_can_remove_that_node_and_leave() =>
        Assert.Equal(ExpiryReads, WaitsBeforeWrite(_tracker, LeaseRecord.Of("b", 7), Half with { Status = MemberStatus.Leaving }));

    [Fact]
    public void No_member_takes_a_lease_that_another_member_renews()
    {
        foreach (var view in (ClusterView[])[Whole, Half])
        {
            for (int i = 0; i < 20; i++) Assert.Equal(LeaseStep.Wait, Renewed("b", view));
        }
    }

    [Fact]
    public void A_node_stops_when_a_node_of_another_cluster_renews_the_lease()
    {
        Assert.Equal(LeaseStep.Write, Renewed("a", Whole));
        Assert.Equal(LeaseStep.Wait, Renewed("x", Whole));
        Assert.Equal(LeaseStep.Stop, Renewed("x", Whole));
    }

    [Fact]
    public void A_node_that_has_just_joined_does_not_stop_before_it_knows_the_holder()
    {
        Renewed("b", Starting);
        var joining = View("a", "a", SideSize.Half) with { Status = MemberStatus.Joining };
        for (int i = 0; i < 3; i++) Assert.Equal(LeaseStep.Wait, Renewed("b", joining));
    }

    [Fact]
    public void A_cluster_takes_the_lease_from_a_live_holder_that_it_has_removed()
    {
        Assert.Equal(LeaseStep.Wait, Renewed("c", View("abc", "ab", SideSize.Majority)));
        Assert.Equal(LeaseStep.Write, Renewed("c", View("ab", "ab", SideSize.Majority)));
    }

    [Fact]
    public void A_node_does_not_take_the_lease_back_from_members_that_it_had_removed_before()
    {
        var alone = View("a", "a", SideSize.Majority);
        Renewed("a", Half);
        Renewed("a", alone);
        Assert.Equal([LeaseStep.Wait, LeaseStep.Stop], (LeaseStep[])[Renewed("b", alone), Renewed("b", alone)]);
    }

    [Fact]
    public void One_of_two_nodes_ends_if_the_other_renews_the_lease()
    {
        Renewed("b", Half);
        Assert.Null(_tracker.GoesOn(Half));
        Renewed("b", Half);
        Assert.False(_tracker.GoesOn(Half));
    }

    [Fact]
    public void One_of_two_nodes_goes_on_once_it_has_taken_the_expired_lease()
    {
        Assert.NotNull(WaitsBeforeWrite(_tracker, LeaseRecord.Of("b", 7), Half));
        Assert.Null(_tracker.GoesOn(Half));
        Renewed("a", Half);
        Assert.True(_tracker.GoesOn(Half));
    }

    [Fact]
    public void The_survivor_of_two_nodes_goes_on_if_a_failover_of_the_database_sets_the_counter_back()
    {
        _tracker.Observe(LeaseRecord.Of("b", 9), Half);
        _tracker.Observe(LeaseRecord.Of("b", 7), Half);

        Assert.Null(_tracker.GoesOn(Half));
        Assert.NotNull(WaitsBeforeWrite(_tracker, LeaseRecord.Of("b", 7), Half));
    }

    private LeaseStep Renewed(string holder, ClusterView view) => _tracker.Observe(LeaseRecord.Of(holder, ++_counter), view);

    private static int? WaitsBeforeWrite(LeaseTracker tracker, LeaseRecord lease, ClusterView view)
    {
        for (int waits = 0; waits < 100; waits++)
        {
            var step = tracker.Observe(lease, view);
            if (step == LeaseStep.Write) return waits;
            Assert.Equal(LeaseStep.Wait, step);
        }
        return null;
    }

    private static ClusterView View(string members, string side, SideSize size) => new(MemberStatus.Up, Ids(members), Ids(side), size);

    private static HashSet<string> Ids(string letters) => [.. letters.Select(letter => $"{letter}")];
}
