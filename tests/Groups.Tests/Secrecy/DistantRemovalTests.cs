using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>A removal also binds a device that has seen it only on another branch, or in the space before an upgrade.</summary>
public sealed class DistantRemovalTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_person_who_came_and_was_removed_on_the_other_branch_of_a_fork_cannot_open_later_writes(bool restarts)
    {
        var (bob, mia, eve) = (_network.Join("bob1", Right.Manage), _network.Join("mia1", Right.Manage), _network.AddDevice("eve1"));
        ForkAround(bob, () =>
        {
            _network.Connect(eve, Relay);
            TestNetwork.RequireDone(mia.Do(actions => actions.Give(eve.Person!.Id, Right.Read, eve.Cards)));
            TestNetwork.RequireDone(mia.Remove(eve));
        });
        byte[] keyOfEve = eve.Replica.Parts.Seeds.AllKeysOf(bob.Roster.Present.Id).Single();
        _network.Sync(bob, mia);
        _network.Disconnect(mia);
        if (restarts) bob.Restart();
        Write(bob);
        var blocks = Relay.Roster.Chapters.SelectMany(chapter => Relay.Replica.Parts.Logs.Chapters.Of(chapter).AllEntries());
        var written = blocks.Where(entry => entry.Body is ChapterEntry.Transaction);
        Assert.DoesNotContain(written, entry => TransactionCipher.TryDecrypt(entry, keyOfEve) is not null);

        _network.Sync(Relay, Ann);
        Assert.Equal(["secret"], Ann.FinalSeats.Keys);
    }

    [Fact]
    public void A_guest_who_was_removed_on_the_other_branch_of_a_fork_reads_nothing_by_her_link()
    {
        var (bob, mia) = (_network.Join("bob1", Right.Manage), _network.Join("mia1", Right.Manage));
        var (link, eve) = (_network.Invite(Ann), _network.AddDevice("eve1"));
        ForkAround(bob, () =>
        {
            _network.Connect(eve, Relay);
            TestNetwork.RequireDone(eve.Do(actions => actions.Join(link, eve.Cards)));
            TestNetwork.RequireDone(mia.Remove(eve));
        });
        _network.Sync(bob, mia);
        _network.Disconnect(mia);
        _network.Sync(Relay, Ann);
        eve.Restart(new());
        eve.Actions.Join(link, eve.Cards);
        _network.Sync(Relay, eve);
        Write(bob);
        Assert.True(eve.Replica.Own.IsIn);
        Assert.Empty(eve.Seats);

        TestNetwork.RequireDone(bob.Remove(eve));
        Assert.Equal(["secret"], Ann.FinalSeats.Keys);
    }

    [Fact]
    public void A_removal_on_the_other_branch_of_a_fork_casts_no_doubt_if_its_author_has_lost_her_right()
    {
        var (bob, mia) = (_network.Join("bob1", Right.Own), _network.Join("mia1", Right.Own));
        ForkAround(bob, () => TestNetwork.RequireDone(mia.Remove(Ann)));
        TestNetwork.RequireDone(bob.Remove(mia, Right.Manage));
        _network.Sync(bob, mia);

        Assert.Empty(bob.Replica.Condition.Doubted);
    }

    [Fact]
    public void A_device_still_shares_its_writes_during_a_fork_without_a_removal()
    {
        var (bob, mia) = (_network.Join("bob1", Right.Manage), _network.Join("mia1", Right.Manage));
        ForkAround(bob, () => _network.Invite(mia));
        _network.Sync(bob, mia);
        Write(bob);

        Assert.NotEqual(mia.Roster.Head.Id, bob.Roster.Head.Id);
        Assert.Equal((0, "secret"), (bob.Roster.Present.Index, Assert.Single(bob.FinalSeats.Keys)));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_manager_whom_an_upgrade_has_wrongly_admitted_reads_nothing_by_an_alias(bool isRemovalUnderWay)
    {
        var (eve, alias) = (_network.Join("eve1", Right.Manage), _network.AddDevice("alias1"));
        var link = _network.Invite(eve);
        _network.Connect(alias, Relay);
        TestNetwork.RequireDone(alias.Do(actions => actions.Join(link, alias.Cards)));
        if (isRemovalUnderWay) Ann.Actions.Take(eve.Person!.Id, Right.None);
        Ann.Replica.Parts.Doubts.Add(Ann.Roster.FindMember(eve.Person!.Id)!);
        TestNetwork.RequireDone(Ann.Remove(eve));
        Ann.Take("secret");
        _network.Sync(Relay);
        Assert.Empty(alias.Seats);

        TestNetwork.RequireDone(Ann.Remove(alias));
        Assert.Equal(["secret"], Ann.FinalSeats.Keys);
    }

    [Fact]
    public void A_removed_device_that_claims_to_be_full_does_not_learn_that_a_write_deletes()
    {
        var eve = _network.Join("eve1");
        Ann.Take("a");
        TestNetwork.RequireDone(Ann.Remove(eve));
        _network.Disconnect(Ann);
        var connection = _network.ConnectRaw(Ann, eve.Key);
        connection.Send(MessageCodec.Write(new GroupMessage.Status(new(Ann.Replica.Id, null)) { IsFull = true }));
        Ann.Free("a");

        Assert.False(connection.Received.OfType<GroupMessage.Status>().Last().WantsToFreeRoom);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    // The relay loses the first branch, and goes on with Bob in the same chapter.
    private void ForkAround(TestNode bob, Action firstBranch)
    {
        var backup = Relay.Store.Copy();
        Array.ForEach([Ann, bob], node => _network.Disconnect(node));
        firstBranch();
        Relay.Restart(backup);
        _network.Sync(Relay, bob);
        _network.Invite(bob);
    }

    private void Write(TestNode writer)
    {
        _network.Sync(Relay, writer);
        writer.Take("secret");
        _network.Sync(Relay);
    }
}
