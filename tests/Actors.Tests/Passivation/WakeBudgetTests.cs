using Hhs.Model.Hashing;
using Hhs.Protocols;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Passivation;

public sealed class WakeBudgetTests
{
    private static readonly PeerId A = new("a"), B = new("b");
    private readonly WakeBudget _budget = new(slotsMax: 3, waitingMax: 10);

    [Fact]
    public void A_peer_may_reload_a_limited_number_of_idle_objects_and_one_more_when_one_of_them_gets_new_entries()
    {
        Assert.Equal([true, true, true, false, false], Ask(A, WakeCause.Announced, 0, 5));
        Assert.Equal([true, true, true], Ask(B, WakeCause.Announced, 5, 3));   // another's places are its own
        Assert.Empty(Next(TimeSpan.FromHours(1)));
        _budget.Grew(ObjectId(1));
        Assert.Equal([ObjectId(3)], Next(TimeSpan.Zero));
        _budget.Grew(ObjectId(1));   // again: changes nothing
        Assert.Empty(Next(TimeSpan.Zero));
    }

    [Fact]
    public void WakeBudget_Release_names_the_peer_that_caused_a_reload_by_announcing_entries_and_never_sent_them()
    {
        Ask(A, WakeCause.Announced, 0, 2);
        Ask(A, WakeCause.Joined, 2, 1);
        Ask(B, WakeCause.Asked, 3, 1);
        for (int i = 0; i < 4; i++) _budget.MarkDelivered(ObjectId(i), i < 3 ? A : B);
        _budget.Grew(ObjectId(0));
        Assert.Null(_budget.Release(ObjectId(0)));
        Assert.Equal(A, _budget.Release(ObjectId(1)));
        Assert.Null(_budget.Release(ObjectId(1)));
        Assert.Null(_budget.Release(ObjectId(2)));
        Assert.Null(_budget.Release(ObjectId(3)));
        Assert.Null(_budget.Release(ObjectId(99)));
        Assert.Equal([true, true, true, false], Ask(A, WakeCause.Announced, 10, 4));
        Assert.Null(_budget.Release(ObjectId(10)));   // it slept again before it had heard the peer: nobody's fault
        _budget.MarkDelivered(ObjectId(11), B);
        Assert.Null(_budget.Release(ObjectId(11)));
    }

    [Fact]
    public void Idle_objects_reloaded_by_peer_requests_have_their_own_limit_which_frees_up_after_a_short_time()
    {
        Assert.Equal([true, true, true, false], Ask(A, WakeCause.Announced, 0, 4));
        Assert.Equal([true, true, true, false, false], Ask(A, WakeCause.Asked, 10, 5));
        Assert.Empty(Next(TimeSpan.FromMilliseconds(200)));
        Assert.Equal([ObjectId(13), ObjectId(14)], Next(TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public void Queued_reloads_of_idle_objects_are_skipped_if_they_are_no_longer_needed()
    {
        Ask(A, WakeCause.Announced, 0, 6);
        _budget.Grew(ObjectId(0));
        Assert.Equal([(ObjectId(5), WakeCause.Announced)], _budget.Next(TimeSpan.Zero, (id, peer) => peer == A && id == ObjectId(5)));
        Assert.False(_budget.HasQueued);
    }

    [Fact]
    public void Queued_reloads_of_idle_objects_are_bounded_deduplicated_and_removed_with_their_peer()
    {
        Ask(A, WakeCause.Announced, 0, 3);
        for (int again = 0; again < 5; again++) Ask(A, WakeCause.Announced, 10, 10);
        Assert.False(_budget.TryRequest(ObjectId(20), A, WakeCause.Announced, TimeSpan.Zero, out _));
        _budget.Forget(A);
        Assert.False(_budget.HasQueued);
        Assert.Equal([true, true, true, false], Ask(A, WakeCause.Announced, 20, 4));
    }

    private bool[] Ask(PeerId peer, WakeCause cause, int from, int count) =>
        [.. Enumerable.Range(from, count).Select(i => _budget.TryRequest(ObjectId(i), peer, cause, TimeSpan.Zero, out bool now) && now)];

    private IEnumerable<ContentHash> Next(TimeSpan now) => _budget.Next(now, (_, _) => true).Select(n => n.Id);
}
