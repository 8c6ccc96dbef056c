using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Collections;

public sealed class LogTests : TwoNodes
{
    [Fact(Timeout = Hang.Test)]
    public async Task Appended_items_are_read_in_order_and_an_oversized_item_is_refused()
    {
        var events = await (await StartAsync()).LogAsync<Event>("events");
        var first = await events.AppendAsync(new("opened", 1.10m));
        await events.AppendRangeAsync(Enumerable.Range(0, 2_000).Select(i => new Event($"{i}", i)));
        Assert.Equal(2_001, await events.CountAsync());
        Assert.Equal(new(first, Index: 0, new("opened", 1.10m), Author: null), (await events.ReadAsync(take: 1)).Single());
        Assert.Equal(Enumerable.Range(0, 2_000).Select(i => $"{i}"), (await events.ReadAsync(1)).Select(each => each.Item!.What));
        Assert.Equal((2_000, "1999"), (await events.ReadAsync(2_000)).Select(each => (each.Index, each.Item!.What)).Single());
        var refusal = await Assert.ThrowsAsync<HhsException>(() => events.AppendAsync(new Event(new('x', 70_000), 0)));
        Assert.Contains("more than 65,536 bytes", refusal.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_that_joins_a_log_receives_all_items_and_an_error_for_an_unreadable_one()
    {
        var ann = await (await StartAsync()).LogAsync<Event>("events");
        await ann.AppendAsync(new Event("opened", 1));
        await (await ann.LogAsync()).AppendAsync("no event");
        var bob = await (await StartAsync()).LogAsync<Event>("ann's events");
        await bob.JoinAsync(await ann.InviteAsync());
        var heard = new List<LogItem<Event>>();
        await foreach (var item in bob.ChangesAsync(cancel: TestContext.Current.CancellationToken))
        {
            heard.Add(item);
            if (heard.Count == 2) await ann.AppendAsync(new Event("closed", 1));
            if (heard.Count == 3) break;
        }
        Assert.Equal(["opened", null, "closed"], heard.Select(each => each.Item?.What));
        Assert.Contains("cannot be read as Event", heard[1].Problem, StringComparison.Ordinal);
        Assert.Equal(heard, await bob.ReadAsync());
    }

    private sealed record Event(string What, decimal Amount);
}
