using Hhs.Model;
using Hhs.Model.Identity;
using static Hhs.Groups.GroupMessage;

namespace Hhs.Groups.Tests;

/// <summary>Only members, and the guests of an open link, follow the roster. Others get as much as tells them that they are out.</summary>
public sealed class RosterAccessTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_stranger_with_the_id_gets_no_seal_from_a_relay_or_a_member()
    {
        _network.Join("bob1");
        foreach (var node in new[] { Relay, Ann })
        {
            var stranger = _network.ConnectRaw(node, TestPerson.KeyOf("stranger"));
            stranger.Send(MessageCodec.Write(new Status(new(node.Replica.Id, null))));
            stranger.Send(MessageCodec.Write(new GetRoster([node.Replica.Id])));

            Assert.Empty(Assert.Single(stranger.Received.OfType<Blocks>()).Items);
            Assert.All(stranger.Received.OfType<Status>(), status => Assert.Null(status.HeadSeal));
        }
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_removed_member_gets_the_roster_up_to_her_removal(bool staysConnected)
    {
        var eve = _network.Join("eve1");
        if (!staysConnected) _network.Disconnect(eve);
        TestNetwork.RequireDone(Ann.Remove(eve));
        _network.Join("gus1");

        _network.Sync(eve, Relay, Ann);

        Assert.True(eve.Replica.Own.WasRemoved);
        Assert.Equal(eve.Replica.Own.Reader!.Out, eve.Roster.Head.Number);
        Assert.True(eve.Replica.ProgressWith(null) is { IsSynced: true, Untaken: 0 });
    }

    [Fact]
    public void A_removed_member_learns_that_she_was_added_again()
    {
        var eve = _network.Join("eve1");
        TestNetwork.RequireDone(Ann.Remove(eve));
        Ann.Take("a");

        TestNetwork.RequireDone(Ann.Do(actions => actions.Give(eve.Person!.Id, Right.Write, eve.Cards)));

        Assert.Equal(["a"], eve.FinalSeats.Keys);
    }

    [Theory, InlineData("is closed"), InlineData("used up"), InlineData("has expired")]
    public void A_late_guest_learns_why_her_link_fails_but_not_who_has_joined_since(string reason)
    {
        var link = _network.Invite(Ann, ends: Ann.Environment.Seconds() + 600);
        if (reason == "is closed") Ann.Do(actions => actions.CloseLink(link.KeyId));
        else if (reason == "used up") TestNetwork.RequireDone(Join(_network.AddDevice("bob1"), link));
        else _network.Wait(TimeSpan.FromHours(1));
        var (gus, late) = (_network.Join("gus1"), _network.AddDevice("zed1"));

        Assert.Contains(reason, Join(late, link).Error?.Detail, StringComparison.Ordinal);
        Assert.Null(late.Roster.FindMember(gus.Person!.Id));
    }

    [Fact]
    public void A_removed_members_phrase_gets_the_roster_up_to_her_removal()
    {
        var (eve, laptop) = (_network.Join("eve1"), _network.AddDevice("eve2"));
        TestNetwork.RequireDone(Ann.Remove(eve));
        _network.Join("gus1");
        _network.Connect(laptop, Relay);

        Assert.NotNull(laptop.Recover().Error);
        Assert.Equal(eve.Roster.Head.Id, laptop.Roster.Head.Id);
    }

    [Fact]
    public void A_device_that_came_in_by_the_phrase_gets_the_roster_up_to_its_strike()
    {
        var laptop = _network.AddDevice("ann2");
        _network.Connect(laptop, Relay);
        TestNetwork.RequireDone(laptop.Recover());

        TestNetwork.RequireDone(Ann.Do(actions => actions.Strike(Ann.Person!.RevocationOf(laptop.Key))));
        _network.Join("gus1");

        Assert.Equal(laptop.Replica.Own.Reader!.Out, laptop.Roster.Head.Number);
    }

    [Fact]
    public void A_pass_that_was_signed_for_another_node_gets_no_seal()
    {
        var (link, stranger) = (_network.Invite(Ann), _network.ConnectRaw(Relay, TestPerson.KeyOf("stranger")));

        stranger.Send(MessageCodec.Write(new Status(new(Relay.Replica.Id, null)) { Passes = [KeyProof.Create(link, Relay.Replica.Id, Ann.Key)] }));

        Assert.Null(stranger.Received.OfType<Status>().Last().HeadSeal);
    }

    [Fact]
    public void A_device_whose_card_has_a_further_key_gets_the_group_once_it_is_added()
    {
        var (bob, member) = (_network.AddDevice("bob1"), TestPerson.SecretOf("bob2"));
        bob.FurtherKeys.Add(member);
        bob.Restart();
        _network.Sync(Relay, bob);
        Assert.Equal(0, bob.Roster.Head.Number);

        TestNetwork.RequireDone(Ann.Do(actions => actions.Give(bob.Person!.Id, Right.Write, [bob.Person.CardOf(member)])));

        Assert.True(bob.Replica.Condition.IsCurrent);
    }

    [Fact]
    public void A_device_encrypts_nothing_on_the_word_of_a_relay_that_has_not_seen_its_proof_yet()
    {
        var (bob, member, eve) = (_network.AddDevice("bob1"), TestPerson.SecretOf("bob2"), _network.Join("eve1"));
        bob.FurtherKeys.Add(member);
        bob.Restart();
        TestNetwork.RequireDone(Ann.Do(actions => actions.Give(bob.Person!.Id, Right.Write, [bob.Person.CardOf(member)])));
        _network.Sync(Relay, bob);
        _network.Disconnect(bob);
        TestNetwork.RequireDone(Ann.Remove(eve));
        bob.Take("b");

        bob.Stepped += () => Assert.True(bob.Replica.Parts.Logs.Entries.List.Count == 0 || bob.Roster.RightOf(eve.Person!.Id) == Right.None);
        _network.Sync(Relay, bob);

        Assert.Equal(["b"], Ann.FinalSeats.Keys);
    }

    [Fact]
    public void A_guest_whose_link_a_takeover_has_undone_gets_the_roster_up_to_that_takeover()
    {
        var (backup, next) = (Ann.Store.Copy(), _network.AddRelay("next"));
        var bob = _network.Join("bob1");
        _network.Remove(Relay);
        Ann.Restart(backup);
        _network.Connect(Ann, next);
        TestNetwork.RequireDone(Ann.TakeOver(next));
        _network.Join("gus1", through: next);

        _network.Sync(next, bob);

        Assert.True(bob.Replica.Condition.IsAdmissionUndone);
        Assert.Equal(Ann.Roster.Reigns[^1].Id, bob.Roster.Head.Id);
    }

    [Fact]
    public void A_removed_founder_whose_device_has_sealed_gets_the_roster_up_to_her_removal()
    {
        var network = TestNetwork.Started("ann1");
        var (ann, bob) = (network.Ann, network.Join("bob1", Right.Own));
        network.Disconnect(ann);
        TestNetwork.RequireDone(bob.TakeOver(network.Relay));
        TestNetwork.RequireDone(bob.Remove(ann));
        network.Invite(bob);

        network.Sync(network.Relay, ann);

        Assert.True(ann.Replica.Own.WasRemoved);
        Assert.Empty(ann.Roster.OpenLinks);
    }

    [Fact]
    public void A_device_that_came_in_by_the_phrase_on_a_former_owners_line_reaches_the_true_one_after_a_restart()
    {
        var (bob, hers, phone) = (_network.Join("bob1", Right.Own), _network.AddRelay("hers"), _network.AddDevice("bob2"));
        _network.Disconnect(Ann);
        TestNetwork.RequireDone(bob.Remove(Ann));
        TestNetwork.RequireDone(Ann.TakeOver(hers));
        phone.Actions.Pin(bob.Roster.Head.Id);
        _network.Sync(hers, Ann, phone);
        TestNetwork.RequireDone(phone.Recover());
        phone.Replica.Parts.Joining.KeepCard(phone.Cards[0], phone.Person!.Phrase, phone.Replica.Parts.Secrets.GroupSecret);
        phone.Advance();
        phone.Restart();

        _network.Sync(Relay, phone);

        Assert.Equal(Relay.Roster.Head.Id, phone.Roster.Head.Id);
        Assert.True(phone.Replica.Condition.IsCurrent);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private Wish Join(TestNode guest, SecretKey link)
    {
        _network.Connect(guest, Relay);
        return guest.Do(actions => actions.Join(link, guest.Cards));
    }
}
