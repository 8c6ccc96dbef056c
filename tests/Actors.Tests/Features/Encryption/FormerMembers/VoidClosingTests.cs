using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private.FormerMembers;

/// <summary>The manager Max closes an invitation that has leaked to Eve. She joins on the version before, and the closing becomes void.</summary>
public sealed class VoidClosingTests
{
    private readonly SignedLog _log = new();
    private readonly User _bob = new("Bob"), _eve = new("Eve"), _max = new("Max");
    private readonly MemberSecret _link = User.SecretOf("link");

    public VoidClosingTests() => _log.Add(_max, Right.Manage);

    [Theory]
    [InlineData(false, false), InlineData(false, true), InlineData(true, false)]
    public void A_revoked_invitation_gives_no_key_if_the_owner_concurrently_takes_the_managers_right(bool removesMax, bool ownerHasJoin)
    {
        var (open, joined) = CloseBesideJoin();

        _log.Decide(_log.Ann.Device, ownerHasJoin ? joined : open, removesMax ? _max.Removal : DemotionOfMax);

        AssertOnlyEveIsShutOut();
    }

    [Fact]
    public void A_revoked_invitation_gives_no_key_if_the_manager_then_revokes_the_device_that_closed_it()
    {
        var (open, _) = CloseBesideJoin();

        _log.Decide(_max.Person, open, _max.Strike);

        AssertOnlyEveIsShutOut();
    }

    [Theory]
    [InlineData(false, false), InlineData(false, true), InlineData(true, false), InlineData(true, true)]
    public void A_thief_gets_no_key_by_voiding_the_closing_of_the_stolen_devices_invitation(bool removesMax, bool joinsFirst)
    {
        User tablet = new(_log.Ann.Person, User.SecretOf("tablet"));
        _log.Add(tablet, Right.Read);
        _log.Decide(tablet.Device, _log.Heads, _log.Opening("link"));
        var open = _log.Join(_bob, "link");
        _log.Decide(_log.Ann.Device, open, tablet.Strike);
        _log.Tend(_max);

        var joined = _log.JoinOn(open, _eve, "link");
        _log.Decide(tablet.Device, joinsFirst ? joined : open, removesMax ? _max.Removal : DemotionOfMax);

        AssertOnlyEveIsShutOut();
    }

    [Fact]
    public void A_guest_who_joined_beside_a_void_closing_reads_once_a_manager_adds_her()
    {
        var (open, _) = CloseBesideJoin();
        _log.Decide(_log.Ann.Device, open, _max.Removal);

        _log.Run(_log.Ann, new MemberMessages.LetInKnown(_eve.Person.Id, Right.None));

        Assert.True(_log.Opens(_log.Post(_log.Ann), _eve.Device));
    }

    private AccessChange DemotionOfMax => new AccessChange.Takes(_max.Person.Id, Right.Manage);

    private (Position Open, Position Joined) CloseBesideJoin()
    {
        _log.Invite("link");
        var open = _log.Join(_bob, "link");
        _log.Run(_max, new LinkMessages.Close(_link.Id));
        return (open, _log.JoinOn(open, _eve, "link"));
    }

    private void AssertOnlyEveIsShutOut()
    {
        _log.Tend(_log.Ann);
        var epoch = _log.Post(_log.Ann);
        Assert.False(_log.Opens(epoch, _eve.Device, _link));
        Assert.True(_log.Opens(epoch, _bob.Device));
        Assert.Equal([_eve.Person.Id], new MemberRoster(_log.Outer, _log.Log.FrontierVersion).ShutOutMembers);
    }
}
