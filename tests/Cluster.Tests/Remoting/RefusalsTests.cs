namespace Hhs.Cluster.Tests.Remoting;

/// <summary>What is said of those who are turned away, however many there are.</summary>
public sealed class RefusalsTests
{
    [Fact]
    public void A_repeated_TLS_refusal_is_logged_once_a_minute_and_suppressed_ones_are_counted()
    {
        var (said, clock) = (new List<string>(), new Clock());
        var refusals = new RefusalLog(said.Add, clock);
        for (int i = 0; i < 1000; i++) refusals.Log("10.0.0.9", "it shows no certificate");
        refusals.Log("10.0.0.9", "it has expired");
        clock.Pass(RefusalLog.RepeatInterval);
        refusals.Log("10.0.0.9", "it shows no certificate");
        Assert.Equal(
            ["10.0.0.9 is not let in: it shows no certificate", "10.0.0.9 is not let in: it has expired (999 more were refused before)", "10.0.0.9 is not let in: it shows no certificate"], said);
    }

    [Fact]
    public void The_number_of_distinct_TLS_refusals_logged_per_minute_is_limited()
    {
        var (said, clock) = (new List<string>(), new Clock());
        var refusals = new RefusalLog(said.Add, clock);
        for (int i = 0; i < 5000; i++) refusals.Log($"stranger {i}", "it shows no certificate");
        Assert.Equal(RefusalLog.DistinctLinesMax, said.Count);
        clock.Pass(RefusalLog.RepeatInterval);
        refusals.Log("another", "it shows no certificate");
        Assert.Equal($"another is not let in: it shows no certificate ({5000 - RefusalLog.DistinctLinesMax} more were refused before)", said[^1]);
    }

    private sealed class Clock : TimeProvider
    {
        private TimeSpan _now;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _now.Ticks;

        public void Pass(TimeSpan time) => _now += time;
    }
}
