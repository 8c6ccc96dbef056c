using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Node.Tests.Commands;

public sealed class SearchTimeoutTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(true, false, false), InlineData(false, false, true), InlineData(true, true, true)]
    public async Task A_join_times_out_only_if_its_download_has_stalled_or_ended(bool grows, bool hasSynced, bool expires)
    {
        var (settings, clock) = (new HhsSettings(), new HandClock());
        await using var node = await HhsNode.StartAsync(settings);
        var set = await node.Objects.CreateAsync<SetHandle>();
        var timeout = new SearchTimeout(node, settings, PeerErrors.Watch(node, json: false), clock) { Joined = set.Id };
        clock.Now += TimeSpan.FromHours(1);
        timeout.OnProgress(new() { Peers = 1, IsUnderWay = !hasSynced });
        Assert.False(await timeout.HasExpiredAsync());

        clock.Now += TimeSpan.FromHours(1);
        if (grows) await set.AddAsync("bread");
        timeout.OnProgress(new() { Peers = 1, IsUnderWay = true });

        Assert.Equal(expires, await timeout.HasExpiredAsync());
    }

    private sealed class HandClock : TimeProvider
    {
        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }
}
