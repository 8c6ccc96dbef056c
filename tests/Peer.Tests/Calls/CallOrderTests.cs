using Hhs.Actors.Node;
using Hhs.Actors.Parts;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>A page need not wait for one call before the next.</summary>
public sealed class CallOrderTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Unawaited_calls_give_the_same_results_as_sequential_calls(int seed)
    {
        var calls = RandomCalls.Of(seed, 400);
        await using var slow = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        await using var quick = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        var (there, here) = (await RandomCalls.OpenAsync(slow), await RandomCalls.OpenAsync(quick));
        string[] answers = await Task.WhenAll(calls.Select(one => RandomCalls.DoAsync(quick, here[one.Type], one.Call, one.Arguments)));
        foreach (var ((type, call, arguments), answer) in calls.Zip(answers))
            Assert.Equal((call, arguments, await RandomCalls.DoAsync(slow, there[type], call, arguments)), (call, arguments, answer));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Calls_that_wait_for_a_peer_keep_their_order_and_do_not_block_other_objects()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var record = await node.Objects.CreateAsync<RecordHandle>();
        Assert.True(PartSelection.TryParse("items a..z", out var items, out _));
        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        await tab.FollowPartialCopyAsync(record.Id, new([items], [node.KeyId]));

        // Each compares what is there with what it is to be.
        string[] written = [.. Enumerable.Range(0, 20).Select(i => $$$"""{"key":"slider","item":{"at":{{{i % 3}}}}}""")];
        var answers = Task.WhenAll(written.Select(one => RandomCalls.DoAsync(tab, $"{record.Id}", "map.put", one)));
        var last = RandomCalls.DoAsync(tab, $"{record.Id}", "map.get", """{"key":"slider"}""");
        Assert.Equal("null", await RandomCalls.DoAsync(tab, (await RandomCalls.OpenAsync(tab))["map"], "map.put", written[0]));
        Assert.False(last.IsCompleted);

        tab.AddPeer(node.Address());
        Assert.All(await answers.WaitAsync(Hang.Wait), answer => Assert.Equal("null", answer));
        Assert.Equal("""{"at":1}""", await last);
    }
}
