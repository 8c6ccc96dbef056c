namespace Hhs.Protocols.Tests;

public sealed class BackoffTests
{
    [Fact]
    public void Backoff_delays_double_up_to_the_maximum_without_overflow()
    {
        TimeSpan first = TimeSpan.FromSeconds(1), longest = TimeSpan.FromSeconds(10), pause = first;
        foreach (var (pauses, seconds) in new[] { (0, 1), (1, 2), (2, 4), (3, 8), (4, 10), (5, 10) })
        {
            Assert.Equal(seconds, pause.TotalSeconds);
            Assert.Equal(pause, Backoff.After(pauses, first, longest));
            pause = Backoff.Next(pause, longest);
        }
        Assert.Equal(longest, Backoff.After(int.MaxValue, first, longest));
        Assert.Equal(TimeSpan.MaxValue, Backoff.After(20, TimeSpan.FromDays(100), TimeSpan.MaxValue));
        Assert.Equal(first, Backoff.After(0, longest, first));
    }

    [Fact]
    public void Jitter_spreads_a_delay_between_50_and_150_percent()
    {
        var random = new TestRandom(1);
        var pauses = Enumerable.Range(0, 100).Select(_ => Backoff.WithJitter(TimeSpan.FromSeconds(1), random).TotalSeconds).ToList();
        Assert.All(pauses, pause => Assert.InRange(pause, 0.5, 1.5));
        Assert.InRange(pauses.Distinct().Count(), 50, 100);
    }
}
