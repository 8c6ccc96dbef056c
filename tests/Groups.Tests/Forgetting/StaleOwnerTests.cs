using Hhs.Model;
using Hhs.Model.Settling;

namespace Hhs.Groups.Tests.Forgetting;

/// <summary>An owner's device lacks final writes that their authors have dropped.</summary>
public sealed class StaleOwnerTests
{
    [Theory]
    [InlineData(true), InlineData(false)]
    public void All_devices_follow_her_takeover_and_list_the_dropped_writes_that_it_lacks(bool forgets)
    {
        var (network, ann, bob, olga) = WithStaleOlga(forgets);
        network.Remove(network.Relay);
        var next = network.AddRelay("next relay");
        TestNetwork.RequireDone(olga.TakeOver(next));
        olga.Take("o");
        network.Sync(next, olga, bob, ann);
        Assert.All([ann, bob], device => Assert.Contains("b", device.UndoneSeats.Keys));

        network.PutBack();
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
        network.Disconnect(ann);
        olga.Take("c");
        olga.TakeOver(network.Relay);
        network.Sync(network.Relay, olga);
        network.Sync(network.Relay, bob);
        Assert.IsType<SettledReason.ConditionFails>(bob.Review[write]);

        network.Disconnect(bob);
        for (int term = 1; term <= 2; term++) ann.TakeOver(network.Relay);
        network.Sync(network.Relay, ann);
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        network.Sync(network.Relay, bob);
        Assert.Equal($"{bob.Person!.Id}", bob.FinalSeats["c"]);
        Assert.Equal(Outbox.OutcomeUnknown, bob.Review[write]);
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
}
