namespace Hhs.Groups.Tests.Forgetting;

/// <summary>A full relay still takes the writes of a device that deletes, up to a bound.</summary>
public sealed class RelayReserveTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_member_who_only_pretends_to_delete_is_stopped_and_does_not_stop_an_owners_deletion()
    {
        var (ann, eve) = (_network.Ann, _network.Join("eve1"));
        ann.Take("a");
        _network.Settle();
        Fill();

        for (int round = 0; round < 12; round++)
        {
            eve.Take($"{round}", new('x', 300_000));
            eve.Free("none");
            _network.Wait(TimeSpan.FromSeconds(30));
        }
        Assert.InRange(ann.FinalSeats.Count - 1, 3, 4);
        Assert.True(_network.Relay.Roster.Bases.Count > 3);

        var deletion = ann.Free("a");
        _network.Wait(TimeSpan.FromSeconds(30));
        Assert.True(ann.Verdicts[deletion].IsLive);
    }

    [Fact]
    public void An_owner_can_forget_on_a_full_relay_without_any_pause()
    {
        var (ann, eve) = (_network.Ann, _network.Join("eve1"));
        eve.Take("e");
        _network.Settle();
        Fill();
        ann.Take("a");
        _network.Settle();
        Assert.DoesNotContain("a", ann.FinalSeats.Keys);

        TestNetwork.RequireDone(ann.Remove(eve));
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));

        Assert.Equal(_network.Relay.Roster.Present, _network.Relay.Replica.Parts.Holdings.First);
        Assert.Contains("a", ann.FinalSeats.Keys);
    }

    private void Fill()
    {
        _network.Relay.IsFull = true;
        _network.Relay.Advance();
        _network.Settle();
    }
}
