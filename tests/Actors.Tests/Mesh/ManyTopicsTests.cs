namespace Hhs.Actors.Tests.Mesh;

public sealed class ManyTopicsTests
{
    /// <summary>Interests in all topics at once are several times as much as may wait to be sent.</summary>
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Offering_4000_objects_to_a_peer_does_not_overflow_a_small_send_queue()
    {
        await using var net = new MeshNet(new() { SendQueueBytesMax = 256 << 10 });
        var (many, few) = (await net.StartAsync("many"), await net.StartAsync("few"));
        var log = new LogProbe(many.System);
        var sets = await Task.WhenAll(Enumerable.Range(0, 4_000).Select(i => MeshNet.NewSet(many, $"{i}")));
        var shared = await Task.WhenAll(Enumerable.Range(0, 4_000).Where(i => i % 40 == 0).Select(i => MeshNet.NewSet(few, $"{i}")));
        many.Peers.Add(few.Address());
        await Task.WhenAll(shared.Select((copy, i) => MeshNet.Syncs(sets[i * 40], copy, "offered")));
        Assert.Single(await many.Peers.ListAsync());
        Assert.DoesNotContain(log.Since(0), l => l.Contains("the send queue is full", StringComparison.Ordinal));
    }
}
