namespace Hhs.Groups.Tests;

/// <summary>The owner's device is the sealer. It is restored from a backup, and seals before it has met a member.</summary>
public sealed class RestoredSealerTests
{
    private readonly TestNetwork _network = new("ann1");

    [Theory]
    [InlineData(false, false), InlineData(true, false), InlineData(false, true), InlineData(true, true)]
    public void It_keeps_its_own_final_writes_from_after_the_backup(bool hasLostDecisions, bool hasNewDecisions)
    {
        var (bob, cat) = (_network.Join("bob1", through: Ann), _network.Join("cat1", through: Ann));
        var backup = Ann.Store.Copy();
        _network.Disconnect(cat);
        Ann.Take("lost 1");
        if (hasLostDecisions) Ann.Do(actions => actions.EndChapter());
        Ann.Take("lost 2");

        Restore(backup);
        Ann.Take("new of Ann");
        if (hasNewDecisions) Ann.Do(actions => actions.EndChapter());
        cat.Take("new of Cat");
        _network.Sync(Ann, cat);
        _network.Sync(Ann, bob);
        _network.PutBack();

        Assert.All([Ann, bob, cat], device => Assert.Equal(["lost 1", "lost 2", "new of Ann", "new of Cat"], device.FinalSeats.Keys));
    }

    [Fact]
    public void It_gets_new_writes_through_the_relay_from_which_it_has_downloaded_its_last_chapter()
    {
        _network.Connect(Ann, _network.Relay);
        var (bob, eve) = (_network.Join("bob1"), _network.Join("eve1"));
        _network.Sync(_network.Relay);
        var backup = Ann.Store.Copy();
        Ann.Remove(eve);
        _network.Sync(_network.Relay);
        Restore(backup);
        _network.Sync(_network.Relay, Ann);
        Ann.Resume();

        bob.Take("b");
        _network.Settle();

        Assert.Equal(["b"], bob.FinalSeats.Keys);
    }

    [Fact]
    public void It_forgets_only_after_it_has_met_a_peer_so_that_no_branch_loses_its_dropped_writes()
    {
        var bob = _network.Join("bob1", through: Ann);
        var backup = Ann.Store.Copy();
        bob.Take("b");
        _network.Settle();
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        Restore(backup);
        Ann.Take("a");
        var erasure = Ann.Do(actions => actions.Forget());

        _network.Sync(Ann, bob);
        _network.PutBack();

        TestNetwork.RequireDone(erasure);
        Assert.All([Ann, bob], device => Assert.Equal(["a", "b"], device.FinalSeats.Keys));
    }

    [Fact]
    public void It_waits_for_the_branch_of_a_member_whose_connection_breaks_after_she_has_shown_the_fork()
    {
        var bob = _network.Join("bob1", through: Ann);
        var backup = Ann.Store.Copy();
        bob.Take("b");
        _network.Settle();
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        Restore(backup);
        for (int chapter = 1; chapter <= 2; chapter++) Ann.Do(actions => actions.EndChapter());
        _network.Connect(Ann, bob);
        while (!Ann.Replica.Condition.HasFork) Assert.True(_network.DeliverOne());

        _network.Disconnect(bob);
        _network.Wait(TimeSpan.FromSeconds(10));
        _network.Sync(Ann, bob);

        Assert.All([Ann, bob], device => Assert.Equal(["b"], device.FinalSeats.Keys));
    }

    [Fact]
    public void It_renews_no_base_without_a_peer_so_that_it_drops_no_write_of_its_own_branch()
    {
        var bob = _network.Join("bob1", through: Ann);
        var backup = Ann.Store.Copy();
        bob.Take("b");
        _network.Settle();
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        Restore(backup);
        Ann.Take("a");
        for (int day = 0; day < 75; day++)
        {
            _network.Skip(TimeSpan.FromDays(1));
            Ann.Advance();
        }

        _network.Sync(Ann, bob);
        _network.PutBack();

        Assert.All([Ann, bob], device => Assert.Equal(["a", "b"], device.FinalSeats.Keys));
    }

    [Fact]
    public void It_follows_no_branch_that_it_has_not_signed()
    {
        var (bob, eve) = (_network.Join("bob1", through: Ann), _network.Join("eve1", through: Ann));
        var backup = Ann.Store.Copy();
        _network.Disconnect(eve);
        Ann.Take("lost");
        Restore(backup);
        Ann.Take("new");

        var seal = new ChapterSeal(new(Ann.Roster.Present.Id, 99, Ann.Roster.Head.Id), Ann.Roster.Head.Id, default);
        var forged = GroupEntry.Sign(Ann.Replica.Id, seal, eve.Secret.Signing);
        var status = new GroupMessage.Status(new(Ann.Roster.Head.Id, new(Ann.Roster.Present.Id, 100, forged.Id)))
        {
            HeadSeal = Ann.Replica.RosterLog.SealOf(Ann.Roster.Head),
            ChapterSeal = forged,
        };
        _network.ConnectRaw(Ann, eve.Key).Send(MessageCodec.Write(status));
        _network.Sync(Ann, bob);
        _network.PutBack();

        Assert.Equal(["lost", "new"], bob.FinalSeats.Keys);
    }

    [Fact]
    public void Its_user_takes_over_if_the_member_never_delivers_her_branch()
    {
        var bob = _network.Join("bob1", through: Ann);
        var backup = Ann.Store.Copy();
        Ann.Take("lost");
        Restore(backup);
        Ann.Take("new");
        _network.Connect(Ann, bob);
        while (Ann.Roster.Reigns.Count == 1) Assert.True(_network.DeliverOne());
        _network.Remove(bob);

        TestNetwork.RequireDone(Ann.TakeOver(Ann));
        Ann.Take("next");

        Assert.Equal(["new", "next"], Ann.FinalSeats.Keys);
    }

    private TestNode Ann => _network.Ann;

    private void Restore(MemoryGroupStore backup)
    {
        _network.Wait(TimeSpan.FromDays(1));
        Ann.Restart(backup);
    }
}
