using Hhs.Model;

namespace Hhs.Groups.Tests;

public sealed class DoubtTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_device_shares_nothing_with_a_member_whom_a_takeover_brings_back_until_its_user_agrees()
    {
        var (mia, eve) = UndoRemoval();
        mia.Restart();
        mia.Take("m");
        _network.Sync(_network.Relay, mia);
        Assert.Equal([eve.Person!.Id], mia.Replica.Condition.Doubted);
        Assert.Empty(eve.Seats);

        mia.Do(actions => actions.EndDoubts(mia.Replica.Condition.Doubts));
        Assert.Equal(["m"], eve.Seats.Keys);
    }

    [Fact]
    public void Ending_the_doubts_that_the_user_has_seen_keeps_a_later_doubt_about_the_same_person()
    {
        var (mia, eve) = UndoRemoval();
        var seen = mia.Replica.Condition;
        eve.Do(actions => actions.AddCard(eve.Person!.CardOf("eve2")));
        Assert.Equal(seen.Doubted, mia.Replica.Condition.Doubted);
        Assert.False(seen.IsSameAs(mia.Replica.Condition));

        mia.Do(actions => actions.EndDoubts(seen.Doubts));
        mia.Take("m");
        _network.Settle();

        Assert.Equal([new(TestPerson.KeyOf("eve2"))], mia.Replica.Parts.Doubts.Doubted);
        Assert.Empty(eve.Seats);
    }

    [Fact]
    public void A_doubt_spreads_to_the_devices_that_the_doubted_member_brings_in_and_ends_with_her_removal()
    {
        var (mia, eve) = UndoRemoval();
        eve.Do(actions => actions.AddCard(eve.Person!.CardOf("eve2")));
        Assert.Contains(new(TestPerson.KeyOf("eve2")), mia.Replica.Parts.Doubts.Doubted);

        Ann.Remove(eve);
        Assert.False(mia.Replica.Condition.IsHoldingBack);
    }

    [Fact]
    public void A_doubt_survives_a_takeover_that_drops_its_subject_for_a_while()
    {
        var (bob, eve) = (_network.Join("bob1"), _network.Join("eve1", Right.Manage));
        var before = Ann.Store.Copy();
        AdmitAliasBesideRemoval(bob, eve);
        var withAlias = Ann.Store.Copy();

        // Bob's own removal of Eve must not be the reason for his last doubt, so he accepts her in between.
        TakeOverAlone(before, times: 1, bob);
        bob.Do(actions => actions.EndDoubts(bob.Replica.Condition.Doubts));
        TakeOverAlone(withAlias, times: 2, bob);
        Assert.Contains(TestPerson.KeyOf("cat"), bob.Replica.Condition.Doubted);
    }

    [Fact]
    public void A_device_doubts_a_newcomer_whom_a_manager_admits_while_her_removal_waits()
    {
        var (bob, eve) = (_network.Join("bob1"), _network.Join("eve1", Right.Manage));
        AdmitAliasBesideRemoval(bob, eve);
        Assert.Equal([TestPerson.KeyOf("cat")], bob.Replica.Condition.Doubted);
    }

    [Fact]
    public void A_device_doubts_the_newcomers_that_a_removed_manager_has_admitted_on_the_takeovers_line()
    {
        var (bob, eve) = (_network.Join("bob1", Right.Own), _network.Join("eve1", Right.Manage));
        var (backup, cat) = (_network.Relay.Store.Copy(), new TestPerson("cat"));
        Array.ForEach([Ann, eve], node => _network.Disconnect(node));
        bob.Remove(eve);
        _network.Relay.Restart(backup);
        eve.Do(actions => actions.Give(cat.Id, Right.Read, [cat.CardOf("cat1")]));
        _network.Sync(_network.Relay, Ann, eve);
        Ann.TakeOver(_network.Relay);

        _network.Sync(_network.Relay, bob);
        Assert.Equal([cat.Id], bob.Replica.Condition.Doubted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_owner_whom_a_takeover_brings_back_cannot_take_over_a_device_that_saw_her_lose_the_right(bool staysMember)
    {
        var (bob, eve) = (_network.Join("bob1", Right.Own), _network.Join("eve1", Right.Own));
        Array.ForEach([Ann, eve], node => _network.Disconnect(node));
        bob.Remove(eve, staysMember ? Right.Write : Right.None);
        _network.Disconnect(bob);
        Ann.TakeOver(_network.Relay);
        _network.Sync(Ann, bob, eve);
        _network.Disconnect(eve);

        TestNetwork.RequireDone(eve.TakeOver(eve));
        _network.Sync(bob, eve);
        Assert.Equal(_network.Relay.Key, bob.Roster.Sealer);
    }

    private TestNode Ann => _network.Ann;

    // The takeover also undoes Mia's appointment, so her removal of Eve cannot be sealed again.
    private (TestNode Mia, TestNode Eve) UndoRemoval()
    {
        var (bob, mia, eve) = (_network.Join("bob1", Right.Own), _network.Join("mia1"), _network.Join("eve1"));
        _network.Disconnect(Ann);
        bob.Do(actions => actions.Give(mia.Person!.Id, Right.Manage, []));
        mia.Remove(eve);
        Ann.TakeOver(_network.Relay);
        _network.Sync(_network.Relay, Ann);
        return (mia, eve);
    }

    private void AdmitAliasBesideRemoval(TestNode witness, TestNode manager)
    {
        var cat = new TestPerson("cat");
        Array.ForEach([Ann, witness], node => _network.Disconnect(node));
        _network.Connect(Ann, witness);
        Ann.Remove(manager);
        manager.Do(actions => actions.Give(cat.Id, Right.Read, [cat.CardOf("cat1")]));
        _network.Sync(_network.Relay, witness);
    }

    private void TakeOverAlone(MemoryGroupStore backup, int times, TestNode follower)
    {
        _network.Disconnect(follower);
        Ann.Restart(backup);
        for (int i = 0; i < times; i++) TestNetwork.RequireDone(Ann.TakeOver(_network.Relay));
        _network.Sync(Ann, follower);
    }
}
