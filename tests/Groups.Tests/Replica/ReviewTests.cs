using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>The writes that a device gives up.</summary>
public sealed class ReviewTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_refused_write_is_not_sent_again_after_a_takeover_has_undone_its_rival()
    {
        var (bob, eve) = (_network.Join("bob1"), _network.Join("eve1"));
        _network.Disconnect(_network.Ann);
        eve.Take("a");
        _network.Settle();
        var refused = bob.Take("a");
        _network.Settle();
        _network.Disconnect(eve);

        _network.Ann.TakeOver(_network.Relay);
        _network.Sync(_network.Relay, _network.Ann);
        Assert.Empty(bob.Seats);
        Assert.Equal([refused], bob.Review.Keys);
    }

    [Fact]
    public void A_restored_device_with_a_slow_clock_says_that_the_outcome_is_unknown()
    {
        var bob = _network.Join("bob1");
        var backup = bob.Store.Copy();
        bob.Take("a");
        _network.Settle();
        bob.ClockError = TimeSpan.FromHours(-1);
        bob.Restart(backup);
        var write = bob.Take("b");
        _network.Sync(_network.Relay, bob);
        Assert.Equal(Outbox.OutcomeUnknown, bob.Review[write]);
    }

    [Fact]
    public void An_undone_write_is_listed_if_the_next_base_has_a_higher_number_from_before_a_restore()
    {
        var (ann, ola, bob) = (_network.Ann, _network.Join("ola1", Right.Own), _network.Join("bob1"));
        var backup = bob.Store.Copy();
        _network.Disconnect(ola);
        bob.Take("a");
        _network.Settle();
        bob.ClockError = TimeSpan.FromHours(-1);
        bob.Restart(backup);
        ola.TakeOver(ola);
        _network.Sync(ola, bob);
        var write = bob.Take("b");
        _network.Settle();
        Assert.True(bob.Verdicts[write].IsLive);

        _network.Remove(ola);
        for (int term = 1; term <= 2; term++) TestNetwork.RequireDone(ann.TakeOver(_network.Relay));
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        _network.Sync(_network.Relay, bob);

        Assert.Equal(["a"], bob.FinalSeats.Keys);
        Assert.Contains("b", bob.UndoneSeats.Keys);
    }

    [Fact]
    public void The_offline_write_of_a_member_who_may_only_read_now_goes_to_the_review()
    {
        var bob = _network.Join("bob1");
        _network.Disconnect(bob);
        var write = bob.Take("a");
        _network.Ann.Remove(bob, Right.Read);
        _network.Sync(_network.Relay, bob);
        Assert.Equal(EntryJudge.MayNotWrite, bob.Review[write]);
    }
}
