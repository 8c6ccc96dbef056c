using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

public sealed class PresenceCallsTests
{
    private const string Session = "000102030405060708090a0b0c0d0e0f";

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_receives_presence_changes_and_is_visible_to_others_only_while_it_subscribes()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Name = "Ann" });
        var anns = (await node.Objects.CreateAsync<TextHandle>()).Object;
        await anns.Presence.SetAsync(Literal.Map.Empty, cancel);
        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        tab.AddPeer(node.Address());
        var about = Literal.Map.Of(("id", anns.Id.ToString()), ("session", Session), ("as", "presence"));
        await Assert.ThrowsAsync<HhsException>(async () => await PageChanges.WatchAsync(tab, about.With("session", "0x"), cancel).FirstAsync(cancel));
        await Assert.ThrowsAsync<HhsException>(async () => await PageChanges.WatchAsync(tab, about.With("private", true), cancel).FirstAsync(cancel));

        await using (var news = PageChanges.WatchAsync(tab, about, cancel).GetAsyncEnumerator(cancel))
        {
            Assert.Contains("\"isWhole\":true", await NextAsync(), StringComparison.Ordinal);
            while (!news.Current.ToString().Contains("Ann", StringComparison.Ordinal)) await NextAsync();
            await CallTable.InvokeAsync(tab, "presence.set", about.With("value", Literal.Map.Of(("name", "Bob"))));
            Assert.Equal($$$"""{"changed":[{"isMe":true,"session":"{{{Session}}}","value":{"name":"Bob"}}],"gone":[],"isWhole":false}""", await NextAsync());
            var people = await anns.Presence.ChangesAsync(cancel).FirstAsync(now => now.Count == 2, cancel);
            await anns.Presence.SetAsync(null, cancel);
            Assert.Equal($$"""{"changed":[],"gone":["{{people[0].Session}}"],"isWhole":false}""", await NextAsync());

            async Task<string> NextAsync() => await news.MoveNextAsync() ? news.Current.ToString() : throw new InvalidOperationException("the news has ended");
        }
        await anns.Presence.ChangesAsync(cancel).FirstAsync(now => now.Count == 0, cancel);
        Assert.Empty(tab.PresenceByPage);
    }
}
