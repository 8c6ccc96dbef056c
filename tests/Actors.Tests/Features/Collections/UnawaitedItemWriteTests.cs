using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

/// <summary>Changes of one item that nobody awaits before the next.</summary>
public sealed class UnawaitedItemWriteTests : TwoNodes
{
    private sealed record Product(int Stock);

    [Theory(Timeout = Hang.Test)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Unawaited_writes_to_a_map_give_the_same_results_as_awaited_writes(int seed)
    {
        var (node, random) = (await StartAsync(), new Random(seed));
        var (awaited, hurried) = (await node.MapAsync<Product>("awaited"), await node.MapAsync<Product>("hurried"));
        var calls = Enumerable.Range(0, 90).Select(_ => Call($"pen {random.Next(6)}", random.Next(5), random.Next(3))).ToList();
        var answers = new List<string>();
        foreach (var call in calls) answers.Add(await call(awaited));

        Assert.Equal(answers, await Task.WhenAll(calls.Select(call => call(hurried))));
        Assert.Equal(await awaited.ToDictionaryAsync(), await hurried.ToDictionaryAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Cancelling_a_queued_item_change_keeps_the_order_of_the_others_and_leaves_the_queue_empty()
    {
        var (turns, first, begun) = (new ItemCallQueue(), new TaskCompletionSource<string>(), new List<string>());
        using var cancel = new CancellationTokenSource();
        var slow = turns.ChangeAsync("pen", () => first.Task, default);
        var cancelled = turns.ChangeAsync("pen", () => Begin("cancelled"), cancel.Token);
        var later = turns.PutAsync("pen", () => Begin("later"), default);
        await turns.ChangeAsync("ink", () => Begin("of another item"), default);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.Equal(["of another item"], begun);

        first.SetException(new IOException());
        await Assert.ThrowsAsync<IOException>(() => slow);
        await later;
        Assert.Equal(["of another item", "later"], begun);
        await Eventually.Holds(() => turns.Count == 0, "no turn is kept");

        Task<string> Begin(string name)
        {
            begun.Add(name);
            return Task.FromResult(name);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Sixteen_map_update_callbacks_run_at_once_and_a_seventeenth_waits_without_blocking_other_calls()
    {
        var map = await (await StartAsync()).MapAsync<Product>("stock");
        string[] keys = [.. Enumerable.Range(0, 16).Select(number => $"pen {number}")];
        await map.PutAsync(keys.ToDictionary(key => key, _ => new Product(0)));
        using var begun = new CountdownEvent(keys.Length);
        using var mayEnd = new ManualResetEventSlim();
        var running = Task.WhenAll(keys.Select(key => Task.Run(() => map.UpdateAsync(key, Slowly))));
        Task<Product?> further;
        try
        {
            await Eventually.Holds(() => begun.IsSet, "sixteen updates run");
            // Of a missing item, so one answer of the object would end it.
            further = map.UpdateAsync("ink", now => now);
            for (int i = 0; i < 200; i++) await map.PutAsync("paper", new(i));
            Assert.Equal(new(199), await map.GetAsync("paper"));
            Assert.False(further.IsCompleted);
        }
        finally
        {
            mayEnd.Set();
        }

        Assert.Null(await further);
        Assert.All(await running, product => Assert.Equal(new(1), product));

        Product Slowly(Product now)
        {
            if (!mayEnd.IsSet) begun.Signal();
            mayEnd.Wait();
            return new(now.Stock + 1);
        }
    }

    private static Func<IReplicatedMap<Product>, Task<string>> Call(string key, int kind, int stock) => kind switch
    {
        0 => async map => $"{await map.UpdateAsync(key, now => new(now.Stock + 1))}",
        1 => async map => $"{await map.RemoveAsync(key)}",
        2 => async map => $"{await map.SaveAsync(key, new(stock))}",
        _ => map => PutAsync(map, key, new(stock)),
    };

    private static async Task<string> PutAsync(IReplicatedMap<Product> map, string key, Product product)
    {
        await map.PutAsync(key, product);
        return "";
    }
}
