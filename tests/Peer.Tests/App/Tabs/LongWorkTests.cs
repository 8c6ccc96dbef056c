using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App.Tabs;

/// <summary>In a tab, long work on a large map pauses for the UI, and gives the same results.</summary>
public sealed class LongWorkTests : Apps
{
    [Theory]
    [InlineData(0), InlineData(1), InlineData(2), InlineData(7), InlineData(1000)]
    public async Task A_sort_that_pauses_is_stable(int count)
    {
        var random = new Random(count);
        (int Value, int Number)[] items = [.. Enumerable.Range(0, count).Select(number => (random.Next(20), number))];
        var byValue = Comparer<(int Value, int)>.Create((a, b) => a.Value.CompareTo(b.Value));

        var sorted = await PausingSort.SortAsync([.. items], byValue, placed => placed % 100 == 3 ? PauseAsync() : null);

        Assert.Equal(items.OrderBy(item => item.Value), sorted);

        static async Task PauseAsync() => await Task.Yield();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_query_in_steps_includes_the_writes_between_its_steps()
    {
        var (map, handle, find) = await FillAsync(4000);
        var stepped = SteppedQuery.For(find)!;

        int steps = 0;
        object answer;
        for (; (answer = await handle.AskAsync<object>(stepped, null, Cancel)) == stepped; steps++)
        {
            await map.PutAsync($"{steps}", new($"changed {steps:00}"), Cancel);
            await map.RemoveAsync($"{3999 - steps}", Cancel);
        }

        Assert.InRange(steps, 4, 20);
        var expected = (await map.ToDictionaryAsync(Cancel)).OrderBy(item => item.Value.Text, StringComparer.Ordinal).Select(item => item.Key);
        Assert.Equal(expected, ((FoundItems)answer).Items.Select(item => item.Key));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_query_of_a_small_map_takes_no_extra_step()
    {
        var (_, handle, find) = await FillAsync(1000);

        var found = await handle.AskAsync<object>(SteppedQuery.For(find)!, null, Cancel);

        Assert.Equal(1000, Assert.IsType<FoundItems>(found).Items.Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_query_whose_steps_are_used_up_does_the_rest_at_once()
    {
        var (_, handle, find) = await FillAsync(1500);

        var found = await SteppedQuery.For(find)!.RunAsync<FoundItems>(handle, Cancel, stepsMax: 2);

        Assert.Equal(1500, found.Items.Count);
    }

    // Returns a map that a new peer has not read yet, and a query for all its items by their text.
    private async Task<(IReplicatedMap<Todo> Map, ObjectHandle Handle, IObjectQuery Find)> FillAsync(int count)
    {
        var items = Enumerable.Range(0, count).ToDictionary(i => $"{i}", i => new Todo($"item {i * 7919 % count:0000}"));
        await using (var writer = Start("ann")) await writer.Map("todos", TodoJson.Default.Todo).PutAsync(items, Cancel);
        var map = (ReplicatedMap<Todo>)Start("ann").Map("todos", TodoJson.Default.Todo);
        var text = map.Format.FindQueryProperty([typeof(Todo).GetProperty(nameof(Todo.Text))!])!;
        return (map, await map.Stored.OpenAsync(Cancel), new QueryMessages.Find(new([], [new(text.Field)])));
    }
}
