using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests.Mesh;

namespace Hhs.Actors.Tests.Collections;

public sealed class MapTests : TwoNodes
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_item_is_added_changed_read_and_removed()
    {
        var todos = await (await StartAsync()).MapAsync<Todo>("todos");
        string key = await todos.AddAsync(new("bread", false));
        await todos.PutAsync("milk", new("milk", true));
        Assert.Equal(new("bread", true), await todos.UpdateAsync(key, todo => todo with { Done = true }));
        Assert.Equal(new Dictionary<string, Todo> { [key] = new("bread", true), ["milk"] = new("milk", true) }, await todos.ToDictionaryAsync());
        Assert.True(await todos.RemoveAsync("milk"));
        Assert.False(await todos.RemoveAsync("milk"));
        Assert.Null(await todos.GetAsync("milk"));
        Assert.Null(await todos.UpdateAsync("milk", todo => todo));
        Assert.Equal(new("bread", true), await todos.GetAsync(key));
        Assert.Equal(1, await todos.CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Of_several_removals_of_an_item_at_once_one_says_that_it_was_there()
    {
        var todos = await (await StartAsync()).MapAsync<Todo>("todos");
        await todos.PutAsync("milk", new("milk", false));
        Assert.Single(await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => todos.RemoveAsync("milk"))), wasThere => wasThere);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_who_change_different_properties_while_apart_keep_both()
    {
        var (ann, bob) = await SharedAsync();
        await ann.PutAsync("1", new("bread", false));
        await Eventually.Holds(async () => await bob.GetAsync("1") is not null, "bob has it");
        await PartAsync();
        await ann.UpdateAsync("1", todo => todo with { Text = "two breads" });
        await bob.UpdateAsync("1", todo => todo with { Done = true });
        Meet();
        foreach (var map in (IReplicatedMap<Todo>[])[ann, bob]) await Eventually.Holds(async () => new Todo("two breads", true).Equals(await map.GetAsync("1")), "both changes");
        Assert.Empty(await ann.ConflictsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_who_change_one_property_disagree_until_somebody_settles_it()
    {
        var (ann, bob) = await SharedAsync();
        await ann.PutAsync("1", new("bread", false));
        await Eventually.Holds(async () => await bob.GetAsync("1") is not null, "bob has it");
        await PartAsync();
        await ann.UpdateAsync("1", todo => todo with { Text = "rye" });
        await bob.UpdateAsync("1", todo => todo with { Text = "wheat" });
        Meet();
        await Eventually.Holds(async () => (await ann.ConflictsAsync()).Count == 1, "a conflict");
        var conflict = (await ann.ConflictsAsync())[0];
        Assert.Equal(("1", "Text"), (conflict.Key, conflict.Property));
        await ann.ResolveAsync(conflict, conflict.Under.Candidates.ToList().FindIndex(c => c.Value!.Equals("rye")));
        await Eventually.Holds(async () => (await bob.GetAsync("1"))?.Text == "rye" && (await bob.ConflictsAsync()).Count == 0, "settled");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Who_changes_an_item_while_it_is_removed_brings_it_back_whole()
    {
        var (ann, bob) = await SharedAsync();
        await ann.PutAsync("1", new("bread", false));
        await Eventually.Holds(async () => await bob.GetAsync("1") is not null, "bob has it");
        await PartAsync();
        await ann.RemoveAsync("1");
        await bob.UpdateAsync("1", todo => todo with { Done = true });
        Meet();
        await Eventually.Holds(async () => new Todo("bread", true).Equals(await ann.GetAsync("1")), "it is back");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_item_made_anew_has_nothing_of_the_one_that_was_removed()
    {
        var notes = await (await StartAsync()).MapAsync<Dictionary<string, int>>("notes");
        await notes.PutAsync("1", new() { ["a"] = 1, ["b"] = 1 });
        await notes.RemoveAsync("1");
        await notes.PutAsync("1", new() { ["a"] = 2 });
        Assert.Equal(new Dictionary<string, int> { ["a"] = 2 }, await notes.GetAsync("1"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task What_a_dictionary_has_no_more_is_gone()
    {
        var notes = await (await StartAsync()).MapAsync<Dictionary<string, int>>("notes");
        await notes.PutAsync("1", new() { ["a"] = 1, ["b"] = 1, ["c"] = 1 });
        await notes.UpdateAsync("1", note =>
        {
            note.Remove("b");   // in place
            return note;
        });
        Assert.Equal(["a", "c"], (await notes.GetAsync("1"))!.Keys.Order());
        await notes.PutAsync("1", new() { ["c"] = 1 });
        Assert.Equal(["c"], (await notes.GetAsync("1"))!.Keys);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Changes_are_told_as_they_come_from_here_and_elsewhere()
    {
        var (ann, bob) = await SharedAsync();
        await using var changes = bob.ChangesAsync(TestContext.Current.CancellationToken).GetAsyncEnumerator();
        var next = changes.MoveNextAsync();
        await bob.CountAsync();   // the answer comes after he has subscribed
        await ann.PutAsync("1", new("bread", false));
        Assert.True(await next);
        Assert.Equal(new("1", new Todo("bread", Done: false), IsRemoved: false), changes.Current);
        await bob.RemoveAsync("1");
        Assert.True(await changes.MoveNextAsync());
        Assert.Equal(new("1", Item: null, IsRemoved: true), changes.Current);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Who_shows_the_items_hears_of_all_of_them_and_of_those_of_a_map_that_is_joined_later()
    {
        var ann = await (await StartAsync()).MapAsync<Todo>("todos");
        await ann.PutAsync("1", new("bread", false));
        var bob = await (await StartAsync()).MapAsync<Todo>("todos");
        await using var changes = bob.ChangesAsync(true, TestContext.Current.CancellationToken).GetAsyncEnumerator();
        var next = changes.MoveNextAsync();
        await bob.JoinAsync(await ann.InviteAsync());
        Assert.True(await next);
        Assert.Equal(new("1", new Todo("bread", Done: false), IsRemoved: false), changes.Current);
        await using var anew = bob.ChangesAsync(true, TestContext.Current.CancellationToken).GetAsyncEnumerator();
        Assert.True(await anew.MoveNextAsync());
        Assert.Equal("1", anew.Current.Key);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task All_maps_of_a_name_are_the_joined_one_after_one_has_joined()
    {
        var ann = await (await StartAsync()).MapAsync<Todo>("todos");
        await ann.PutAsync("1", new("bread", false));
        var node = await StartAsync();
        var (bob, other) = (await node.MapAsync<Todo>("todos"), await node.MapAsync<Todo>(" todos"));
        Assert.Equal(0, await other.CountAsync());
        var heard = other.ChangesAsync(true, TestContext.Current.CancellationToken).FirstAsync(TestContext.Current.CancellationToken);
        await bob.JoinAsync(await ann.InviteAsync());
        Assert.Equal((await ann.RecordAsync()).Id, (await other.RecordAsync()).Id);
        Assert.Equal(new("1", new Todo("bread", Done: false), IsRemoved: false), await heard);
        Assert.Equal(1, await other.CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Who_joins_can_wait_until_all_is_here()
    {
        var ann = await (await StartAsync()).MapAsync<Todo>("todos");
        for (int i = 0; i < 300; i++) await ann.PutAsync($"{i}", new($"todo {i}", false));
        var bob = await (await StartAsync()).MapAsync<Todo>("todos");
        await bob.JoinAsync(await ann.InviteAsync());
        await (await bob.RecordAsync()).Object.WhenSyncedAsync();
        Assert.Equal(300, await bob.CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task What_is_there_already_is_not_written_again()
    {
        var todos = await (await StartAsync()).MapAsync<Todo>("todos");
        var many = Enumerable.Range(0, 500).Select(i => KeyValuePair.Create($"{i}", new Todo($"todo {i}", false))).ToList();
        Assert.Equal(500, await todos.PutAsync(many));
        var record = await todos.RecordAsync();
        int entries = (await record.Object.StatusAsync()).Entries;
        Assert.Equal(0, await todos.PutAsync(many));
        await todos.PutAsync(many[3].Key, many[3].Value);
        await todos.UpdateAsync("3", todo => todo with { });
        many[7] = KeyValuePair.Create("7", new Todo("another", false));
        Assert.Equal(1, await todos.PutAsync(many));
        Assert.Equal(entries + 1, (await record.Object.StatusAsync()).Entries);
        Assert.Equal("another", (await todos.WhereAsync(todo => todo.Text, "another")).Single().Value.Text);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Items_are_found_by_values_of_every_type()
    {
        var sales = await (await StartAsync()).MapAsync<Sale>("sales");
        var noon = new DateTimeOffset(2026, 12, 18, 12, 0, 0, TimeSpan.Zero);
        await sales.PutAsync("1", new(1.50m, noon, Kind.Gift, ["a"], Table: null));
        await sales.PutAsync("2", new(2m, noon.AddDays(1), Kind.Order, ["a", "b"], 7));
        Assert.Equal("1", (await sales.WhereAsync(sale => sale.Price, 1.5m)).Single().Key);
        Assert.Equal("1", (await sales.WhereAsync(sale => sale.When, noon.ToOffset(TimeSpan.FromHours(2)))).Single().Key);
        Assert.Equal("1", (await sales.WhereAsync(sale => sale.Kind, Kind.Gift)).Single().Key);
        Assert.Equal("2", (await sales.WhereAsync(sale => sale.Tags, ["a", "b"])).Single().Key);
        Assert.Equal("1", (await sales.WhereAsync(sale => sale.Table, null)).Single().Key);
        Assert.Equal("2", (await sales.WhereAsync(sale => sale.Table, 7)).Single().Key);
        await Assert.ThrowsAsync<ArgumentException>(() => sales.WhereAsync(sale => sale.Tags.Length, 1));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Of_a_key_that_comes_twice_the_last_item_counts()
    {
        var todos = await (await StartAsync()).MapAsync<Todo>("todos");
        await todos.PutAsync("1", new("old", false));
        var others = Enumerable.Range(2, 2_000).Select(i => KeyValuePair.Create($"{i}", new Todo("other", false)));
        await todos.PutAsync([new("1", new("new", false)), new("1", new("old", false)), new("2", new("first", false)), .. others, new("3", new("last", false))]);
        Assert.Equal("old", (await todos.GetAsync("1"))!.Text);
        Assert.Equal("other", (await todos.GetAsync("2"))!.Text);
        Assert.Equal("last", (await todos.GetAsync("3"))!.Text);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Many_who_write_at_once_all_count()
    {
        var node = await StartAsync();
        var todos = await node.MapAsync<Counted>("counted");
        await todos.PutAsync("1", new(0, 0));
        var others = await node.MapAsync<Counted>("counted");
        await Task.WhenAll(Enumerable.Range(0, 200).Select(i => (i % 4) switch
        {
            0 => others.UpdateAsync("1", each => each with { Odd = each.Odd + 1 }),
            1 => todos.UpdateAsync("1", each => each with { Odd = each.Odd + 1 }),
            _ => todos.UpdateAsync("1", each => each with { Even = each.Even + 1 }),
        }));
        Assert.Equal(new(100, 100), await todos.GetAsync("1"));

        // Not awaited: the last one said is the one that stays.
        await Task.WhenAll(todos.PutAsync("1", new(1, 1)), todos.PutAsync("1", new(100, 100)));
        Assert.Equal(new(100, 100), await todos.GetAsync("1"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Odd_keys_are_keys_and_what_is_none_is_refused()
    {
        var todos = await (await StartAsync()).MapAsync<Todo>("todos");
        string[] odd = ["null", "a/b", "a/b/c", "a", "/", " ", "\0", "\"", "ключ", "🍞", new('x', 120)];
        foreach (string key in odd) await todos.PutAsync(key, new(key, false));
        Assert.Equal(odd.Order(StringComparer.Ordinal), (await todos.ToDictionaryAsync()).Where(item => item.Key == item.Value.Text).Select(item => item.Key).Order(StringComparer.Ordinal));
        await todos.RemoveAsync("a");
        Assert.NotNull(await todos.GetAsync("a/b"));
        foreach (string key in (string[])["", new('x', 128), "\ud83c"]) Assert.Contains("cannot be a key", (await Assert.ThrowsAsync<HhsException>(() => todos.PutAsync(key, new("", false)))).Message, StringComparison.Ordinal);
        Assert.Null(await todos.GetAsync(""));
        await Assert.ThrowsAsync<ArgumentNullException>(() => todos.PutAsync((string)null!, new Todo("", false)));
        await Assert.ThrowsAsync<ArgumentNullException>(() => todos.PutAsync("1", (Todo)null!));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Large_items_take_several_operations_and_one_that_is_too_large_names_its_property()
    {
        var pages = await (await StartAsync()).MapAsync<Dictionary<string, string>>("pages");
        var large = Enumerable.Range(0, 100).ToDictionary(i => $"{i}", i => new string((char)('a' + (i % 26)), 60_000));
        await pages.PutAsync("large", large);
        Assert.Equal(large, await pages.GetAsync("large"));
        await pages.PutAsync(Enumerable.Range(0, 40).Select(i => KeyValuePair.Create($"{i}", new Dictionary<string, string> { ["text"] = new('x', 65_000) })));
        Assert.Equal(41, await pages.CountAsync());
        await pages.PutAsync("large", new() { ["1"] = "small" });
        Assert.Equal(new() { ["1"] = "small" }, await pages.GetAsync("large"));
        var refusal = await Assert.ThrowsAsync<HhsException>(() => pages.PutAsync("1", new() { ["text"] = new('x', 65_536) }));
        Assert.Contains(".text cannot be stored: it has more than 65,536 bytes", refusal.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_name_means_the_same_map_after_a_restart_and_dials_who_invited()
    {
        string folder = Directory.CreateTempSubdirectory("hhs-map-").FullName;
        try
        {
            var hers = await (await StartAsync()).MapAsync<Todo>("todos");
            await using (var bob = await HhsNode.StartAsync(new() { DataDirectory = folder, Mesh = MeshNet.Quick }))
                await (await bob.MapAsync<Todo>(" my todos")).JoinAsync(await hers.InviteAsync());
            await hers.PutAsync("1", new("bread", false));
            await using var again = await HhsNode.StartAsync(new() { DataDirectory = folder, Mesh = MeshNet.Quick });
            var his = await again.MapAsync<Todo>("my todos");
            await Eventually.Holds(() => IsThere(async () => await his.GetAsync("1") is not null), "he has hers");
            await his.JoinAsync(await hers.InviteAsync());   // once more is once
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task What_is_here_is_no_change_after_a_restart()
    {
        string folder = Directory.CreateTempSubdirectory("hhs-map-").FullName;
        try
        {
            await using (var before = await HhsNode.StartAsync(new() { DataDirectory = folder })) await (await before.MapAsync<Todo>("todos")).PutAsync("old", new("bread", false));
            await using var node = await HhsNode.StartAsync(new() { DataDirectory = folder });
            var todos = await node.MapAsync<Todo>("todos");
            await using var changes = todos.ChangesAsync(TestContext.Current.CancellationToken).GetAsyncEnumerator();
            var next = changes.MoveNextAsync().AsTask();
            for (int i = 0; !next.IsCompleted; i++) await todos.PutAsync("new", new($"{i}", false));   // until the listener is there
            await next;
            Assert.Equal("new", changes.Current.Key);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_map_is_not_given_up_for_an_invitation_while_it_has_items_nor_for_one_to_something_else()
    {
        var ann = await StartAsync();
        var todos = await ann.MapAsync<Todo>("todos");
        await todos.AddAsync(new("mine", false));
        var refusal = await Assert.ThrowsAsync<HhsException>(async () => await todos.JoinAsync(await (await ann.MapAsync<Todo>("others")).InviteAsync()));
        Assert.Matches("^'todos' has 1 item of its own.* let the other node join this one, or call JoinWithItemsAsync", refusal.Message);
        var notes = await ann.LogAsync<Todo>("notes");
        await notes.AppendAsync(new("mine", false));
        refusal = await Assert.ThrowsAsync<HhsException>(async () => await notes.JoinAsync(await (await ann.LogAsync<Todo>("log")).InviteAsync()));
        Assert.Matches("^'notes' has 1 item of its own.* let the other node join this one, or call JoinWithItemsAsync", refusal.Message);
        refusal = await Assert.ThrowsAsync<HhsException>(async () => await todos.JoinAsync(await (await ann.LogAsync<Todo>("log")).InviteAsync()));
        Assert.Contains("the invitation is to a hhs-actors/log_v1", refusal.Message, StringComparison.Ordinal);
        refusal = await Assert.ThrowsAsync<HhsException>(() => todos.JoinAsync("hhs:anything"));
        Assert.Contains("that is no invitation", refusal.Message, StringComparison.Ordinal);
        refusal = await Assert.ThrowsAsync<HhsException>(() => ann.MapAsync<Todo>("log"));
        Assert.Contains("not a record", refusal.Message, StringComparison.Ordinal);
    }

    private async Task<(IReplicatedMap<Todo> Ann, IReplicatedMap<Todo> Bob)> SharedAsync()
    {
        var ann = await (await StartAsync()).MapAsync<Todo>("todos");
        var bob = await (await StartAsync()).MapAsync<Todo>("ann's todos");
        await bob.JoinAsync(await ann.InviteAsync());
        await (await bob.RecordAsync()).WhenHereAsync();
        return (ann, bob);
    }

    private sealed record Todo(string Text, bool Done);

    private sealed record Sale(decimal Price, DateTimeOffset When, Kind Kind, string[] Tags, [property: JsonConverter(typeof(Numbered))] int? Table);

    private sealed class Numbered : JsonConverter<int?>
    {
        public override bool HandleNull => true;

        public override int? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString() is [_, .. var number] ? int.Parse(number, CultureInfo.InvariantCulture) : null;

        public override void Write(Utf8JsonWriter writer, int? value, JsonSerializerOptions options) => writer.WriteStringValue(value is null ? "" : $"#{value}");
    }

    private enum Kind { Order, Gift }

    private sealed record Counted(int Odd, int Even);
}
