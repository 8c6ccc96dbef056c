using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login.Transactions;
using Hhs.Login;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>The server overwrites values and forgets the history, while Ann is offline. She never types such a value, so none may come back.</summary>
public sealed class ErasedValueTests : IAsyncLifetime
{
    private readonly TeamServer _server = new()
    {
        Callback = () => Access.Write,
        Collections = hhs => hhs.AddMaps<Customer>("customers").AddLists<Customer>("visits").AddMaps<JsonElement>("raw").AddTexts("notes"),
    };

    private readonly Writer _writer = new();
    private UserDevice _ann = null!;

    public sealed record Place(string Street = "", string? DoorCode = null);

    public sealed record Customer(string? Phone = null, Place? Place = null, string? Note = null, [Version] string? Version = null);

    public async ValueTask InitializeAsync() => _ann = await UserDevice.LogInAsync(await _server.StartAsync(), "ann");

    public async ValueTask DisposeAsync()
    {
        await _ann.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Offline_edits_of_one_property_do_not_bring_back_the_erased_properties_of_the_item()
    {
        var map = await OpenOfflineAsync("update", "put", "form");
        await map.UpdateAsync("update", CorrectStreet);
        await map.PutAsync("put", CorrectStreet((await map.GetAsync("put"))!));
        await map.SaveAsync("form", CorrectStreet((await map.GetAsync("form"))!));

        Assert.Empty(await EraseAndReturnAsync());
        Assert.Equal([CorrectStreet(Erased), CorrectStreet(Erased), CorrectStreet(Erased)], await SavedItemsAsync());
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("""{"a":{"b":{"x":1,"code":"secret"}}}""", """{"a":{"b":{"x":2,"code":"secret"}}}""", """{"a":{"b":{"x":1}}}""", """{"a":{"b":{"x":2}}}""")]
    [InlineData("""{"a":{"x":1,"code":"secret"}}""", """{"a":{"code":"secret"}}""", """{"a":{"x":1,"y":3}}""", """{"a":{"y":3}}""")]
    [InlineData("""{"a":{"x":1,"code":"secret"}}""", """{"a":{"X":2,"Code":"secret"}}""", """{"a":{"x":1}}""", """{"a":{"x":2}}""")]
    [InlineData("""{"a":{"born":"1980-01-02T00:00:00.000Z"}}""", """{"a":{"born":"1980-01-02T00:00:00Z","x":2}}""", """{"a":{}}""", """{"a":{"x":2}}""")]
    [InlineData("""{"a":["x","secret","y"]}""", """{"a":["w","secret","y","z"]}""", """{"a":["x","y","v"]}""", """{"a":["w","y","v","z"]}""")]
    [InlineData("""{"a":[{"code":"secret"}]}""", """{"a":[{"code":"secret"},{"x":2}]}""", """{"a":[{}]}""", """{"a":[{},{"x":2}]}""")]
    [InlineData("""{"a":["secret"]}""", """{"a":["secret","x"]}""", """{"a":null}""", """{"a":["x"]}""")]
    [InlineData("""["secret"]""", """["secret","x"]""", "[]", """["x"]""")]
    [InlineData("""{"a":{"x":1,"code":"secret"}}""", """{"a":{"x":2,"code":"secret"}}""", """{"a":null}""", null)]
    [InlineData("""{"a":[{"x":1,"code":"secret"}]}""", """{"a":[{"x":2,"code":"secret"}]}""", """{"a":[{"x":1}]}""", null)]
    [InlineData("""{"a":["x","y","secret"]}""", """{"a":["y","x","secret"]}""", """{"a":["x","y"]}""", null)]
    public async Task An_offline_edit_of_a_nested_value_is_merged_or_rejected_and_never_brings_back_erased_data(
        string original, string edited, string erased, string? merged)
    {
        var raw = _server.Services.GetRequiredService<IReplicatedMaps<JsonElement>>();
        await raw["a"].PutAsync("key", JsonElement.Parse(original));
        var map = await _ann.MapAsync<JsonElement>("raw/a");
        await _ann.LeaveAsync();
        await map.PutAsync("key", JsonElement.Parse(edited));
        await raw["a"].PutAsync("key", JsonElement.Parse(erased));
        await raw.ForgetHistoryAsync("a");

        Assert.Equal(merged is null ? 1 : 0, (await ReturnAsync("raw/a")).Count);
        string saved = $"{await raw["a"].GetAsync("key")}";
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(merged ?? erased), JsonNode.Parse(saved)), saved);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("undo"), InlineData("undo, redo, undo"), InlineData("restore"), InlineData("put")]
    public async Task Undoing_an_offline_removal_or_edit_does_not_bring_back_values_that_the_server_has_erased(string way)
    {
        var map = await OpenOfflineAsync("removed", "cleared");
        var record = (await map.RecordAsync()).Object;
        var start = (await record.HistoryAsync())[0].Version;
        await _writer.DoAsync(async () =>
        {
            await map.RemoveAsync("removed");
            await map.UpdateAsync("cleared", customer => customer with { Phone = null });
        });
        foreach (string action in way.Split(", "))
        {
            await (action switch
            {
                "undo" => _writer.UndoAsync(),
                "redo" => _writer.RedoAsync(),
                "restore" => record.RestoreAsync(start),
                _ => Task.WhenAll(map.PutAsync("removed", Original), map.PutAsync("cleared", Original)),
            });
        }

        Assert.Equal(["cleared", "removed"], (await EraseAndReturnAsync()).Select(write => write.Key).Distinct().Order());
        Assert.Equal([Erased, Erased], await SavedItemsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Offline_undo_and_redo_of_the_users_own_values_are_saved_after_an_erasure()
    {
        var map = await OpenOfflineAsync("key");
        await _writer.DoAsync(() => map.UpdateAsync("key", CorrectStreet));
        await _writer.DoAsync(() => map.PutAsync("new", new(Note: "new")));
        await _writer.DoAsync(() => map.UpdateAsync("key", customer => customer with { Note = "wrong" }));
        for (int i = 0; i < 3; i++) await _writer.UndoAsync();
        for (int i = 0; i < 2; i++) await _writer.RedoAsync();

        Assert.Empty(await EraseAndReturnAsync());
        Assert.Equal([CorrectStreet(Erased), new(Note: "new")], await SavedItemsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_undo_of_a_saved_erasure_is_rejected()
    {
        await Customers["a"].PutAsync("removed", Original);
        await Customers["a"].PutAsync("cleared", Original);
        var map = await _ann.MapAsync<Customer>(Name);
        await _writer.DoAsync(() => map.RemoveAsync("removed"));
        await _writer.DoAsync(() => map.PutAsync("cleared", Erased));
        await Eventually.Holds(async () => await SavedItemsAsync() is [{ Phone: null }], "both writes are saved");
        await _ann.LeaveAsync();
        await _writer.UndoAsync();
        await _writer.UndoAsync();

        Assert.Equal(["cleared", "removed"], (await EraseAndReturnAsync()).Select(write => write.Key));
        Assert.Equal([Erased], await SavedItemsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Resolving_a_conflict_offline_with_an_erased_value_is_rejected()
    {
        var map = await OpenOfflineAsync("key");
        await map.UpdateAsync("key", customer => customer with { Phone = "secret 1" });
        await Customers["a"].UpdateAsync("key", customer => customer with { Phone = "secret 2" });
        await _ann.ReturnAsync(_server, Name);
        await Eventually.Holds(async () => (await map.ConflictsAsync()).Count + (await Customers["a"].ConflictsAsync()).Count == 2, "both have the conflict");
        await _ann.LeaveAsync();
        await map.ResolveAsync((await map.ConflictsAsync())[0], 0);

        Assert.Single(await EraseAndReturnAsync());
        Assert.Equal([Erased], await SavedItemsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_undone_removal_in_a_list_keeps_the_place_of_the_item()
    {
        var visits = _server.Services.GetRequiredService<IReplicatedLists<Customer>>();
        var keys = await visits["a"].AddRangeAsync([Original, new(Note: "last")]);
        var list = await _ann.ListAsync<Customer>("visits/a");
        await _ann.LeaveAsync();
        await _writer.DoAsync(() => list.RemoveAsync(keys[0]));
        await _writer.UndoAsync();
        await visits["a"].Items.PutAsync(keys[0], Erased);
        await visits.ForgetHistoryAsync("a");

        Assert.Single(await ReturnAsync("visits/a"));
        Assert.Equal([Erased, new(Note: "last")], (await visits["a"].ToListAsync()).Select(each => each.Item with { Version = null }));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task An_undone_deletion_brings_back_only_text_that_the_server_still_has(bool isDeletionSaved)
    {
        var text = new TextHandle(await _ann.Peer.FollowAsync((await _ann.Peer.Login.OpenAsync("notes/a", default)).Id));
        var saved = new TextHandle(await _server.Node.OpenAsync(text.Object.Id));
        await text.InsertAsync(0, "call secret at noon");
        if (isDeletionSaved) await _writer.DoAsync(() => text.DeleteAsync(5, 7));
        await Eventually.Holds(async () => await saved.TextAsync() == await text.TextAsync(), "the text is saved");
        await _ann.LeaveAsync();
        if (!isDeletionSaved) await Task.WhenAll(_writer.DoAsync(() => text.DeleteAsync(5, 7)), saved.DeleteAsync(5, 7));
        await _writer.UndoAsync();
        await _writer.DoAsync(() => text.DeleteAsync(15, 4));
        await _writer.UndoAsync();
        await _server.Services.GetRequiredService<IReplicatedTexts>().ForgetHistoryAsync("a");

        Assert.Single(await ReturnAsync("notes/a"));
        Assert.Equal("call at noon", await text.TextAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_a_collection_is_deleted_its_rejected_writes_keep_only_the_values_that_the_user_has_typed()
    {
        var map = await OpenOfflineAsync("key");
        await map.UpdateAsync("key", CorrectStreet);
        await _writer.DoAsync(() => map.RemoveAsync("key"));
        await _writer.UndoAsync();
        await Customers.DeleteAsync("a");

        await _ann.ComeBackAsync(_server);
        var rejected = (await _ann.WhenAsync(state => state.Refused.Count > 0, Name)).Refused;
        Assert.Equal(["""{"place":{"street":"High Street"}}""", "", "{}"], rejected.Select(write => $"{write.Item}"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_the_server_deletes_a_transaction_space_a_rejected_transaction_is_listed_without_its_preconditions()
    {
        await using var server = await Shops.StartAsync();
        await server.Shop().RestockAsync(10);
        await using var ann = await server.EnterAsync("ann");
        await ann.LeaveAsync();
        await ann.Shop().SellAsync("bob");
        await server.Services.GetRequiredService<IReplicatedSpaces<Shop>>().DeleteAsync("a");

        await ann.ComeBackAsync(server);
        string item = $"{Assert.Single((await ann.WhenAsync(state => state.Refused.Count > 0, Shops.Name)).Refused).Item}";
        Assert.Contains("bob", item);
        Assert.Contains("\"require\":[]", item);
    }

    private IReplicatedMaps<Customer> Customers => _server.Services.GetRequiredService<IReplicatedMaps<Customer>>();

    private static Customer CorrectStreet(Customer customer) => customer with { Place = customer.Place! with { Street = "High Street" } };

    private async Task<IReplicatedMap<Customer>> OpenOfflineAsync(params string[] keys)
    {
        foreach (string key in keys) await Customers["a"].PutAsync(key, Original);
        var map = await _ann.MapAsync<Customer>(Name);
        await _ann.LeaveAsync();
        return map;
    }

    private async Task<Customer[]> SavedItemsAsync() =>
        [.. (await Customers["a"].ToDictionaryAsync()).OrderBy(item => item.Key, StringComparer.Ordinal).Select(item => item.Value with { Version = null })];

    private async Task<IReadOnlyList<RejectedWrite>> EraseAndReturnAsync()
    {
        foreach (string key in (await Customers["a"].ToDictionaryAsync()).Keys) await Customers["a"].PutAsync(key, Erased);
        await Customers.ForgetHistoryAsync("a");
        return await ReturnAsync(Name);
    }

    private async Task<IReadOnlyList<RejectedWrite>> ReturnAsync(string name)
    {
        var rejected = (await _ann.ReturnAsync(_server, name)).Refused;
        Assert.All(rejected, write => Assert.DoesNotContain("secret", $"{write.Item}"));
        return rejected;
    }

    private const string Name = "customers/a";
    private static readonly Customer Original = new("secret phone", new("High Stret", "secret code")), Erased = new(Place: new("High Stret"));
}
