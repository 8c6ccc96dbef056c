namespace Hhs.Protocols.Tests.Pool;

/// <summary>What counts time: charges, dials, pings.</summary>
public class RateLimitTests
{
    [Fact]
    public void The_penalty_meter_for_a_misbehaving_peer_trips_exactly_at_its_limit()
    {
        Assert.False(new PenaltyMeter(100, 10).Charge(99, default));
        Assert.True(new PenaltyMeter(100, 10).Charge(100, default));
    }

    [Fact]
    public void The_penalty_points_of_a_peer_decay_over_time_but_not_below_zero()
    {
        var meter = new PenaltyMeter(100, 10);
        meter.Charge(90, At(0));
        Assert.False(meter.Charge(19, At(61)));   // ten are forgiven
        Assert.True(meter.Charge(1, At(62)));
        Assert.False(meter.Charge(0, At(3600)));
        Assert.Equal(0, meter.Points);
        Assert.False(meter.Charge(99, At(3600)));
        Assert.True(meter.Charge(1, At(3600)));
        Assert.True(meter.Charge(0, At(0)));   // a clock that goes back forgives nothing
    }

    [Fact]
    public void The_dial_queue_starts_dials_in_order_within_its_concurrency_and_rate_limits()
    {
        var queue = new DialQueue<int>(atOnceMax: 2, perSecondMax: 3);
        foreach (int i in new[] { 1, 2, 1, 3, 4, 5 }) queue.Add(i);
        Assert.Equal([1, 2], Take(queue, At(0)));
        Assert.Null(queue.NextAt(At(0)));
        queue.Done();
        queue.Done();
        Assert.Equal([3], Take(queue, At(0.5)));
        Assert.Equal(At(1), queue.NextAt(At(0.5)));
        Assert.True(queue.Remove(4));
        Assert.False(queue.Remove(3));
        Assert.Equal([5], Take(queue, At(1)));
        Assert.Equal(0, queue.Waiting);
    }

    [Fact]
    public void A_silent_peer_is_pinged_and_considered_dead_if_it_does_not_answer()
    {
        var alive = new KeepAlive(every: At(20), timeout: At(10));
        alive.Heard(At(0));
        Assert.Equal(KeepAliveStep.Wait, alive.Check(At(19)));
        Assert.Equal(KeepAliveStep.Ping, alive.Check(At(20)));
        Assert.Equal(KeepAliveStep.Wait, alive.Check(At(29)));
        Assert.Equal(KeepAliveStep.Dead, alive.Check(At(30)));
    }

    [Fact]
    public void Keep_alive_continues_pinging_and_does_not_time_out_while_reading_is_paused()
    {
        var alive = new KeepAlive(every: At(20), timeout: At(30));
        foreach (int ping in new[] { 20, 40, 60, 80 })
        {
            Assert.Equal(KeepAliveStep.Ping, alive.Check(At(ping), reading: false));
            Assert.Equal(KeepAliveStep.Wait, alive.Check(At(ping + 19), reading: false));
        }
        Assert.Equal(KeepAliveStep.Wait, alive.Check(At(128)));
        Assert.Equal(KeepAliveStep.Dead, alive.Check(At(129)));
    }

    [Fact]
    public void Any_frame_keeps_a_peer_alive_but_only_the_matching_pong_measures_the_round_trip()
    {
        var alive = new KeepAlive(At(20), At(10));
        Assert.Equal(KeepAliveStep.Ping, alive.Check(At(20)));
        alive.Heard(At(21));
        alive.Answered(alive.Number + 1, At(21));
        Assert.Null(alive.RoundTrip);
        Assert.Equal(KeepAliveStep.Ping, alive.Check(At(41)));
        alive.Heard(At(41.5));
        alive.Answered(alive.Number, At(41.5));
        Assert.Equal(At(0.5), alive.RoundTrip);
        Assert.Equal(KeepAliveStep.Wait, alive.Check(At(60)));
    }

    private static List<int> Take(DialQueue<int> queue, TimeSpan now)
    {
        var taken = new List<int>();
        while (queue.TryTake(now, out int next)) taken.Add(next);
        return taken;
    }

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);
}
