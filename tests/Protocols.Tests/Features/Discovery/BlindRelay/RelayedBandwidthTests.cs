namespace Hhs.Protocols.Tests.BlindRelay;

public class RelayedBandwidthTests
{
    [Fact]
    public void Busy_relayed_connections_share_the_bandwidth_limit_fairly_without_delaying_quiet_connections()
    {
        var pace = new RelayedBandwidth(1_000_000);
        TokenBucket busy = pace.AddConnection(), alsoBusy = pace.AddConnection();
        var quiet = Enumerable.Range(0, 50).Select(_ => pace.AddConnection()).ToList();
        var due = new Dictionary<TokenBucket, TimeSpan> { [busy] = default, [alsoBusy] = default };
        var passed = new Dictionary<TokenBucket, long> { [busy] = 0, [alsoBusy] = 0 };
        for (var now = TimeSpan.Zero; now < TimeSpan.FromSeconds(10); now += TimeSpan.FromMilliseconds(1))
        {
            foreach (var (share, at) in due.ToArray())
            {
                if (at > now) continue;
                due[share] = now + pace.Take(share, 64 << 10, now);
                passed[share] += 64 << 10;
            }
            if (now.TotalMilliseconds % 100 == 0) foreach (var share in quiet) Assert.Equal(TimeSpan.Zero, pace.Take(share, 256, now));
        }
        Assert.InRange(passed.Values.Sum() + (100 * 50 * 256), 9_800_000, 10_400_000);
        Assert.InRange(passed[busy] / (double)passed[alsoBusy], 0.9, 1.1);
    }

    [Fact]
    public void A_single_relayed_connection_gets_the_whole_bandwidth_of_the_relay()
    {
        var pace = new RelayedBandwidth(1_000_000);
        var gone = pace.AddConnection();
        var share = pace.AddConnection();
        pace.Take(gone, 1_000, default);
        pace.RemoveConnection();
        var now = TimeSpan.Zero;
        for (int i = 0; i < 100; i++) now += pace.Take(share, 100_000, now);
        Assert.InRange(now.TotalSeconds, 9.8, 10.1);
    }
}
