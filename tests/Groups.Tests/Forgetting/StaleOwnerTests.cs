using Hhs.Model;
using Hhs.Model.Settling;

namespace Hhs.Groups.Tests.Forgetting;

/// <summary>An owner's device lacks final writes that their authors have dropped, and so cannot send again.</summary>
public sealed class StaleOwnerTests
{
    [Theory]
    [InlineData(true), InlineData(false)]
    public void An_owners_device_declines_a_takeover_that_lacks_dropped_writes_and_her_own_takeover_keeps_both_lines_writes(bool forgets)
    {
        var (network, ann, bob, olga) = WithStaleOlga(forgets);
        network.Remove(network.Relay);
        var next = network.AddRelay("next relay");
        Insist(network, olga, next);
        olga.Take("o");
        network.Sync(next, olga, bob, ann);
        ann.Restart();
        network.Sync(next, ann);
        Assert.Equal(["b"], ann.FinalSeats.Keys);
        Assert.Contains(TroublesOf(network, ann), trouble => trouble.Kind == GroupTroubleKind.Ahead);

        TestNetwork.RequireDone(ann.TakeOver(next));
        network.Sync(next);
        network.PutBack();
        Assert.All([ann, bob, olga], device => Assert.Equal(["b", "o"], device.FinalSeats.Keys));
        Assert.Empty(TroublesOf(network, ann));
    }

    [Fact]
    public void The_sealer_delays_an_erasure_while_an_owners_device_has_writes_that_its_line_lacks()
    {
        var (network, ann, bob, olga) = WithStaleOlga(forgets: true);
        olga.Take("o");
        olga.TakeOver(network.Relay);
        network.Sync(network.Relay, olga);
        var erasure = olga.Do(actions => actions.Forget());
        Assert.False(erasure.IsDone);

        TestNetwork.RequireDone(ann.TakeOver(network.Relay));
        network.Sync(network.Relay);
        network.PutBack();

        Assert.Equal(ForgetRequest.WentBack, erasure.Error);
        Assert.All([ann, bob, olga], device => Assert.Equal(["b", "o"], device.FinalSeats.Keys));
    }

    [Fact]
    public void A_refusal_on_an_undone_line_becomes_an_unknown_outcome_if_the_next_base_has_passed_the_write()
    {
        var (network, ann, bob, olga) = WithStaleOlga(forgets: true);
        network.Disconnect(ann);
        var write = bob.Take("c");
        Assert.True(network.DeliverOne());
        network.Disconnect(bob);
        network.Sync(network.Relay, ann);
        olga.Take("c");
        olga.TakeOver(network.Relay);
        network.Sync(network.Relay, olga);
        network.Sync(network.Relay, bob);
        Assert.IsType<SettledReason.ConditionFails>(bob.Review[write]);

        network.Disconnect(bob);
        ann.TakeOver(network.Relay);
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        network.Sync(network.Relay, bob);
        Assert.Equal($"{bob.Person!.Id}", bob.FinalSeats["c"]);
        Assert.Equal(Outbox.OutcomeUnknown, bob.Review[write]);
    }

    [Fact]
    public void An_owner_can_give_up_the_writes_that_a_takeover_lacks()
    {
        var (network, ann, _, olga) = WithStaleOlga(forgets: true);
        olga.TakeOver(network.Relay);
        network.Sync(network.Relay, olga);
        Assert.NotEqual(olga.Roster.Head.Id, ann.Roster.Head.Id);

        ann.Do(actions => actions.FollowDeclinedTakeover());
        Assert.Equal(olga.Roster.Head.Id, ann.Roster.Head.Id);
        Assert.Empty(TroublesOf(network, ann));
    }

    [Fact]
    public void A_takeover_is_refused_after_thirty_days_away_so_that_members_can_bring_their_items_to_the_new_relay()
    {
        var (network, ann, bob, olga) = WithStaleOlga(forgets: false);
        Array.ForEach([network.Relay, ann], network.Remove);
        var next = network.AddRelay("next relay");
        Assert.Contains("thirty days", olga.TakeOver(next).Error?.Detail);

        network.Sync(next, bob, olga);
        Insist(network, olga, next);
        network.Sync(next);
        Assert.All([bob, olga], device => Assert.Equal(["b"], device.FinalSeats.Keys));
    }

    [Fact]
    public void A_takeover_is_refused_for_a_minute_if_the_device_has_not_read_up_to_a_base_with_now()
    {
        var (network, _, _, olga) = WithStaleOlga(forgets: true);
        network.Connect(olga, network.Relay);
        while (olga.Roster.ForgottenAt is null) Assert.True(network.DeliverOne());
        network.Disconnect(olga);

        Assert.Contains("lacks final writes", olga.TakeOver(olga).Error?.Detail);
        Assert.NotNull(olga.TakeOver(olga).Error);
        olga.Restart();
        network.Wait(TimeSpan.FromMinutes(1));
        TestNetwork.RequireDone(olga.TakeOver(olga));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void An_owners_device_on_the_lost_branch_catches_up_with_a_base_with_now_before_it_repairs(bool forksRoster)
    {
        var network = TestNetwork.Started();
        var (ann, bob, olga) = (network.Ann, network.Join("bob1"), network.Join("olga1", Right.Own));
        var backup = network.Relay.Store.Copy();
        Array.ForEach([ann, bob], device => network.Disconnect(device));
        olga.Take("1");
        network.Settle();
        olga.Take("2");
        network.Settle();
        if (forksRoster) olga.Do(actions => actions.EndChapter());
        network.Relay.Restart(backup);
        bob.Take("b");
        network.Sync(network.Relay, ann, bob);
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        network.Remove(ann);

        network.Sync(network.Relay, olga);
        network.PutBack();
        Assert.All([bob, olga], device => Assert.Equal(["1", "2", "b"], device.FinalSeats.Keys));
    }

    [Theory]
    [InlineData(0), InlineData(1), InlineData(2)]
    public void A_sealing_owners_device_that_is_restored_from_before_a_base_with_now_gets_the_items_from_a_member(int forkedLogs)
    {
        var network = TestNetwork.Started(sealer: "ann1");
        var (ann, bob) = (network.Ann, network.Join("bob1", through: network.Ann));
        network.Remove(network.Relay);
        var backup = ann.Store.Copy();
        bob.Take("b");
        network.Settle();
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));

        ann.Restart(backup);
        if (forkedLogs > 0) ann.Take("a");
        if (forkedLogs > 1) ann.Do(actions => actions.EndChapter());
        network.Sync(ann, bob);
        network.PutBack();
        Assert.All([ann, bob], device => Assert.Equal(forkedLogs > 0 ? ["a", "b"] : ["b"], device.FinalSeats.Keys));
    }

    [Fact]
    public void A_refusal_on_an_undone_branch_of_a_kept_chapter_becomes_an_unknown_outcome()
    {
        var network = TestNetwork.Started();
        var (ann, bob, eve) = (network.Ann, network.Join("bob1"), network.Join("eve1"));
        network.Disconnect(bob);
        var write = bob.Take("c");
        network.Disconnect(ann);
        var backup = network.Relay.Store.Copy();
        network.Sync(ann, bob);
        network.Disconnect(bob);
        eve.Take("c");
        network.Sync(network.Relay, bob);
        Assert.IsType<SettledReason.ConditionFails>(bob.Review[write]);

        // The restored relay gets Bob's write from Ann, and seals it first.
        network.Relay.Restart(backup);
        network.Sync(network.Relay, ann);
        TestNetwork.RequireDone(ann.TakeOver(network.Relay));
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        network.Sync(network.Relay, bob);

        Assert.Equal($"{bob.Person!.Id}", bob.FinalSeats["c"]);
        Assert.Equal(Outbox.OutcomeUnknown, bob.Review[write]);
    }

    // Olga's device is away while Bob takes a seat, and the others drop that write.
    private static (TestNetwork Network, TestNode Ann, TestNode Bob, TestNode Olga) WithStaleOlga(bool forgets)
    {
        var network = TestNetwork.Started();
        var (bob, olga) = (network.Join("bob1"), network.Join("olga1", Right.Own));
        network.Disconnect(olga);
        olga.Advance();
        bob.Take("b");
        network.Settle();
        if (forgets) TestNetwork.RequireDone(network.Ann.Do(actions => actions.Forget()));
        for (int day = 0; day < (forgets ? 0 : 65); day++)
        {
            network.Skip(TimeSpan.FromDays(1));
            foreach (var node in network.Nodes) node.Advance();
            network.Settle();
        }
        Assert.Empty(bob.Replica.History());
        return (network, network.Ann, bob, olga);
    }

    private static void Insist(TestNetwork network, TestNode owner, TestNode sealer)
    {
        if (owner.TakeOver(sealer).Error is null) return;
        network.Wait(TimeSpan.FromMinutes(1));
        TestNetwork.RequireDone(owner.TakeOver(sealer));
    }

    private static IReadOnlyList<GroupTrouble> TroublesOf(TestNetwork network, TestNode node) => GroupTroubles.StatusOf(node.Replica, network.UtcNow).Troubles;
}
