using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>Undo, revert and restore as a page calls them.</summary>
public sealed class PatchCallsTests : IAsyncLifetime
{
    private readonly MemoryJournal _store = new();
    private LoopPeer _tab = null!;
    private Literal _id = null!;

    public ValueTask InitializeAsync()
    {
        _tab = new(_store, _ => throw new IOException("nobody is there"));
        return default;
    }

    public ValueTask DisposeAsync() => _tab.DisposeAsync();

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_item_is_reverted_redone_after_a_reload_and_restored(bool isPrivate)
    {
        await MakeAsync("record", isPrivate);
        var before = await PutAsync("milk", 1);
        var version = await PutAsync("milk", 2);
        await PutAsync("tea", 3);
        var reverted = await DoAsync("object.revert", ("version", version), ("before", before));
        Assert.Equal(await FrontierAsync(), reverted);
        Assert.Equal((1, 3), (await CountAsync("milk"), await CountAsync("tea")));

        await _tab.DisposeAsync();
        await InitializeAsync();
        var redone = await DoAsync("object.undo", ("entries", new Literal.Array([_id, .. ((Literal.Array)reverted).Items])));
        Assert.Equal(Literal.Map.Of(("written", await FrontierAsync())), redone);
        Assert.Equal(2, await CountAsync("milk"));

        await DoAsync("object.restore", ("version", before));
        Assert.Equal((1, 0), (await CountAsync("milk"), await CountAsync("tea")));
        Assert.Equal(new Literal.Array(), await DoAsync("object.restore", ("version", before)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Restore_and_revert_refuse_a_missing_or_malformed_version()
    {
        await MakeAsync("text", isPrivate: false);
        Assert.Equal("'version' is missing", (await Assert.ThrowsAsync<HhsException>(() => DoAsync("object.restore"))).Message);
        Assert.Equal("'version' is to be an array", (await Assert.ThrowsAsync<HhsException>(() => DoAsync("object.restore", ("version", _id)))).Message);
        var refused = await Assert.ThrowsAsync<HhsException>(() => DoAsync("object.revert", ("version", new Literal.Array(_id))));
        Assert.Equal("'before' is missing", refused.Message);
    }

    private async Task MakeAsync(string type, bool isPrivate) =>
        _id = ((Literal.Map)await CallTable.InvokeAsync(_tab, "peer.create", Literal.Map.Of(("type", type), ("private", isPrivate))))["id"]!;

    private async Task<Literal> PutAsync(string key, int count)
    {
        await DoAsync("map.put", ("key", key), ("item", Literal.Map.Of(("count", count))));
        return await FrontierAsync();
    }

    private async Task<int> CountAsync(string key) =>
        ((Literal.Map)await DoAsync("map.get", ("key", key)))["count"] is Literal.Number count ? (int)count.Value : 0;

    private async Task<Literal> FrontierAsync() => ((Literal.Map)await DoAsync("object.status"))["frontier"]!;

    private Task<Literal> DoAsync(string call, params (string, Literal)[] more) => CallTable.InvokeAsync(_tab, call, Literal.Map.Of([("id", _id), .. more]));
}
