using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>A link for several people may have been posted where all members see it. So it must not outlast a removal.</summary>
public sealed class SeenLinkTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_removed_member_cannot_return_under_another_name_by_a_link_that_she_has_only_seen()
    {
        var (eve, link) = (_network.Join("eve1"), _network.Invite(Ann, uses: 9));

        TestNetwork.RequireDone(Ann.Remove(eve));

        Assert.Contains("is closed", Join("zed1", link).Error?.Detail, StringComparison.Ordinal);
        Assert.Empty(_network.Relay.Roster.OpenLinks);
    }

    [Fact]
    public void The_removing_device_encrypts_nothing_for_the_link()
    {
        var (eve, link) = (_network.Join("eve1"), _network.Invite(Ann, uses: 9));

        Ann.Actions.Take(eve.Person!.Id, Right.None);
        var write = Ann.Take("a");
        _network.Settle();

        var (roster, chapters) = (_network.Relay.Roster, _network.Relay.Replica.Parts.Logs.Chapters);
        Assert.True(Ann.Verdicts[write].IsLive);
        var readable = roster.Chapters.Where(chapter => roster.ReaderAt(link.KeyId, chapter.Start) is not null);
        Assert.All(readable, chapter => Assert.Equal(0, chapters.CountOf(chapter)));
    }

    [Fact]
    public void A_guest_of_whom_the_removing_device_has_not_heard_stays_and_is_not_doubted()
    {
        var (eve, link) = (_network.Join("eve1"), _network.Invite(Ann, uses: 9));
        _network.Disconnect(Ann);
        TestNetwork.RequireDone(Join("gus1", link));
        Ann.Remove(eve);
        Ann.Take("a");

        _network.Sync(_network.Relay, Ann);

        Assert.Empty(Ann.Roster.OpenLinks);
        Assert.Equal(["a"], _network.Nodes.Single(node => node.Name == "gus1").FinalSeats.Keys);
    }

    [Fact]
    public void A_link_of_which_the_removing_device_has_not_heard_closes_too()
    {
        var (eve, mia) = (_network.Join("eve1"), _network.Join("mia1", Right.Manage));
        _network.Disconnect(Ann);
        var link = _network.Invite(mia, uses: 9);
        _network.Disconnect(mia);
        Ann.Remove(eve);

        _network.Sync(_network.Relay, Ann);

        Assert.False(_network.Relay.Roster.FindReader(link.KeyId)!.IsIn);
    }

    [Fact]
    public void The_thief_of_a_revoked_device_cannot_join_while_no_manager_is_online()
    {
        var (bob, link) = (_network.Join("bob1"), _network.Invite(Ann, uses: 9));
        TestNetwork.RequireDone(bob.Do(actions => actions.AddCard(bob.Person!.CardOf("bob2"))));
        _network.Disconnect(Ann);

        TestNetwork.RequireDone(bob.Do(actions => actions.Strike(bob.Person!.RevocationOf(TestPerson.KeyOf("bob2")))));

        Assert.Contains("is closed", Join("zed1", link).Error?.Detail, StringComparison.Ordinal);
        _network.Sync(_network.Relay, Ann);
        Assert.Empty(_network.Relay.Roster.OpenLinks);
    }

    [Fact]
    public void A_join_that_waits_behind_the_removal_is_not_sealed()
    {
        var (eve, link, alias) = (_network.Join("eve1"), _network.Invite(Ann, uses: 9), _network.AddDevice("zed1"));
        _network.Disconnect(Ann);
        _network.Connect(alias, Ann);
        alias.Do(actions => actions.Join(link, alias.Cards));
        Ann.Remove(eve);
        Assert.Equal(2, Ann.Replica.Parts.Logs.Requests.List.Count);

        _network.Sync(_network.Relay, Ann);

        Assert.Null(_network.Relay.Roster.FindMember(alias.Person!.Id));
    }

    [Fact]
    public void A_link_for_one_guest_and_a_link_from_after_the_removal_admit_their_guests()
    {
        var (eve, personal) = (_network.Join("eve1"), _network.Invite(Ann));
        TestNetwork.RequireDone(Ann.Remove(eve));

        TestNetwork.RequireDone(Join("gus1", personal));
        TestNetwork.RequireDone(Join("hal1", _network.Invite(Ann, uses: 9)));
    }

    [Fact]
    public void A_member_who_leaves_or_loses_a_right_closes_no_link_of_others()
    {
        var (bob, cat, link) = (_network.Join("bob1"), _network.Join("cat1"), _network.Invite(Ann, uses: 9));

        TestNetwork.RequireDone(bob.Remove(bob));
        TestNetwork.RequireDone(Ann.Remove(cat, Right.Read));

        TestNetwork.RequireDone(Join("gus1", link));
    }

    private TestNode Ann => _network.Ann;

    private Wish Join(string name, SecretKey link)
    {
        var guest = _network.AddDevice(name);
        _network.Connect(guest, _network.Relay);
        return guest.Do(actions => actions.Join(link, guest.Cards));
    }
}
