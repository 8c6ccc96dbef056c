using Hhs.Loop;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>Calls that answer what they wrote, and undos that are repeated for the next tab.</summary>
public sealed class StepCallsTests : IAsyncLifetime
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

    [Fact]
    public void The_undo_script_lists_every_write_call_of_the_types_that_support_undo()
    {
        string script = File.ReadAllText(Checkout.At("src/Tab/wwwroot/undo.js"));
        var writes = CallTable.All.Where(call => !call.IsIdempotent && call.Name.Split('.')[0] is "counter" or "list" or "map" or "record" or "register" or "set" or "text");
        Assert.All(writes, call => Assert.Contains($"'{call.Name}'", script, StringComparison.Ordinal));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_retried_undo_is_applied_once_whether_or_not_the_first_attempt_was_written(bool isPrivate)
    {
        await MakeAsync("counter", isPrivate);
        var (first, second) = (await WroteAsync("counter.add", ("amount", 1)), await WroteAsync("counter.add", ("amount", 10)));
        var undone = await DoAsync("object.undo", ("entries", second), ("stamp", "AAAAAAAA"));
        await _tab.DisposeAsync();
        await InitializeAsync();
        Assert.Equal(undone, await DoAsync("object.undo", ("entries", second), ("stamp", "AAAAAAAA"), ("isRepeated", true)));
        Assert.Equal((Literal)"1", await DoAsync("counter.value"));
        await DoAsync("object.undo", ("entries", first), ("stamp", "BBBBBBBB"), ("isRepeated", true));
        Assert.Equal((Literal)"0", await DoAsync("counter.value"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_retried_text_edit_returns_the_entries_written_by_the_first_attempt()
    {
        await MakeAsync("text", isPrivate: false);
        (string, Literal)[] edit =
        [
            ("at", new Literal.Array(_id)), ("splices", new Literal.Array(Literal.Map.Of(("index", 0), ("inserted", "typed")))), ("stamp", "AAAAAAAA"),
        ];
        var wrote = await WroteAsync("text.edit", edit);
        Assert.Equal((1, wrote), (wrote.Items.Length, await WroteAsync("text.edit", edit)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Unawaited_writes_see_earlier_writes_and_each_returns_only_its_own_entries()
    {
        await MakeAsync("record", isPrivate: false);
        Task<Literal.Array> PutAsync(int item) => WroteAsync("map.put", ("key", "a"), ("item", item));
        var wrote = await Task.WhenAll(PutAsync(1), PutAsync(1), PutAsync(2), WroteAsync("map.remove", ("key", "a")), WroteAsync("map.remove", ("key", "a")));
        Assert.Equal([1, 0, 1, 1, 0], wrote.Select(entries => entries.Items.Length));
    }

    private async Task MakeAsync(string type, bool isPrivate) =>
        _id = ((Literal.Map)await CallTable.InvokeAsync(_tab, "peer.create", Literal.Map.Of(("type", type), ("private", isPrivate))))["id"]!;

    private Task<Literal> DoAsync(string call, params (string, Literal)[] arguments) => CallTable.InvokeAsync(_tab, call, Literal.Map.Of([("id", _id), .. arguments]));

    private async Task<Literal.Array> WroteAsync(string call, params (string, Literal)[] arguments) =>
        (Literal.Array)((Literal.Map)await DoAsync(call, [("step", true), .. arguments]))["wrote"]!;
}
