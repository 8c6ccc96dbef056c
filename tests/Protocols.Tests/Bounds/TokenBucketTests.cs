namespace Hhs.Protocols.Tests.Bounds;

public sealed class TokenBucketTests
{
    [Fact]
    public void A_token_bucket_allows_a_burst_and_then_spaces_requests_evenly()
    {
        var pace = TokenBucket.Allowing(burstCount: 3, Seconds(10));
        Assert.Equal([0, 0, 0, 10, 20], Turns(pace, from: 0, count: 5));
    }

    [Fact]
    public void An_idle_token_bucket_saves_up_no_more_than_one_burst()
    {
        var pace = TokenBucket.Allowing(burstCount: 3, Seconds(10));
        pace.Spend(Seconds(10), TimeSpan.Zero);
        Assert.Equal([1000, 1000, 1000, 1010], Turns(pace, from: 1000, count: 4));
    }

    [Fact]
    public void A_token_bucket_stays_overdrawn_until_a_cost_beyond_the_burst_is_repaid()
    {
        var pace = new TokenBucket(burst: Seconds(2));
        pace.Spend(Seconds(60), Seconds(100));
        Assert.True(pace.IsOverdrawn(Seconds(158) - TimeSpan.FromTicks(1)));
        Assert.False(pace.IsOverdrawn(Seconds(158)));
    }

    // The seconds at which deeds of ten seconds each are done, by a caller who waits no longer than it must.
    private static List<int> Turns(TokenBucket pace, int from, int count)
    {
        var turns = new List<int>();
        var now = Seconds(from);
        while (turns.Count < count)
        {
            if (pace.IsOverdrawn(now)) now = pace.NextAt;
            pace.Spend(Seconds(10), now);
            turns.Add((int)now.TotalSeconds);
        }
        return turns;
    }

    private static TimeSpan Seconds(int count) => TimeSpan.FromSeconds(count);
}
