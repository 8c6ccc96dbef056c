using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model.Json;

namespace Hhs.Actors.Tests.Collections;

/// <summary>Queries that continue after an item.</summary>
public sealed class NextPageTests : TwoNodes
{
    private sealed record Place(string? City);

    private sealed record Todo(string Text, DateOnly Due, decimal? Price, double Weight, DayOfWeek Day, DateTimeOffset At, Place? Place);

    [Fact(Timeout = Hang.Test)]
    public async Task Paging_with_After_returns_each_item_once_in_every_sort_order()
    {
        var todos = await FilledAsync();
        // Only the app can place an item that has a property in two spellings.
        var twice = Literal.Map.Of(("Text", "a"), ("text", "a"), ("Due", "2026-12-24"), ("due", "2026-12-24"));
        await (await todos.RecordAsync()).Object.ApplyAsync(new RecordMessages.Set(("t2x/", twice)));
        DayOfWeek[] days = [DayOfWeek.Sunday, DayOfWeek.Tuesday];
        MapQuery<Todo>[] queries =
        [
            todos.Skip(0), todos.OrderBy(todo => todo.Due), todos.OrderBy(todo => todo.Text), todos.OrderByDescending(todo => todo.Price),
            todos.OrderBy(todo => todo.Weight), todos.OrderBy(todo => todo.At), todos.OrderBy(todo => todo.Place!.City),
            todos.OrderByDescending(todo => todo.Day).ThenBy(todo => todo.Text), todos.Where(todo => todo.Due >= Eve),
            todos.Where(todo => todo.Due == Eve).OrderByDescending(todo => todo.Text), todos.Where(todo => days.Contains(todo.Day)).OrderBy(todo => todo.Due),
            todos.Where(todo => todo.Text.Length == 1).OrderBy(todo => todo.Due), todos.OrderByDescending(todo => todo.Text.Length).ThenBy(todo => todo.Price),
            todos.OrderByDescending(todo => todo.Due).Take(35).Where(todo => todo.Text != "B"),
            todos.OrderBy(todo => todo.Text).Take(35).OrderBy(todo => todo.Day),
        ];
        foreach (var query in queries)
        {
            var all = await query.ToListAsync();
            var (next, seen) = (query.Take(4), 0);
            for (; await next.ToListAsync() is [_, ..] page; next = next.After(page[^1]))
            {
                Assert.Equal(all.Skip(seen).Take(4).Select(item => item.Key), page.Select(item => item.Key));
                seen += page.Count;
            }
            Assert.Equal(all.Count, seen);
            Assert.Equal(Math.Min(all.Count - 11, 10), await query.After(all[10]).Take(10).CountAsync());
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_next_page_is_the_same_after_the_last_item_of_the_previous_page_is_removed()
    {
        var todos = await FilledAsync();
        var open = todos.OrderBy(todo => todo.Due).Take(20);
        var (page, expected) = (await open.ToListAsync(), await todos.OrderBy(todo => todo.Due).Skip(20).ToListAsync());
        await todos.RemoveAsync(page[^1].Key);
        var next = await open.After(page[^1]).ToListAsync();
        Assert.Equal(expected, next);
    }

    // 30 of 40 are due on one day.
    private async Task<IReplicatedMap<Todo>> FilledAsync()
    {
        var todos = await (await StartAsync()).MapAsync<Todo>("todos");
        string[] texts = ["a", "B", "ä", "a\u0308", "ı", "😀", "ｚ"];
        await todos.PutAsync(Enumerable.Range(0, 40).ToDictionary(i => $"t{i}", i => new Todo(
            texts[i % 7], Eve.AddDays(Math.Max(0, i - 29)), (i % 3) switch { 0 => null, 1 => 1.1m, _ => 1.10m }, i % 4 == 0 ? double.NaN : i % 2,
            (DayOfWeek)(i % 3), DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromHours(i % 5)), i % 5 == 0 ? null : new(i % 2 == 0 ? null : "Rome"))));
        return todos;
    }

    private static readonly DateOnly Eve = new(2026, 12, 24);
}
