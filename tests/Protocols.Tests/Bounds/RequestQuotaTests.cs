namespace Hhs.Protocols.Tests.Bounds;

public sealed class RequestQuotaTests
{
    [Fact]
    public void Requests_are_limited_per_source_and_time_window()
    {
        var quota = new RequestQuota<string>(3, TimeSpan.FromSeconds(60));
        Assert.Equal([true, true, true, false, false], Enumerable.Range(0, 5).Select(i => quota.TryTake("a", TimeSpan.FromSeconds(i))));
        Assert.True(quota.TryTake("b", TimeSpan.FromSeconds(5)));
        Assert.False(quota.TryTake("a", TimeSpan.FromSeconds(59)));
        Assert.True(quota.TryTake("a", TimeSpan.FromSeconds(60)));
    }

    [Fact]
    public void The_request_rate_limiter_does_not_limit_new_sources_once_its_table_of_sources_is_full()
    {
        var quota = new RequestQuota<int>(1, TimeSpan.FromSeconds(60));
        for (int i = 0; i < RequestQuota<int>.SourcesMax; i++) Assert.True(quota.TryTake(i, TimeSpan.Zero));
        Assert.False(quota.TryTake(5, TimeSpan.Zero));
        Assert.True(quota.TryTake(-1, TimeSpan.Zero));
        Assert.True(quota.TryTake(-1, TimeSpan.Zero));
    }
}
