using Hhs.Model;

namespace Hhs.Groups.Tests.Replica;

public sealed class MemberTests
{
    [Fact]
    public void A_removed_member_gets_no_later_block_and_her_offline_write_never_counts()
    {
        var network = TestNetwork.Started();
        var eve = network.Join("eve1");
        network.Disconnect(eve);
        var write = eve.Take("e");
        TestNetwork.RequireDone(network.Ann.Do(actions => actions.Take(eve.Person!.Id, Right.None)));
        network.Ann.Take("a");

        network.Connect(eve, network.Relay);
        network.Wait(TimeSpan.FromMinutes(1));

        Assert.True(eve.Replica.Own.WasRemoved);
        Assert.Equal(Outbox.Removed, eve.Review[write]);
        Assert.True(eve.Replica.ProgressWith(null) is { IsSynced: true, Untaken: 0 });
        Assert.Equal(0, eve.Replica.Parts.Logs.Chapters.Of(eve.Roster.Present).Count);
        Assert.Equal(["a"], network.Ann.FinalSeats.Keys);
    }

    [Fact]
    public void A_device_shares_no_write_while_it_knows_an_unsealed_removal()
    {
        var network = TestNetwork.Started();
        var (ann, bob, eve) = (network.Ann, network.Join("bob1"), network.Join("eve1"));
        network.Disconnect(network.Relay);
        network.Connect(ann, bob);
        network.Connect(bob, eve);
        ann.Do(actions => actions.Take(eve.Person!.Id, Right.None));
        bob.Take("b");
        network.Settle();
        Assert.True(bob.Replica.Condition.IsHoldingBack);
        Assert.Empty(eve.Seats);

        network.Connect(bob, network.Relay);
        network.Settle();

        Assert.Equal(["b"], ann.FinalSeats.Keys);
        Assert.Empty(eve.Seats);
    }

    [Fact]
    public void The_phrase_alone_brings_a_new_device_in_after_several_chapters()
    {
        var network = TestNetwork.Started();
        var (bob, eve) = (network.Join("bob1"), network.Join("eve1"));
        bob.Take("a");
        network.Ann.Do(actions => actions.Take(eve.Person!.Id, Right.None));
        network.Ann.Take("b");
        network.Settle();
        network.Disconnect(network.Relay);

        var laptop = network.AddDevice("bob2");
        network.Connect(laptop, network.Relay);
        network.Settle();
        TestNetwork.RequireDone(laptop.Recover());
        laptop.Restart();
        laptop.Free("a");
        network.Connect(laptop, network.Relay);
        network.Settle();

        Assert.Equal(["b"], laptop.FinalSeats.Keys);
    }

    [Fact]
    public void A_request_whose_chapter_has_ended_is_asked_again_unless_its_person_was_removed()
    {
        var network = TestNetwork.Started();
        var (mia, bob, eve) = (network.Join("mia1", Right.Manage), network.Join("bob1", Right.Read), network.Join("eve1", Right.Read));
        network.Disconnect(mia);
        var forBob = mia.Do(actions => actions.Give(bob.Person!.Id, Right.Write, []));
        var forEve = mia.Do(actions => actions.Give(eve.Person!.Id, Right.Write, eve.Cards));
        network.Ann.Do(actions => actions.Take(eve.Person!.Id, Right.None));

        network.Connect(mia, network.Relay);
        network.Settle();

        TestNetwork.RequireDone(forBob);
        Assert.Contains("removed the person", forEve.Error?.Detail, StringComparison.Ordinal);
        Assert.Equal(Right.None, network.Relay.Roster.RightOf(eve.Person!.Id));
    }

    [Fact]
    public void The_second_guest_of_a_link_for_one_is_told_that_it_is_used_up()
    {
        var network = TestNetwork.Started();
        var link = network.Invite(network.Ann);
        TestNode[] guests = [network.AddDevice("bob1"), network.AddDevice("eve1")];
        var joins = Array.ConvertAll(guests, guest => guest.Actions.Join(link, guest.Cards));

        foreach (var guest in guests) network.Connect(guest, network.Relay);
        network.Settle();

        Assert.All(joins, join => Assert.True(join.IsDone));
        Assert.Contains("used up", Assert.Single(joins, join => join.Error is not null).Error!.Value.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void After_the_removal_of_a_manager_a_newcomer_starts_at_a_new_base()
    {
        var network = TestNetwork.Started();
        var mia = network.Join("mia1", Right.Manage);
        mia.Take("a");
        network.Settle();
        network.Ann.Do(actions => actions.Take(mia.Person!.Id, Right.None));

        var bob = network.Join("bob1");

        Assert.Equal(["a"], bob.FinalSeats.Keys);
        Assert.Empty(bob.Verdicts);
    }
}
