using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.GatedLog;

namespace Hhs.Hosting.Tests.Login;

/// <summary>After a refusal, the gate looks at the rest of the device's backlog, and refuses the writes whose verdict is certain.</summary>
public sealed class BacklogReviewTests : IDisposable
{
    private readonly GatedLog _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public void Refusals_on_both_sides_of_a_good_write_share_one_round_and_the_good_write_is_not_saved_yet()
    {
        var chain = _log.Chain(Ann, "1", "2", "3");
        _log.Offer(Ann, chain);
        Answer("no yes no");
        AssertRefused(chain[0], chain[2]);
        Assert.Empty(_log.Texts);
    }

    [Theory]
    [InlineData("no", true), InlineData("yes", false)]
    public void A_write_that_follows_an_unsaved_write_of_its_item_is_refused_only_if_it_also_fails_without_that_write(string alone, bool isRefused)
    {
        var chain = _log.Chain(Ann, "bad", "pen", "pen");
        _log.Offer(Ann, chain);
        Answer($"no yes no {alone}");
        AssertRefused(isRefused ? [chain[0], chain[2]] : [chain[0]]);
    }

    [Fact]
    public void A_refusal_does_not_count_if_the_check_may_have_read_the_collection_without_an_earlier_good_write()
    {
        var chain = _log.Chain(Ann, "1", "2", "3");
        _log.Offer(Ann, chain);
        Answer("no yes");
        _log.Machine.Submit(ObjectProtocol.GetStatus.Instance, "check");
        Answer("no");
        AssertRefused(chain[0]);
    }

    [Fact]
    public void The_server_stops_looking_ahead_when_most_refusals_are_doubtful()
    {
        _log.MayReadOtherCollections = true;
        var chain = _log.Chain(Ann, [.. Enumerable.Range(0, 100).Select(number => $"{number}")]);
        _log.Offer(Ann, chain);
        _log.Refuse();
        _log.Recheck(Ann, chain[0]);
        Answer("no no no");
        AssertRefused(chain[0]);
    }

    [Fact]
    public void Another_device_gets_its_turn_while_the_server_looks_through_a_backlog()
    {
        _log.Offer(Ann, _log.Chain(Ann, "a1", "a2", "a3", "a4"));
        _log.Refuse();
        _log.Offer(Bob, _log.Chain(Bob, "b1"));
        Answer("yes yes");
        Assert.Equal(["b1"], _log.Texts);
        Assert.Empty(_log.Sent);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_round_waits_a_short_time_for_the_rest_of_an_announced_backlog(bool arrives)
    {
        _log.MayReadOtherCollections = true;
        var chain = _log.Chain(Ann, "1", "2");
        _log.Offer(Ann, chain[0]);
        _log.Refuse();
        _log.RecheckBacklog(Ann, chain[0], lastInOrder: chain[1], last: chain[1]);
        _log.Refuse();
        Assert.Empty(_log.Sent);

        if (arrives)
        {
            _log.Offer(Ann, chain[1]);
            _log.Refuse();
        }
        _log.Now = BacklogReview.UploadTimeout;
        _log.Machine.TimerFired(ObjectTimer.Hold);
        AssertRefused(arrives ? chain : [chain[0]]);
    }

    private void Answer(string answers)
    {
        foreach (string answer in answers.Split(' '))
        {
            if (answer == "yes") _log.Approve();
            else _log.Refuse();
        }
    }

    private void AssertRefused(params Entry[] entries) =>
        Assert.Equal(entries.Select(entry => entry.Hash), Assert.Single(_log.Sent).Round.Refusals.Select(refusal => refusal.Entry));
}
