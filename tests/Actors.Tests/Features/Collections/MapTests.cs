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
    public async Task A_map_item_can_be_added_updated_read_and_removed()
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
    public async Task Only_one_of_several_parallel_removals_of_an_item_returns_true()
    {
        var todos = await (await StartAsync()).MapAsync<Todo>("todos");
        await todos.PutAsync("milk", new("milk", false));
        Assert.Single(await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => todos.RemoveAsync("milk"))), wasThere => wasThere);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_changes_to_different_properties_of_an_item_are_both_kept()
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
    public async Task Concurrent_changes_to_one_property_are_a_conflict_until_it_is_resolved()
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
    public async Task An_update_concurrent_with_a_removal_restores_the_whole_item()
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
    public async Task An_item_that_is_added_again_has_no_properties_of_the_removed_item()
    {
        var notes = await (await StartAsync()).MapAsync<Dictionary<string, int>>("notes");
        await notes.PutAsync("1", new() { ["a"] = 1, ["b"] = 1 });
        await notes.RemoveAsync("1");
        await notes.PutAsync("1", new() { ["a"] = 2 });
        Assert.Equal(new Dictionary<string, int> { ["a"] = 2 }, await notes.GetAsync("1"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Keys_that_are_removed_from_a_dictionary_item_are_gone_after_an_update_or_put()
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
    public async Task Subscribers_receive_local_and_remote_changes()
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
    public async Task A_subscriber_with_withAll_receives_existing_items_also_of_a_map_that_is_joined_later()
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
    public async Task After_a_join_all_handles_with_that_name_refer_to_the_joined_map()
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
    public async Task WhenSyncedAsync_after_a_join_waits_until_all_items_have_arrived()
    {
        var ann = await (await StartAsync()).MapAsync<Todo>("todos");
        for (int i = 0; i < 300; i++) await ann.PutAsync($"{i}", new($"todo {i}", false));
        var bob = await (await StartAsync()).MapAsync<Todo>("todos");
        await bob.JoinAsync(await ann.InviteAsync());
        await (await bob.RecordAsync()).Object.WhenSyncedAsync();
        Assert.Equal(300, await bob.CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Writing_an_unchanged_item_adds_no_entry()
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
    public async Task WhereAsync_finds_items_by_decimal_date_enum_array_and_null_values()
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
    public async Task The_last_item_wins_when_a_batch_has_the_same_key_twice()
    {
        var todos = await (await StartAsync()).MapAsync<Todo>("todos");
        await todos.PutAsync("1", new("old", false));
        var others = Enumerable.Range(2, 2_000).Select(i => KeyValuePair.Create($"{i}", new Todo("other", false)));
        await todos.PutAsync([new("1", new("new", false)), new("1", new("old", false)), new("2", new("first", false)), .. others, new("3", new("last", false))]);
        Assert.Equal("old", (await todos.GetAsync("1"))!.Text);
        Assert.Equal("other", (await todos.GetAsync("2"))!.Text);
        Assert.Equal("last", (await todos.GetAsync("3"))!.Text);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Parallel_updates_of_one_item_all_count_and_the_last_unawaited_put_wins()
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
    public async Task Unusual_keys_are_accepted_and_empty_overlong_or_invalid_keys_are_refused()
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
    public async Task Large_items_are_stored_and_an_oversized_property_is_refused_with_its_name()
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
    public async Task A_joined_map_keeps_its_name_after_a_restart_and_syncs_with_the_inviter_again()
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
    public async Task Stored_items_are_not_reported_as_changes_after_a_restart()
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
    public async Task Joining_is_refused_if_the_collection_has_items_or_the_invitation_is_invalid_or_for_another_type()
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
        Assert.Contains("the invitation is to a log", refusal.Message, StringComparison.Ordinal);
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
