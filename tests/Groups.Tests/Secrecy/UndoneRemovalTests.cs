using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Groups.Tests;

/// <summary>A device that has seen a removal encrypts nothing for its subject, even if the roster no longer has a trace of either.</summary>
public sealed class UndoneRemovalTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_removed_guest_reads_nothing_by_her_used_up_link_that_a_takeover_opens_again()
    {
        var (mia, eve) = JoinBehindAnnsBack();
        mia.Do(actions => actions.EndChapter());
        TestNetwork.RequireDone(mia.Remove(eve));

        TakeOverAndWrite(mia);
        Assert.Empty(eve.Seats);
    }

    [Fact]
    public void A_guest_reads_nothing_if_a_takeover_undoes_her_admission_while_her_removal_waits()
    {
        var (mia, eve) = JoinBehindAnnsBack();
        _network.Disconnect(mia);
        mia.Remove(eve);

        TakeOverAndWrite(mia);
        Assert.Empty(eve.Seats);
    }

    [Fact]
    public void A_guest_whom_nobody_has_removed_joins_again_without_doubts_by_her_used_up_link()
    {
        var (mia, eve) = JoinBehindAnnsBack();
        mia.Do(actions => actions.EndChapter());

        TakeOverAndWrite(mia);
        Assert.Equal(["secret"], eve.Seats.Keys);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_struck_device_reads_nothing_if_it_repeats_its_card_after_a_takeover_has_undone_the_strikes_author(bool isWriterTheAuthor)
    {
        var (bob, mia) = (_network.Join("bob1"), _network.Join("mia1"));
        _network.Disconnect(Ann);
        var (stolen, laptop) = (Recover("bob2"), Recover("bob3"));
        TestNetwork.RequireDone(laptop.Do(actions => actions.Strike(bob.Person!.RevocationOf(stolen.Key))));
        Array.ForEach([stolen, laptop], node => _network.Disconnect(node));
        Ann.TakeOver(Relay);
        _network.Sync(Relay, Ann);
        mia.Restart();
        _network.Sync(Relay, stolen);
        if (isWriterTheAuthor) _network.Sync(Relay, laptop);

        Write(isWriterTheAuthor ? laptop : mia);
        Assert.True(stolen.Replica.Own.IsIn);
        Assert.Empty(stolen.Seats);
    }

    [Fact]
    public void A_stolen_device_reads_nothing_if_it_escapes_its_strike_by_leaving_and_returns_with_its_person()
    {
        var (bob, stolen) = (_network.Join("bob1"), Recover("bob2"));
        Array.ForEach([Ann, bob], node => _network.Disconnect(node));
        _network.Connect(Ann, bob);
        bob.Do(actions => actions.Strike(bob.Person!.RevocationOf(stolen.Key)));
        TestNetwork.RequireDone(stolen.Remove(bob));
        _network.Sync(Relay, Ann, bob);
        TestNetwork.RequireDone(Ann.Do(actions => actions.Give(bob.Person!.Id, Right.Write, [.. bob.Cards, stolen.Cards[0]])));

        Write(Ann);
        Assert.Empty(stolen.Seats);

        bob.Do(actions => actions.Strike(bob.Person!.RevocationOf(stolen.Key)));
        _network.Sync(Relay);
        Assert.Equal(["secret"], bob.FinalSeats.Keys);
    }

    [Fact]
    public void A_device_whose_own_admission_is_undone_doubts_the_newcomers_of_a_doubted_manager()
    {
        var (bob, eve, cat) = (_network.Join("bob1", Right.Own), _network.Join("eve1", Right.Manage), _network.AddDevice("cat1"));
        _network.Disconnect(Ann);
        var laptop = Recover("bob2");
        TestNetwork.RequireDone(laptop.Remove(eve));
        _network.Disconnect(laptop);
        Ann.TakeOver(Relay);
        _network.Sync(Relay, Ann, cat);
        TestNetwork.RequireDone(eve.Do(actions => actions.Give(cat.Person!.Id, Right.Read, cat.Cards)));
        _network.Sync(Relay, laptop);
        TestNetwork.RequireDone(bob.Remove(eve));

        Assert.Equal([cat.Person!.Id], laptop.Replica.Condition.Doubted);
    }

    [Fact]
    public void A_device_stores_more_doubts_than_fit_into_one_record()
    {
        var (eve, cat, logs) = (_network.Join("eve1", Right.Manage), new TestPerson("cat"), Ann.Replica.Parts.Logs);
        _network.Disconnect(Ann);
        Ann.Remove(eve);
        eve.Do(actions => actions.Give(cat.Id, Right.Read, [cat.CardOf("cat1")]));

        // Real admissions of so many readers would take long.
        var readers = Enumerable.Range(0, 30_000).Select(i => new NewReader(new(ContentHash.Of(BitConverter.GetBytes(i))), ReaderKind.Device, cat.Id, default));
        logs.Extend(Relay.Replica.RosterLog.BlockAt(Relay.Roster.Head.Number), Relay.Roster.Head with { Admitted = [.. readers] });
        logs.Flush();
        Suspect[] doubted = [.. Ann.Replica.Parts.Doubts.Doubted];

        Ann.Restart();
        Assert.Equal(30_001, doubted.Length);
        Assert.Equal(doubted, Ann.Replica.Parts.Doubts.Doubted);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private (TestNode Mia, TestNode Eve) JoinBehindAnnsBack()
    {
        var (mia, link, eve) = (_network.Join("mia1", Right.Manage), _network.Invite(Ann), _network.AddDevice("eve1"));
        _network.Disconnect(Ann);
        _network.Connect(eve, Relay);
        TestNetwork.RequireDone(eve.Do(actions => actions.Join(link, eve.Cards)));
        return (mia, eve);
    }

    private TestNode Recover(string name)
    {
        var device = _network.AddDevice(name);
        device.Actions.ShowPhrase(device.Person!.Phrase.Signing);
        _network.Sync(Relay, device);
        device.Actions.AddCard(device.Cards[0], device.Person.Phrase.Signing);
        device.Replica.Parts.Joining.KeepCard(device.Cards[0], device.Person.Phrase, device.Replica.Parts.Secrets.GroupSecret);
        device.Advance();
        _network.Sync(Relay);
        return device;
    }

    private void TakeOverAndWrite(TestNode writer)
    {
        Ann.TakeOver(Relay);
        _network.Sync(Relay, Ann);
        Write(writer);
    }

    private void Write(TestNode writer)
    {
        _network.Sync(Relay, writer);
        writer.Take("secret");
        _network.Sync(Relay);
    }
}
