using Hhs.Loop;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>The order in which a page gets items, and its writes on what it has shown.</summary>
public sealed class ShownCallsTests : IAsyncLifetime
{
    private readonly MemoryJournal _store = new();
    private LoopPeer _tab = null!;
    private Literal _id = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync()
    {
        _tab = new(_store, _ => throw new IOException("nobody is there"));
        return default;
    }

    public ValueTask DisposeAsync() => _tab.DisposeAsync();

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Items_are_read_and_streamed_in_order_of_arrival_also_after_a_reload(bool isPrivate)
    {
        string[] keys = ["m", "z", "a", "y", "b"];
        await MakeAsync("record", isPrivate);
        await DoAsync("map.put", ("key", keys[0]), ("item", 1));
        var since = await FrontierAsync();
        foreach (string key in keys[1..]) await DoAsync("map.put", ("key", key), ("item", 1));
        Assert.Equal(keys[1..], KeysOf(await FirstChangeAsync("since", since)));
        Assert.Equal(keys, KeysOf(await DoAsync("map.all")));
        await DoAsync("map.put", ("key", "z"), ("item", 2));

        await _tab.DisposeAsync();
        await InitializeAsync();
        Assert.Equal(keys, KeysOf(await FirstChangeAsync("all", true)));
        Assert.Equal(keys, KeysOf(await DoAsync("map.all")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Subscribing_to_all_items_of_an_empty_map_emits_an_empty_list()
    {
        await MakeAsync("record");
        Assert.Empty(KeysOf(await FirstChangeAsync("all", true)));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("record", "map.put")]
    [InlineData("record", "map.update")]
    [InlineData("record", "record.set")]
    [InlineData("register", "register.set")]
    public async Task A_write_based_on_an_older_version_conflicts_with_a_later_write_instead_of_overwriting_it(string type, string call)
    {
        await MakeAsync(type);
        await WriteAsync(call == "map.update" ? "map.put" : call, "shown");
        var shown = await FrontierAsync();
        await WriteAsync(call, "of Bob");
        await WriteAsync(call, "of Ann", ("at", shown));

        var conflict = (Literal.Map)Assert.Single(((Literal.Array)await DoAsync("object.conflicts")).Items.ToArray());
        Assert.Equal(["of Ann", "of Bob"], ((Literal.Array)conflict["candidates"]!).Items.ToArray().Select(one => ((Literal.Map)one).Text("value")).Order());

        Task WriteAsync(string by, string text, params (string, Literal)[] more) =>
            DoAsync(by, [("key", "k"), ("item", Literal.Map.Of(("text", text))), ("fields", Literal.Map.Of(("text", text))), ("value", text), .. more]);
    }

    private async Task MakeAsync(string type, bool isPrivate = false) =>
        _id = ((Literal.Map)await CallTable.InvokeAsync(_tab, "peer.create", Literal.Map.Of(("type", type), ("private", isPrivate))))["id"]!;

    private Task<Literal> DoAsync(string call, params (string, Literal)[] more) => CallTable.InvokeAsync(_tab, call, Literal.Map.Of([("id", _id), .. more]));

    private async Task<Literal> FrontierAsync() => ((Literal.Map)await DoAsync("object.status"))["frontier"]!;

    private ValueTask<Literal> FirstChangeAsync(string name, Literal from) =>
        PageChanges.WatchAsync(_tab, Literal.Map.Of(("id", _id), ("as", "map"), (name, from)), Cancel).FirstAsync(Cancel);

    private static IEnumerable<string?> KeysOf(Literal items) => ((Literal.Array)items).Items.ToArray().Select(item => ((Literal.Map)item).Text("key"));
}
