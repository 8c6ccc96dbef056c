using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>A base names the place of its key. An honest base whose key is lost gets no contest, and a liar gains nothing by a false place.</summary>
public sealed class BaseKeyTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_member_does_not_contest_a_base_whose_key_a_restored_sealer_has_lost()
    {
        var bob = _network.Join("bob1");
        LoseKeyOfNewBase(bob);

        _network.Sync(Relay, bob);

        Assert.NotNull(bob.Replica.PresentKey);
        Assert.Empty(Relay.Roster.Contests);
    }

    [Fact]
    public void A_manager_who_has_lost_the_key_of_her_own_base_writes_another()
    {
        var backup = LoseKeyOfNewBase();
        Ann.Restart(backup);

        _network.Sync(Relay, Ann);

        Assert.True(_network.Join("cat1").Replica.Condition.IsCurrent);
    }

    [Fact]
    public void A_restored_sealer_loads_her_own_base_without_its_place_and_writes_another_for_newcomers()
    {
        var network = TestNetwork.Started("ann1");
        var (ann, backup) = (network.Ann, network.Ann.Store.Copy());
        ann.Take("a");
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        network.Wait(TimeSpan.FromMinutes(1));

        // She gets the roster back, and seals the chapter's key again before its first block arrives.
        ann.Restore(backup);
        network.Connect(ann, network.Relay);
        while (ann.Roster.Head.Id != network.Relay.Roster.Head.Id) Assert.True(network.DeliverOne());
        network.Disconnect(ann);
        ann.Resume();
        network.Wait(TimeSpan.FromMinutes(1));
        network.Sync(network.Relay, ann);

        Assert.Equal(["a"], ann.FinalSeats.Keys);
        Assert.Equal(["a"], network.Join("cat1").FinalSeats.Keys);
    }

    [Fact]
    public void A_false_base_with_an_invented_place_misleads_no_newcomer_and_gets_a_true_answer()
    {
        var (mia, link) = (_network.Join("mia1", Right.Manage), _network.Invite(Ann));
        BeginChapterAfterWrite();
        _network.Disconnect(Ann);
        Lie(mia, new(Relay.Roster.Present.Id, 1, default), mia.Replica.PresentKey!);
        var cat = _network.AddDevice("cat1");
        cat.Actions.Join(link, cat.Cards);
        _network.Sync(Relay, cat);
        Assert.Null(cat.Final);

        _network.Sync(Relay, Ann);

        Assert.Equal(["a"], cat.FinalSeats.Keys);
    }

    // A liar's welcome can make a newcomer use a later true key, so the key itself is no excuse.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_false_base_is_contested_once_its_place_has_arrived(bool hasOtherKey)
    {
        var (mia, bob) = (_network.Join("mia1", Right.Manage), _network.Join("bob1"));
        BeginChapterAfterWrite();
        Array.ForEach([Ann, bob], device => _network.Disconnect(device));
        mia.Take("m");
        _network.Settle();
        Lie(mia, mia.Replica.Parts.Reader.Final!.Place, hasOtherKey ? new byte[GroupCrypto.KeyBytes] : mia.Replica.PresentKey!);

        _network.Sync(Relay, bob);

        Assert.Equal(bob.Key, Assert.Single(Relay.Roster.Contests).Author);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    // The relay gets the roster back, and not the block with the key. Returns Ann's store from before that chapter.
    private MemoryGroupStore LoseKeyOfNewBase(params TestNode[] away)
    {
        var mia = _network.Join("mia1", Right.Manage);
        _network.Wait(TimeSpan.FromMinutes(1));
        var (ofRelay, ofAnn) = (Relay.Store.Copy(), Ann.Store.Copy());
        foreach (var device in away.Append(mia)) _network.Disconnect(device);
        Ann.Remove(mia);
        Relay.Restart(ofRelay);
        Relay.Resume();
        _network.Connect(Ann, Relay);
        while (Relay.Roster.Head.Id != Ann.Roster.Head.Id) Assert.True(_network.DeliverOne());
        _network.Disconnect(Ann);
        Assert.Single(Relay.Roster.Present.Bases);
        return ofAnn;
    }

    private void BeginChapterAfterWrite()
    {
        Ann.Take("a");
        _network.Settle();
        Ann.Do(actions => actions.EndChapter());
    }

    private void Lie(TestNode manager, ChapterPlace place, byte[] key)
    {
        _network.Disconnect(manager);
        var (logs, file) = (Relay.Replica.Parts.Logs, BaseCipher.Encrypt(BaseCodec.Write(new(GroupItems.Empty(manager.Final!.Rules), [])), key));
        var request = new Request.Base(Relay.Roster.Head.Id, place, IsNow: false, file.Digest, file.Hashes);
        logs.Files.Add(file);
        Assert.Null(logs.TryAddPending(GroupEntry.Sign(logs.Group, request, manager.Secret.Signing), null));
        Relay.Advance();
        Assert.Single(Relay.Roster.Present.Bases);
    }
}
