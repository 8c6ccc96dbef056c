namespace Hhs.Groups.Tests;

/// <summary>The owner's device is the sealer. It is restored from a backup, and seals before it has met a member.</summary>
public sealed class RestoredSealerTests
{
    private readonly TestNetwork _network = new("ann1");

    [Theory]
    [InlineData(false, false), InlineData(true, false), InlineData(false, true), InlineData(true, true)]
    public void A_member_who_follows_it_lists_its_final_writes_from_after_the_backup(bool hasLostDecisions, bool hasNewDecisions)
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
        Assert.Equal(["lost 1", "lost 2"], bob.FinalSeats.Keys);
        _network.FollowSealer();

        Assert.Equal(["lost 1", "lost 2"], bob.UndoneSeats.Keys.Order());
        Assert.All([Ann, bob, cat], device => Assert.Equal(["new of Ann", "new of Cat"], device.FinalSeats.Keys));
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

    private TestNode Ann => _network.Ann;

    private void Restore(MemoryGroupStore backup)
    {
        _network.Wait(TimeSpan.FromDays(1));
        Ann.Restart(backup);
    }
}
