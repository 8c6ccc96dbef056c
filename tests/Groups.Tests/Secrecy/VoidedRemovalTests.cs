using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>A removal still has its effect if its request has ceased to count.</summary>
public sealed class VoidedRemovalTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_device_that_an_invitation_moves_to_another_branch_encrypts_nothing_for_a_person_removed_on_the_first(bool isSealed)
    {
        var (bob, mia, eve) = (_network.Join("bob1", Right.Read), _network.Join("mia1", Right.Manage), _network.AddDevice("eve1"));
        var backup = Relay.Store.Copy();
        _network.Disconnect(Ann);
        _network.Connect(eve, Relay);
        TestNetwork.RequireDone(mia.Do(actions => actions.Give(eve.Person!.Id, Right.Read, eve.Cards)));
        if (!isSealed) _network.Disconnect(Relay);
        _network.Connect(mia, bob);
        mia.Remove(eve);
        _network.Disconnect(mia);
        Relay.Restart(backup);
        _network.Sync(Relay, Ann);
        TestNetwork.RequireDone(Ann.Do(actions => actions.Give(bob.Person!.Id, Right.Write, [])));
        var link = _network.Invite(Ann);
        _network.Disconnect(Ann);

        bob.Do(actions => actions.Join(link, bob.Cards));
        _network.Sync(Relay, bob);
        bob.Take("secret");
        _network.Sync(Relay);
        byte[] keyOfEve = eve.Replica.Parts.Seeds.AllKeysOf(bob.Roster.Present.Id).Single();
        var written = bob.Replica.Parts.Logs.Entries.List.Entries.Where(entry => entry.Body is ChapterEntry.Transaction);
        Assert.DoesNotContain(written, entry => TransactionCipher.TryDecrypt(entry, keyOfEve) is not null);

        _network.Sync(Relay, Ann);
        _network.FollowSealer();
        Assert.Empty(Ann.Seats);
        Ann.Do(actions => actions.EndChapter());
        _network.Sync(Relay);
        Assert.Equal(["secret"], Ann.FinalSeats.Keys);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_stolen_device_reads_nothing_if_the_author_of_its_strike_is_removed_first(bool isAuthorStruck)
    {
        var (bob, mia, stolen) = (_network.Join("bob1"), _network.Join("mia1"), _network.AddDevice("bob2"));
        _network.Connect(stolen, Relay);
        TestNetwork.RequireDone(bob.Do(actions => actions.AddCard(stolen.Cards[0])));
        var witness = WitnessStrike(mia, stolen);
        TestNetwork.RequireDone(isAuthorStruck ? Ann.Do(actions => actions.Strike(mia.Person!.RevocationOf(mia.Key))) : Ann.Remove(mia));
        Write(witness);
        Assert.Empty(stolen.Seats);

        TestNetwork.RequireDone(bob.Do(actions => actions.Strike(bob.Person!.RevocationOf(stolen.Key))));
        _network.Sync(Relay);
        Assert.Equal(["secret"], Ann.FinalSeats.Keys);
    }

    [Fact]
    public void A_stolen_device_reads_nothing_if_its_card_comes_after_the_author_of_its_strike_was_removed()
    {
        var (bob, mia, stolen) = (_network.Join("bob1"), _network.Join("mia1"), _network.AddDevice("bob2"));
        _network.Connect(stolen, Relay);

        // This closes Bob's used-up link, so the strike would end no chapter.
        TestNetwork.RequireDone(Ann.Do(actions => actions.EndChapter()));
        var witness = WitnessStrike(mia, stolen);
        TestNetwork.RequireDone(Ann.Remove(mia));
        TestNetwork.RequireDone(bob.Do(actions => actions.AddCard(stolen.Cards[0])));

        Write(witness);
        Assert.Empty(stolen.Seats);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_demotion_outlasts_a_choice_that_undoes_the_promotion_before_it_but_spares_a_new_one(bool isPromotedAgain)
    {
        var (ola, bob) = (_network.Join("ola1", Right.Own), _network.Join("bob1"));
        var backup = Relay.Store.Copy();
        Array.ForEach([Ann, bob], node => _network.Disconnect(node));
        TestNetwork.RequireDone(ola.Do(actions => actions.Give(bob.Person!.Id, Right.Manage, [])));
        TestNetwork.RequireDone(ola.Remove(bob, Right.Read));
        Relay.Restart(backup);
        _network.Sync(Relay, Ann);
        _network.Invite(Ann);
        if (isPromotedAgain) TestNetwork.RequireDone(Ann.Do(actions => actions.Give(bob.Person!.Id, Right.Manage, [])));

        _network.Sync(Relay, ola);
        _network.FollowSealer();
        Assert.Equal(isPromotedAgain ? Right.Manage : Right.Read, Relay.Roster.RightOf(bob.Person!.Id));
    }

    [Fact]
    public void A_removed_device_with_another_node_key_does_not_become_a_chosen_relay_by_omitting_its_proof()
    {
        var (eve, node) = (_network.Join("eve1"), _network.AddRelay("inviter").Key);
        var status = new GroupMessage.Status(new(Ann.Replica.Id, null));
        var before = _network.ConnectRaw(Ann, node);
        before.Send(MessageCodec.Write(status with { Proofs = [KeyProof.Create(eve.Secret.Signing, Ann.Replica.Id, node)] }));
        before.Close();
        Assert.True(Ann.MayServe(Relay.Key));
        TestNetwork.RequireDone(Ann.Remove(eve));

        Ann.Restart();
        _network.ConnectRaw(Ann, node).Send(MessageCodec.Write(status));
        Assert.False(Ann.MayServe(node));
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    // Returns a device that has the unsealed strike, and is offline.
    private TestNode WitnessStrike(TestNode author, TestNode stolen)
    {
        var witness = _network.Join("wim1");
        Array.ForEach([author, witness], node => _network.Disconnect(node));
        _network.Connect(author, witness);
        author.Do(actions => actions.Strike(stolen.Person!.RevocationOf(stolen.Key)));
        _network.Disconnect(author);
        return witness;
    }

    private void Write(TestNode writer)
    {
        _network.Sync(Relay, writer);
        writer.Take("secret");
        _network.Sync(Relay);
    }
}
