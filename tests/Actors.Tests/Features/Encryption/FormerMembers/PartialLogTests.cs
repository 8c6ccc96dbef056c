using Hhs.Model;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private.FormerMembers;

/// <summary>A manager's device removes nobody and closes nothing by itself, until its log has caught up with a peer.</summary>
public sealed class PartialLogTests
{
    private readonly SignedLog _log = new();
    private readonly User _bob = new("Bob"), _carl = new("Carl");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_request_to_leave_waits_for_the_rest_of_the_log_so_that_a_later_guest_stays(bool restarts)
    {
        var ann = new UpkeepDevice(_log);
        BobLeaves();
        ann.Receive();
        _log.Join(_carl, "club");
        _log.Post(_carl);
        var item = _log.Heads;
        if (restarts) ann.Restart();
        else ann.Report(isSynced: false);

        ann.Idle();

        Assert.Equal((Right.Write, true, true), (ann.RightOf(_bob), ann.IsOpen("club"), ann.Machine.MustStayLoaded));
        ann.Sync();
        Assert.Equal((Right.None, false, Right.Write, true), (ann.RightOf(_bob), ann.IsOpen("club"), ann.RightOf(_carl), ann.Counts(item)));
        Assert.False(ann.Machine.MustStayLoaded);
    }

    [Fact]
    public void The_invitation_of_a_demoted_manager_is_closed_only_after_the_download()
    {
        var ann = new UpkeepDevice(_log);
        _log.Add(_bob, Right.Manage);
        var opened = _log.Run(_bob, new MemberMessages.Decide(_log.Opening("club")));
        _log.Run(_log.Ann, new MemberMessages.Decide(new AccessChange.Takes(_bob.Person.Id, Right.Manage)));
        ann.Receive();
        _log.JoinOn(opened, _carl, "club");
        ann.Report(isSynced: false);

        ann.Idle();
        ann.Sync();

        Assert.Equal((false, Right.Write), (ann.IsOpen("club"), ann.RightOf(_carl)));
    }

    [Fact]
    public void A_used_up_invitation_is_closed_although_its_guest_has_disconnected_after_the_sync()
    {
        var ann = new UpkeepDevice(_log);
        _log.Invite("single", uses: 1);
        _log.Join(_bob, "single");
        ann.Receive();
        ann.Report(isSynced: true);

        ann.Now += TimeSpan.FromSeconds(10);
        ann.Idle();

        Assert.False(ann.IsOpen("single"));
    }

    [Fact]
    public void An_earlier_sync_does_not_allow_a_decision_after_more_entries_or_a_long_pause()
    {
        var ann = new UpkeepDevice(_log);
        _log.Invite("other");
        ann.Sync();
        BobLeaves();
        ann.Receive();
        ann.Idle();
        Assert.Equal(Right.Write, ann.RightOf(_bob));

        ann.Report(isSynced: true);
        ann.Now += TimeSpan.FromHours(1);
        ann.Idle();
        Assert.Equal(Right.Write, ann.RightOf(_bob));

        ann.Report(isSynced: true);
        ann.Idle();
        Assert.Equal(Right.None, ann.RightOf(_bob));
    }

    [Fact]
    public void A_slow_download_delays_a_decision_for_any_time_but_a_peer_that_sends_nothing_only_for_five_minutes()
    {
        var ann = new UpkeepDevice(_log);
        BobLeaves();
        for (int round = 0; round < 3; round++)
        {
            _log.Post(_bob);
            ann.Receive();
            StallFor(CatchUpWatch.StallTimeout * 0.9);
        }
        ann.Now += TimeSpan.FromDays(1);   // No peer is connected.
        StallFor(CatchUpWatch.StallTimeout * 0.9);
        Assert.Equal(Right.Write, ann.RightOf(_bob));

        StallFor(CatchUpWatch.StallTimeout * 0.2);
        Assert.Equal(Right.None, ann.RightOf(_bob));

        void StallFor(TimeSpan time)
        {
            for (var end = ann.Now + time; ann.Now < end; ann.Now += TimeSpan.FromSeconds(1))
            {
                ann.Report(isSynced: false);
                ann.Idle();
            }
        }
    }

    [Fact]
    public void Keys_are_handed_out_while_a_decision_waits()
    {
        var ann = new UpkeepDevice(_log);
        BobLeaves();
        _log.JoinOn(_log.Heads, _carl, "club");
        ann.Receive();

        Assert.Equal((1, Right.Write), (ann.Idle(), ann.RightOf(_bob)));
    }

    private void BobLeaves()
    {
        _log.Invite("club");
        _log.Join(_bob, "club");
        _log.Run(_bob, new LinkMessages.SendAway(_bob.Person.Id));
    }
}
