using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>The cards and writes that a takeover has undone.</summary>
public sealed class RecoveryTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void Members_who_cannot_supply_a_restored_relays_missing_chapter_say_so_until_an_owner_comes()
    {
        var (cat, backup) = (_network.Join("cat1"), Relay.Store.Copy());
        _network.Disconnect(cat);
        Ann.Take("a");
        _network.Settle();
        Ann.TakeOver(Relay);
        var newcomer = _network.Join("dan1");
        Relay.Restart(backup);
        newcomer.Take("d");
        foreach (var member in new[] { newcomer, cat })
        {
            _network.Connect(member, Relay);
            _network.Settle();
            Assert.Contains("lacks older changes", Assert.Single(TroublesOf(member)).Text, StringComparison.Ordinal);
        }

        _network.Sync(Relay, Ann);
        Assert.Equal(["a", "d"], cat.FinalSeats.Keys);
        Assert.All([newcomer, cat], member => Assert.Empty(TroublesOf(member)));
    }

    [Fact]
    public void A_kept_card_counts_in_later_chapters_but_not_after_its_persons_removal_and_return()
    {
        var (bob, laptop) = (_network.Join("bob1"), _network.AddDevice("bob2"));
        laptop.Actions.ShowPhrase(bob.Person!.Phrase.Signing);
        _network.Sync(Relay, laptop);
        _network.Disconnect(laptop);
        laptop.Replica.Parts.Joining.KeepCard(laptop.Cards[0], bob.Person!.Phrase, groupSecret: null);
        var card = GroupEntry.ReadStored(Ann.Replica.Id, laptop.Replica.Parts.Logs.Diary.Find(Note.OwnCard)!.Value);
        Ann.Do(actions => actions.EndChapter());
        Assert.NotNull(RosterJudge.Judge(Ann.Roster, card, 0).JudgedSeal);
        Assert.Null(RosterJudge.Judge(Ann.Roster, GroupEntry.Sign(Ann.Replica.Id, card.Body, bob.Secret.Signing), 0).JudgedSeal);

        Ann.Remove(bob);
        TestNetwork.RequireDone(Ann.Do(actions => actions.Give(bob.Person.Id, Right.Write, bob.Cards)));
        Assert.Null(RosterJudge.Judge(Ann.Roster, card, 0).JudgedSeal);
    }

    [Fact]
    public void A_pinned_device_doubts_nobody_whom_a_former_owners_line_has_removed()
    {
        var (eve, bob, laptop) = (_network.Join("eve1", Right.Own), _network.Join("bob1"), _network.AddDevice("ann2"));
        Ann.Do(actions => actions.AddCard(laptop.Cards[0]));
        _network.Disconnect(eve);
        eve.TakeOver(eve);
        eve.Remove(bob);
        Ann.Remove(eve);
        laptop.Do(actions => actions.Pin(Ann.Roster.Head.Id));
        _network.Sync(eve, laptop);
        _network.Disconnect(eve);

        _network.Sync(Relay, laptop);
        Assert.Equal(Ann.Roster.Head.Id, laptop.Roster.Head.Id);
        Assert.Empty(laptop.Replica.Condition.Doubted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_pinned_device_doubts_a_device_whose_removal_on_the_other_line_had_the_right_to_count(bool isStrike)
    {
        var (eve, bob, laptop) = (_network.Join("eve1", Right.Own), _network.Join("bob1"), _network.AddDevice("ann2"));
        var max = _network.Join("max1", Right.Manage);
        Ann.Do(actions => actions.AddCard(laptop.Cards[0]));
        Array.ForEach([eve, max], device => _network.Disconnect(device));
        eve.TakeOver(eve);
        _network.Sync(eve, max);

        // Neither request counts on Ann's line: the strike's author is out there, and the take names an admission that only Eve's line has.
        if (isStrike) TestNetwork.RequireDone(eve.Do(actions => actions.Strike(bob.Person!.RevocationOf(bob.Key))));
        else RemoveAfterReadmission(max, bob, by: eve);
        Ann.Remove(eve);
        laptop.Do(actions => actions.Pin(Ann.Roster.Head.Id));
        _network.Sync(eve, laptop);
        _network.Disconnect(eve);

        _network.Sync(Relay, laptop);
        Assert.Equal([bob.Person!.Id], laptop.Replica.Condition.Doubted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_pinned_device_doubts_an_owner_whom_a_present_owners_line_has_removed(bool isByNewOwner)
    {
        var (eve, ola, laptop) = (_network.Join("eve1", Right.Own), _network.Join("ola1", Right.Own), _network.AddDevice("ann2"));
        Ann.Do(actions => actions.AddCard(laptop.Cards[0]));
        _network.Disconnect(ola);
        ola.TakeOver(ola);
        var remover = new TestPerson(isByNewOwner ? "dan" : "ola");
        if (isByNewOwner) ola.Do(actions => actions.Give(remover.Id, Right.Own, [remover.CardOf("dan1")], ola.Person!.Phrase.Signing));
        TestNetwork.RequireDone(ola.Do(actions => actions.Take(eve.Person!.Id, Right.None, remover.Phrase.Signing)));

        // Ann's line needs the higher term, or her device would follow Ola's.
        for (int term = 1; term <= 2; term++) TestNetwork.RequireDone(Ann.TakeOver(Relay));
        laptop.Do(actions => actions.Pin(Ann.Roster.Head.Id));
        _network.Sync(ola, laptop);
        Array.ForEach([ola, Ann], device => _network.Disconnect(device));

        _network.Sync(Ann, laptop);

        Assert.Equal(Ann.Roster.Head.Id, laptop.Roster.Head.Id);
        Assert.Equal([eve.Person!.Id], laptop.Replica.Condition.Doubted);
    }

    private static void RemoveAfterReadmission(TestNode manager, TestNode member, TestNode by)
    {
        TestNetwork.RequireDone(by.Remove(member));
        TestNetwork.RequireDone(by.Do(actions => actions.Give(member.Person!.Id, Right.Write, member.Cards)));
        TestNetwork.RequireDone(manager.Remove(member));
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private IReadOnlyList<GroupTrouble> TroublesOf(TestNode node) => GroupTroubles.StatusOf(node.Replica, _network.UtcNow).Troubles;
}
