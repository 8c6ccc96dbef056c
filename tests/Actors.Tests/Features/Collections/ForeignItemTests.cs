using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Model.Types.Counter;

namespace Hhs.Actors.Tests.Collections;

/// <summary>What others put into the record under a map: another program, another version of the app, or somebody hostile.</summary>
public sealed class ForeignItemTests : TwoNodes
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_unreadable_item_is_reported_by_its_key_and_other_items_stay_readable()
    {
        var todos = await (await StartAsync()).MapAsync<Todo>("todos");
        await todos.PutAsync("good", new("bread", false));
        var record = await todos.RecordAsync();
        await record.SetAsync(("wrong/", true), ("wrong/Text", "milk"), ("wrong/Done", "perhaps"));
        await record.SetAsync(("whole/", "a text"), ("half/Text", "nobody said that it is there"), ("no item", 1), ("/", true), ("/Text", "no key"));
        await record.SetAsync(("strict/", true), ("strict/Text", ""));
        await record.SetAsync(("\ud83c/", Literal.Map.Of(("Text", "half a character"))), ("a/", Literal.Map.Of(("Text", "a"))), ("a/b/", Literal.Map.Of(("Text", "b"))), ("z\u0001/", Literal.Map.Of(("Text", "z"))));
        await record.AddNestedAsync("nested/", CounterPayloads.Create("nested"));

        Assert.Equal(["a", "a/b", "good", "z\u0001"], (await todos.ToDictionaryAsync()).Keys.Order(StringComparer.Ordinal));
        var unreadable = await todos.UnreadableAsync();
        Assert.Equal(["strict", "whole", "wrong"], unreadable.Keys.Order(StringComparer.Ordinal));
        Assert.Contains("item 'wrong' cannot be read as Todo: Done: ", unreadable["wrong"], StringComparison.Ordinal);
        Assert.Contains("a todo has a text", unreadable["strict"], StringComparison.Ordinal);
        Assert.Equal(unreadable["wrong"], (await Assert.ThrowsAsync<HhsException>(() => todos.GetAsync("wrong"))).Message);

        await todos.PutAsync("wrong", new("milk", true));
        Assert.Equal(new("milk", true), await todos.GetAsync("wrong"));
        Assert.True(await todos.RemoveAsync("whole"));
        await todos.PutAsync("whole", new("whole", true));
        Assert.Equal(new("whole", true), await todos.GetAsync("whole"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_unreadable_item_does_not_end_the_stream_of_changes()
    {
        var todos = await (await StartAsync()).MapAsync<Todo>("todos");
        var record = await todos.RecordAsync();
        await todos.PutAsync("1", new("bread", false));
        await record.SetAsync(("2/", true), ("2/Done", 3));
        await todos.PutAsync("3", new("milk", false));
        var changes = new List<ItemChange<Todo>>();
        await foreach (var change in todos.ChangesAsync(true, TestContext.Current.CancellationToken))
        {
            changes.Add(change);
            if (changes.Count == 3) break;
        }
        Assert.Equal([null, "2", null], changes.OrderBy(change => change.Key).Select(change => change.Problem is null ? null : change.Key));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_app_versions_with_different_item_classes_share_a_map_and_keep_unknown_properties()
    {
        var node = await StartAsync();
        var before = await node.MapAsync<Before>("todos");
        var after = await node.MapAsync<After>("todos");
        await before.PutAsync("1", new("bread", 3));
        Assert.Equal(new After("bread", "white"), await after.GetAsync("1"));
        Assert.Equal("1", (await after.WhereAsync(todo => todo.Title, "bread")).Single().Key);
        Assert.Equal("1", (await after.WhereAsync(todo => todo.Colour, "white")).Single().Key);
        Assert.Empty(await after.WhereAsync(todo => todo.Colour, "red"));

        // What a version does not know stays as it is.
        await after.UpdateAsync("1", todo => todo with { Colour = "red" });
        await before.UpdateAsync("1", todo => todo with { Count = 4 });
        Assert.Equal(new After("bread", "red"), await after.GetAsync("1"));
        Assert.Equal(new Before("bread", 4), await before.GetAsync("1"));
        await after.UpdateAsync("1", todo => todo with { Title = "rye" });
        Assert.Equal("rye", (await after.GetAsync("1"))!.Title);
        Assert.Empty(await after.WhereAsync(todo => todo.Title, "bread"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Numbers_and_strings_from_other_programs_are_converted_to_the_property_type()
    {
        var numbers = await (await StartAsync()).MapAsync<Numbers>("numbers");
        await (await numbers.RecordAsync()).SetAsync(("1/", true), ("1/Price", 1.5), ("1/Id", "9007199254740993"), ("1/When", "2026-12-18T10:00:00+02:00"), ("1/Kind", "Red"));
        Assert.Equal(new(1.5m, 9007199254740993, new(2026, 12, 18, 10, 0, 0, TimeSpan.FromHours(2)), Kind.Red), await numbers.GetAsync("1"));
    }

    private sealed record Todo
    {
        public Todo(string text, bool done)
        {
            if (text.Length == 0) throw new ArgumentException("a todo has a text");
            (Text, Done) = (text, done);
        }

        public string Text { get; init; }

        public bool Done { get; init; }
    }

    private sealed record Before(string Text, int Count);

    private sealed record After([FormerNames("Caption", "Text")] string Title, string Colour = "white");

    private sealed record Numbers(decimal Price, long Id, DateTimeOffset When, Kind Kind);

    private enum Kind { Blue, Red }
}
