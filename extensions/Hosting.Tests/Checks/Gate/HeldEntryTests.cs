using Hhs.Model.Hashing;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.GatedLog;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The gate holds a write that the app would refuse, until its device's earlier writes to other collections are judged.</summary>
public sealed class HeldEntryTests : IDisposable
{
    private readonly GatedLog _log = new() { MayReadOtherCollections = true };

    public void Dispose() => _log.Dispose();

    [Fact]
    public void A_write_that_the_server_check_approves_is_checked_once_and_is_never_held_for_a_second_check()
    {
        _log.Offer(Ann, _log.Chain(Ann, "1"));
        _log.Approve();
        Assert.Equal(["1"], _log.Asked);
        Assert.Equal(["1"], _log.Texts);
        Assert.Empty(_log.Held);
    }

    [Fact]
    public void A_write_held_for_a_second_server_check_does_not_block_other_devices_and_is_saved_if_that_check_approves()
    {
        var chain = _log.Chain(Ann, "a1", "a2");
        _log.Offer(Ann, chain);
        _log.Refuse();
        Assert.Equal([(Ann.KeyId, chain[0].Hash)], _log.Held);
        _log.Offer(Bob, _log.Chain(Bob, "b1"));
        _log.Approve();

        _log.Recheck(Ann, chain[0]);
        _log.Approve();
        _log.Approve();
        Assert.Equal(["b1", "a1", "a2"], _log.Texts);
        Assert.Empty(_log.Sent);
    }

    [Fact]
    public void The_server_leaves_a_write_out_of_a_batch_of_refusals_until_the_earlier_writes_of_its_device_are_checked()
    {
        var chain = _log.Chain(Ann, "1", "2", "3");
        _log.Offer(Ann, chain);
        _log.Refuse();
        _log.Recheck(Ann, chain[..2]);
        for (int i = 0; i < 3; i++) _log.Refuse();
        Assert.Equal([chain[0].Hash, chain[1].Hash], Refused);
    }

    [Fact]
    public void The_server_sends_no_refusal_from_a_check_that_began_before_the_device_reported_its_earlier_writes()
    {
        var chain = _log.Chain(Ann, "1");
        _log.Offer(Ann, chain);
        _log.Refuse();
        _log.Recheck(Ann);
        _log.Recheck(Ann, chain);
        _log.Refuse();
        Assert.Empty(_log.Sent);
    }

    [Fact]
    public void A_device_cannot_trigger_the_second_server_check_of_a_write_of_another_device()
    {
        var chain = _log.Chain(Ann, "1");
        _log.Offer(Ann, chain);
        _log.Refuse();
        _log.Recheck(Bob, chain);
        Assert.Single(_log.Asked);
    }

    [Fact]
    public void A_write_awaiting_its_second_server_check_is_postponed_on_timeout_and_fetched_again_when_its_device_answers_late()
    {
        var chain = _log.Chain(Ann, "1");
        _log.Offer(Ann, chain);
        _log.Refuse();
        _log.Now = HeldEntries.Timeout / 2;
        _log.Machine.TimerFired(ObjectTimer.Hold);
        _log.Recheck(Ann);
        _log.Refuse();
        Assert.True(_log.Machine.MustStayLoaded);

        _log.Now = HeldEntries.Timeout;
        _log.Machine.TimerFired(ObjectTimer.Hold);
        Assert.Equal([chain[0].Hash], _log.Results.SelectMany(result => result.Postponed));
        Assert.False(_log.Machine.MustStayLoaded);

        _log.Recheck(Ann, chain);
        Assert.Equal(Ann.KeyId, _log.Results.Last().ResumedPeer);
        _log.Offer(Ann, chain);
        _log.Refuse();
        Assert.Equal([chain[0].Hash], Refused);
    }

    [Fact]
    public void Writes_based_on_a_refused_write_are_checked_without_waiting_for_the_pending_recheck_of_another_device()
    {
        var bobs = _log.Chain(Bob, "b1", "b2");
        _log.Offer(Ann, _log.Chain(Ann, "a1"));
        _log.Refuse();
        _log.Offer(Bob, bobs);
        _log.Refuse();
        _log.Recheck(Bob, bobs);
        _log.Refuse();
        _log.Approve();

        _log.Offer(Bob, _log.Chain(Bob, "b2 again"));
        _log.Approve();
        Assert.Equal(["b2 again"], _log.Texts);
    }

    private IEnumerable<ContentHash> Refused => Assert.Single(_log.Sent).Round.Refusals.Select(refusal => refusal.Entry);
}
