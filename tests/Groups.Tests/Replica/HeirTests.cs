using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>Which owners of another line count. The relay is restored without noticing it, and seals for Bob.</summary>
public sealed class HeirTests
{
    private readonly TestNetwork _network = TestNetwork.Started();
    private readonly TestNode _bob;

    public HeirTests() => _bob = _network.Join("bob1", Right.Manage);

    [Theory]
    [InlineData(false, false), InlineData(true, false), InlineData(false, true)]
    public void An_heir_heals_the_relay_with_her_phrase(bool hasJoinedSince, bool hasBobSeenHerBranch)
    {
        var hal = hasJoinedSince ? null : _network.Join("hal1");
        var backup = BackUp();
        hal ??= _network.Join("hal1");
        HandOver(Ann, hal);
        _network.Remove(Ann);
        hal.Take("h");
        Restore(backup);
        _network.Sync(Relay, hal);
        if (hasBobSeenHerBranch) _network.Sync(hal, _bob);
        Assert.True(hal.Replica.Condition.IsApart);
        Assert.Contains("has seen removed", hal.Actions.FollowSealer().Error?.Detail);

        TestNetwork.RequireDone(hal.TakeOver(Relay));
        _bob.Take("b");
        _network.Sync(Relay);

        Assert.All([hal, _bob], device => Assert.Equal(["b", "h"], device.FinalSeats.Keys));
        Assert.Equal(Right.None, Relay.Roster.RightOf(Ann.Person!.Id));
    }

    [Fact]
    public void A_user_can_follow_a_line_with_the_heir_of_an_owner_who_counts()
    {
        var (hal, backup) = (_network.Join("hal1"), Relay.Store.Copy());
        Array.ForEach([Ann, hal], device => _network.Disconnect(device));
        _network.Invite(_bob);
        Relay.Restart(backup);
        _network.Sync(Relay, Ann, hal);
        HandOver(Ann, hal);

        _network.Sync(Relay, _bob);
        _network.FollowSealer();

        Assert.Equal(Relay.Roster.Head.Id, _bob.Roster.Head.Id);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void The_heir_of_a_former_owner_does_not_count_even_on_a_line_that_removes_that_owner_too(bool removes)
    {
        var (eve, alias) = (_network.Join("eve1", Right.Own), _network.Join("alias1"));
        Array.ForEach([eve, alias], device => _network.Disconnect(device));
        TestNetwork.RequireDone(Ann.Remove(eve));
        TestNetwork.RequireDone(eve.TakeOver(eve));
        _network.Sync(eve, alias);
        MakeOwner(eve, alias);
        if (removes) TestNetwork.RequireDone(eve.Remove(eve));
        TestNetwork.RequireDone(alias.TakeOver(alias));

        _network.Sync(alias, Relay, _bob);

        Assert.All([Relay, _bob], node => Assert.Equal(Relay.Key, node.Roster.Sealer));
    }

    [Fact]
    public void A_former_owner_is_no_heir_by_her_grant_on_a_branch_that_lacks_her_removal()
    {
        var (eve, backup) = (_network.Join("eve1"), Relay.Store.Copy());
        var (ofAnn, ofEve) = (Ann.Store.Copy(), eve.Store.Copy());
        MakeOwner(Ann, eve);
        TestNetwork.RequireDone(Ann.Remove(eve, Right.Write));
        Relay.Restart(backup);
        Ann.Restart(ofAnn);
        eve.Restart(ofEve);
        _network.Sync(Relay, Ann, eve);
        MakeOwner(Ann, eve);
        TestNetwork.RequireDone(eve.TakeOver(eve));

        _network.Sync(eve, _bob);

        Assert.Equal(Relay.Key, _bob.Roster.Sealer);
    }

    [Fact]
    public void A_doubted_owner_gains_no_heir_by_leaving_on_another_branch()
    {
        var (hal, backup) = (_network.Join("hal1"), BackUp());
        HandOver(Ann, hal);
        Restore(backup);
        _bob.Replica.Parts.Doubts.Add(_bob.Roster.FindMember(Ann.Person!.Id)!);
        _network.Sync(hal, _bob);
        Assert.True(_bob.Replica.Parts.Doubts.Suspects(Ann.Person.Id, hal.Roster));

        TestNetwork.RequireDone(hal.TakeOver(hal));

        Assert.Equal(Relay.Key, _bob.Roster.Sealer);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private static void MakeOwner(TestNode owner, TestNode heir) =>
        TestNetwork.RequireDone(owner.Do(actions => actions.Give(heir.Person!.Id, Right.Own, [], owner.Person!.Phrase.Signing)));

    private static void HandOver(TestNode owner, TestNode heir)
    {
        MakeOwner(owner, heir);
        TestNetwork.RequireDone(owner.Remove(owner));
    }

    private MemoryGroupStore BackUp()
    {
        _network.Disconnect(_bob);
        return Relay.Store.Copy();
    }

    private void Restore(MemoryGroupStore backup)
    {
        _network.Sync(Relay);
        Relay.Restart(backup);
        _network.Sync(Relay, _bob);
        _network.Invite(_bob);
    }
}
