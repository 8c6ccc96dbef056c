namespace Hhs.Actors.Tests.Mesh;

public sealed class CheckTimesTests
{
    [Fact]
    public void The_checks_of_sessions_that_start_at_any_time_fall_on_a_few_moments_near_their_interval()
    {
        var interval = TimeSpan.FromSeconds(7.5);
        var starts = Enumerable.Range(0, 1000).Select(i => TimeSpan.FromHours(1) + (interval * i / 1000)).ToList();
        Assert.All(starts, now => Assert.InRange(CheckTimes.DelayUntilNext(now, interval), interval * 0.9, interval * 1.1));
        Assert.Equal(6, starts.Select(now => now + CheckTimes.DelayUntilNext(now, interval)).Distinct().Count());
    }
}
