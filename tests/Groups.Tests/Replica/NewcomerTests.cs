using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>The bases and welcomes by which a new device starts, also when a manager lies in them.</summary>
public sealed class NewcomerTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_member_who_returns_after_a_new_base_reads_on_from_there()
    {
        var mia = _network.Join("mia1", Right.Manage);
        Ann.Remove(mia);
        Ann.Take("a");
        Ann.TakeOver(Relay);
        TestNetwork.RequireDone(Ann.Do(actions => actions.Give(mia.Person!.Id, Right.Write, mia.Cards)));
        mia.Take("m");
        _network.Sync(Relay);
        Assert.Equal(["a", "m"], mia.FinalSeats.Keys);
    }

    [Fact]
    public void A_device_goes_on_from_the_newest_base_if_the_sealer_lacks_the_chapters_before_it()
    {
        var (bob, next) = (_network.Join("bob1"), _network.AddRelay("next relay"));
        _network.Disconnect(bob);
        Ann.Take("a");
        _network.Settle();
        Ann.TakeOver(Relay);
        Ann.TakeOver(next);
        _network.Sync(next, Ann);
        _network.Sync(next, bob);
        Assert.Equal(["a"], bob.FinalSeats.Keys);
    }

    [Fact]
    public void A_base_is_sealed_only_with_its_file()
    {
        Offer(Ann, new Request.Base(Relay.Roster.Head.Id, ChapterPlace.StartOf(default), IsNow: false, default, [default]));
        Assert.Single(Relay.Roster.Bases);
    }

    [Fact]
    public void A_takeover_is_followed_by_a_new_base()
    {
        Ann.TakeOver(Relay);
        Assert.Single(Relay.Roster.Present.Bases);
    }

    [Fact]
    public void Striking_a_managers_device_is_followed_by_a_new_base()
    {
        var mia = _network.Join("mia1", Right.Manage);
        Ann.Do(actions => actions.Strike(mia.Person!.RevocationOf(mia.Key)));
        Assert.Equal(2, Relay.Roster.Bases.Count);
    }

    [Fact]
    public void Another_manager_welcomes_a_newcomer_if_the_admitting_device_does_not()
    {
        var cat = AdmitWithoutWelcome(_network.Join("mia1", Right.Manage), _network.GroupSecret);
        _network.Sync(Relay, cat);
        Assert.True(cat.Replica.Condition.IsCurrent);
    }

    [Fact]
    public void A_newcomer_takes_no_false_secret_and_is_welcomed_again_once_the_liar_is_removed()
    {
        var (mia, lie) = (_network.Join("mia1", Right.Manage), new byte[GroupCrypto.KeyBytes]);
        Ann.Take("a");
        var cat = AdmitWithoutWelcome(mia, lie);
        Offer(mia, new ChapterEntry.Welcome(Relay.Roster.Present.Id, cat.Key, Envelope.Create(mia.Secret, cat.Key, cat.Secret.Boxes.Bytes, [.. lie, .. lie])));
        _network.Sync(Relay, cat);
        Assert.Null(cat.Final);

        Ann.Remove(mia);
        _network.Sync(Relay);
        Assert.Equal(["a"], cat.FinalSeats.Keys);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_newcomer_reads_again_when_an_honest_welcome_shows_the_key_that_a_former_manager_has_hidden(bool staysMember)
    {
        var (mia, zeros) = (_network.Join("mia1", Right.Manage), new byte[GroupCrypto.KeyBytes]);
        byte[] first = Ann.Replica.Parts.Reader.PresentSeed!.Bytes!;
        Ann.Do(actions => actions.EndChapter());
        Ann.Take("a");
        Ann.Do(actions => actions.EndChapter());
        var cat = AdmitWithoutWelcome(mia, _network.GroupSecret);
        byte[] told = [.. _network.GroupSecret, .. first, .. zeros, .. Ann.Replica.Parts.Reader.PresentSeed!.Bytes!];
        Offer(mia, new ChapterEntry.Welcome(Relay.Roster.Present.Id, cat.Key, Envelope.Create(mia.Secret, cat.Key, cat.Secret.Boxes.Bytes, told)));
        _network.Sync(Relay, cat);
        Assert.True(cat.Replica.Condition.IsCurrent && cat.FinalSeats.Count == 0);

        Ann.Remove(mia, staysMember ? Right.Write : Right.None);
        _network.Sync(Relay);
        Assert.Equal(["a"], cat.FinalSeats.Keys);
    }

    [Fact]
    public void A_witness_keeps_its_state_and_contests_a_false_base_and_a_device_that_loaded_it_warns()
    {
        var (mia, bob, link) = (_network.Join("mia1", Right.Manage), _network.Join("bob1"), _network.Invite(Ann));
        bob.Take("b");
        _network.Settle();
        Ann.Do(actions => actions.EndChapter());
        Array.ForEach([Ann, bob], node => _network.Disconnect(node));
        var (reader, empty) = (mia.Replica.Parts.Reader, new GroupState(GroupItems.Empty(mia.Final!.Rules), []));
        mia.Replica.Parts.BaseWriter.Write(empty, reader.PresentSeed!.Key!);
        mia.Advance();
        _network.Settle();
        _network.Disconnect(mia);

        var cat = _network.AddDevice("cat1");
        cat.Actions.Join(link, cat.Cards);
        _network.Sync(Relay, cat, bob);
        Assert.Empty(cat.FinalSeats);
        Assert.Equal(["b"], bob.FinalSeats.Keys);
        Assert.Equal(mia.Person!.Id, cat.Replica.Condition.ContestedAuthor);

        _network.Sync(Relay, Ann);
        Assert.Equal(["b"], _network.Join("gus1").FinalSeats.Keys);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private TestNode AdmitWithoutWelcome(TestNode manager, byte[] secret)
    {
        var cat = _network.AddDevice("cat1");
        _network.Disconnect(manager);
        Offer(manager, new Request.Give(Relay.Roster.Head.Id, cat.Person!.Id, Right.Write, [], [Admission.Create(manager.Secret, cat.Cards[0], secret)]));
        return cat;
    }

    private void Offer(TestNode author, EntryBody body) =>
        TestNetwork.RequireDone(Relay.Do(_ => Wish.Done(Relay.Replica.Parts.Logs.TryAddPending(GroupEntry.Sign(Relay.Replica.Id, body, author.Secret.Signing), null))));
}
