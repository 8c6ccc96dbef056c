using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

/// <summary>Properties whose names differ in case alone, as those of an app do that changes to <c>JsonSerializerDefaults.Web</c>, or shares a map with a page.</summary>
public sealed class SpellingTests : TwoNodes
{
    private static readonly JsonTypeInfo<Todo> Web = (JsonTypeInfo<Todo>)new JsonSerializerOptions(JsonSerializerDefaults.Web) { TypeInfoResolver = new DefaultJsonTypeInfoResolver() }.GetTypeInfo(typeof(Todo));

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task App_versions_with_PascalCase_and_camelCase_property_names_see_the_writes_of_each_other(bool webFirst)
    {
        var node = await StartAsync();
        var first = await node.MapAsync("todos", type: webFirst ? Web : null);
        var second = await node.MapAsync("todos", type: webFirst ? null : Web);
        await first.PutAsync("1", new("bread", 1, new("rye")));
        Assert.Equal(new("bread", 1, new("rye")), await second.GetAsync("1"));
        await second.UpdateAsync("1", todo => todo with { N = 2 });
        Assert.Equal(2, (await first.GetAsync("1"))!.N);
        await first.PutAsync("1", new("milk", N: 3, Kind: null));
        Assert.Equal(new("milk", N: 3, Kind: null), await second.GetAsync("1"));
        Assert.Equal("1", (await second.WhereAsync(todo => todo.N, 3)).Single().Key);
        Assert.Empty(await second.WhereAsync(todo => todo.N, 2));
        Assert.Equal(3, (await ItemOf(first, "1")).Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task If_a_property_is_stored_in_two_casings_the_last_write_wins_and_updates_write_both()
    {
        var node = await StartAsync();
        var todos = await node.MapAsync<Todo>("todos");
        var record = await todos.RecordAsync();
        await record.SetAsync(("1/", Literal.Map.Of(("Text", "bread"), ("N", 1))));
        await record.SetAsync(("1/n", 2));
        Assert.Equal(2, (await todos.GetAsync("1"))!.N);
        await record.SetAsync(("1/N", 3));
        Assert.Equal(3, (await todos.GetAsync("1"))!.N);
        Assert.Equal("1", (await todos.WhereAsync(todo => todo.N, 3)).Single().Key);
        await record.SetAsync(("1/n", 4));
        Assert.Equal("1", (await todos.WhereAsync(todo => todo.N, 4)).Single().Key);
        await todos.UpdateAsync("1", todo => todo with { N = 5 });
        Assert.Equal((5, 5), await ItemOf(todos, "1") is var item ? (item["N"].GetInt32(), item["n"].GetInt32()) : default);
        Assert.Empty(await todos.UnreadableAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_typed_update_keeps_the_stored_casing_of_a_property_for_untyped_readers()
    {
        var node = await StartAsync();
        var page = await node.MapAsync<Dictionary<string, int>>("counts");
        var typed = await node.MapAsync<Count>("counts");
        await page.PutAsync("1", new() { ["n"] = 1 });
        await typed.UpdateAsync("1", count => count with { N = 2 });
        Assert.Equal(new() { ["n"] = 2 }, await page.GetAsync("1"));

        await typed.PutAsync("2", new(1));
        await page.UpdateAsync("2", count => new() { ["n"] = count["N"] + 1 });
        Assert.Equal(new() { ["n"] = 2 }, await page.GetAsync("2"));
        Assert.Equal(new(2), await typed.GetAsync("2"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Dictionary_keys_and_class_properties_that_differ_only_in_case_stay_separate()
    {
        var node = await StartAsync();
        var dictionaries = await node.MapAsync<Dictionary<string, int>>("dictionaries");
        await dictionaries.PutAsync("1", new() { ["x"] = 1, ["X"] = 2 });
        await dictionaries.UpdateAsync("1", item => new(item) { ["x"] = 3 });
        Assert.Equal(new() { ["x"] = 3, ["X"] = 2 }, await dictionaries.GetAsync("1"));

        var twins = await node.MapAsync<Twins>("twins");
        await twins.PutAsync("1", new() { x = 1, X = 2, Other = 3 });
        await twins.UpdateAsync("1", item => item with { x = 4 });
        Assert.Equal(new() { x = 4, X = 2, Other = 3 }, await twins.GetAsync("1"));
        await (await twins.RecordAsync()).SetAsync(("2/", Literal.Map.Of(("x", 1), ("other", 2))));
        Assert.Equal(new() { x = 1, Other = 2 }, await twins.GetAsync("2"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Transactions_write_a_property_in_the_casing_that_is_already_stored()
    {
        var space = await (await StartAsync()).Objects.CreateAsync<SpaceHandle>();
        var typed = await space.AddMapAsync<Todo>("todos");
        var web = await space.MapAsync("todos", Web);
        await space.TransactAsync(tx => tx.Put(typed, "1", new("bread", N: 1, Kind: null)));
        await space.TransactAsync(tx => tx.Set(web, "1", todo => todo.N, 2));
        Assert.Equal(2, (await space.ReadAsync()).ItemOf(typed, "1")!.N);
        await space.TransactAsync(tx => tx.Put(web, "1", new("milk", N: 3, Kind: null)));
        Assert.Equal(new("milk", N: 3, Kind: null), (await space.ReadAsync()).ItemOf(typed, "1"));
    }

    private static async Task<Dictionary<string, JsonElement>> ItemOf(IReplicatedMap<Todo> map, string key) =>
        new ItemSerializer<Dictionary<string, JsonElement>>().Read((await (await map.RecordAsync()).Object.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.Get([key]))).Single());

    private sealed record Todo(string Text, int N, Kind? Kind);

    private sealed record Kind(string Name);

    private sealed record Count(int N);

#pragma warning disable IDE1006, SA1300   // two properties that differ in case alone
    private sealed record Twins
    {
        public int x { get; init; }

        public int X { get; init; }

        public int Other { get; init; }
    }
#pragma warning restore IDE1006, SA1300
}
