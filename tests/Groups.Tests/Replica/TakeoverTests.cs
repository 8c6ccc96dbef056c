using Hhs.Model;

namespace Hhs.Groups.Tests.Replica;

public sealed class TakeoverTests
{
    [Fact]
    public void A_restored_relay_takes_its_seals_back_from_a_device_before_it_seals()
    {
        var network = TestNetwork.Started();
        var backup = network.Relay.Store.Copy();
        var bob = network.Join("bob1");
        bob.Take("a");
        network.Settle();
        network.Relay.Restart(backup);

        bob.Take("b");
        network.Connect(bob, network.Relay);
        network.Settle();
        network.Sync(network.Relay, network.Ann);

        Assert.Equal(["a", "b"], bob.FinalSeats.Keys);
        Assert.Single(bob.Roster.Reigns);
    }

    [Fact]
    public void An_owner_moves_the_group_to_a_new_relay_and_a_lost_removal_is_sealed_again()
    {
        var network = TestNetwork.Started();
        var (ann, mia, eve) = (network.Ann, network.Join("mia1", Right.Manage), network.Join("eve1"));
        network.Disconnect(ann);
        mia.Do(actions => actions.Take(eve.Person!.Id, Right.None));
        mia.Take("m");
        network.Settle();
        network.Disconnect(network.Relay);

        var next = network.AddRelay("next relay");
        TestNetwork.RequireDone(ann.Do(actions => actions.TakeOver(ann.Person!.Phrase.Signing, next.Key)));
        network.Connect(ann, next);
        network.Settle();
        network.Connect(mia, next);
        network.Wait(TimeSpan.FromMinutes(1));
        network.PutBack();

        Assert.Equal(Right.None, ann.Roster.RightOf(eve.Person!.Id));
        Assert.All([ann, mia], node => Assert.Equal(["m"], node.FinalSeats.Keys));
    }

    [Fact]
    public void A_former_owner_cannot_take_a_device_back_to_a_seal_before_her_removal()
    {
        var network = TestNetwork.Started();
        var (ann, eve) = (network.Ann, network.Join("eve1", Right.Own));
        network.Disconnect(eve);
        TestNetwork.RequireDone(ann.Do(actions => actions.Take(eve.Person!.Id, Right.None, ann.Person!.Phrase.Signing)));
        TestNetwork.RequireDone(eve.Do(actions => actions.TakeOver(eve.Person!.Phrase.Signing, eve.Key)));

        network.Connect(eve, ann);
        network.Connect(eve, network.Relay);
        network.Wait(TimeSpan.FromMinutes(1));

        Assert.All([ann, network.Relay], node => Assert.Single(node.Roster.Reigns));
    }

    [Fact]
    public void A_final_write_that_a_takeover_has_undone_is_listed_after_a_restart_in_between()
    {
        var network = TestNetwork.Started();
        var (ann, bob) = (network.Ann, network.Join("bob1"));
        var backup = network.Relay.Store.Copy();
        network.Disconnect(ann);
        bob.Take("b");
        network.Settle();
        network.Relay.Restart(backup);
        network.Connect(ann, network.Relay);
        ann.Take("a");
        network.Settle();
        ann.Do(actions => actions.TakeOver(ann.Person!.Phrase.Signing, network.Relay.Key));

        network.Connect(bob, network.Relay);
        while (bob.Roster.Reigns.Count == 1) Assert.True(network.DeliverOne());
        bob.Restart();
        network.Connect(bob, network.Relay);
        network.Wait(TimeSpan.FromMinutes(1));
        network.PutBack();

        Assert.Equal(["a", "b"], ann.FinalSeats.Keys);
    }

    [Fact]
    public void A_peer_that_shows_an_undone_seal_and_delivers_nothing_does_not_delay_the_sealer()
    {
        var network = TestNetwork.Started();
        var ann = network.Ann;
        var mia = network.Join("mia1", Right.Manage);
        network.Disconnect(ann);
        for (int i = 0; i < 5; i++) network.Invite(mia);
        var undone = mia.Replica.RosterLog.SealOf(mia.Roster.Head)!;
        network.Disconnect(mia);
        ann.Do(actions => actions.TakeOver(ann.Person!.Phrase.Signing, network.Relay.Key));
        network.Connect(ann, network.Relay);
        network.Settle();

        var (sync, silent) = (network.Relay.Replica.Sync, new Protocols.PeerId("silent"));
        sync.Join(silent, mia.Key);
        sync.Receive(silent, new GroupMessage.Status(new(undone.Id, null)) { HeadSeal = undone }, length: 1);
        ann.Take("a");
        network.Settle();

        Assert.Equal(["a"], ann.FinalSeats.Keys);
    }
}
