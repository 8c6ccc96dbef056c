using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Bench.Maps;

/// <summary>A map of many items in a store on disk: to fill it, to open it after a start, to read one item, all, some, and to hear of changes.</summary>
/// <remarks>The node that is measured is a process of its own, so its first questions are the first.</remarks>
internal static class MapsScenario
{
    public static async Task RunAsync(TextWriter output, int count)
    {
        string directory = Directory.CreateTempSubdirectory("hhs-bench-maps-").FullName;
        try
        {
            await using (var node = await HhsNode.StartAsync(new() { DataDirectory = directory }))
            {
                var map = await node.MapAsync<Todo>(Name);
                await map.PutAsync("first", Item(0));
                var clock = Stopwatch.StartNew();
                await map.PutAsync(Enumerable.Range(0, count).Select(i => KeyValuePair.Create(Key(i), Item(i))));
                output.WriteLine(Text($"{count:N0} items of 5 properties, written in {clock.Elapsed.TotalSeconds:F1} s, ")
                    + Text($"as {(await (await map.RecordAsync()).Object.StatusAsync()).Entries:N0} entries"));
                await (await node.ListAsync<Todo>(ListName)).AddRangeAsync(Enumerable.Range(0, count).Select(Item));
            }
            var start = new ProcessStartInfo(Environment.ProcessPath!);
            if (Path.GetFileNameWithoutExtension(start.FileName) == "dotnet") start.ArgumentList.Add(typeof(MapsScenario).Assembly.Location);
            foreach (string argument in (string[])["maps-node", directory, $"{count}"]) start.ArgumentList.Add(argument);
            using var measured = Process.Start(start)!;
            await measured.WaitForExitAsync();
            if (measured.ExitCode != 0) throw new InvalidOperationException($"the measured node ended with code {measured.ExitCode}");
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>The node of the scenario, over a store that is there.</summary>
    public static async Task MeasureAsync(TextWriter output, string directory, int count)
    {
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = directory });
        var another = await node.MapAsync<Todo>("another");   // so that code is compiled before it is timed
        await another.GetAsync(await another.AddAsync(Item(0)));
        await another.ToDictionaryAsync();
        long empty = await HeapAsync();
        IReplicatedMap<Todo> map = null!;
        double opened = await Milliseconds(async () => map = await node.MapAsync<Todo>(Name));
        long record = await HeapAsync();
        double first = await Milliseconds(() => map.GetAsync(Key(count / 2)));
        var before = Processor;
        double all = await Milliseconds(() => map.ToDictionaryAsync());
        double used = (Processor - before).TotalMilliseconds;
        output.WriteLine(Text($"after a start: the map is opened in {opened:F0} ms; then the first item in {first:F2} ms, ")
            + Text($"all for the first time in {all:F0} ms ({used:F0} ms of the processors)"));
        long after = await HeapAsync();
        output.WriteLine(Text($"managed heap: {(record - empty) >> 20} MiB for the map as it is opened, ")
            + Text($"{(after - empty) >> 20} once all items have been asked for"));

        double[] one = await Sorted(10 * RoundsFor(count), i => map.GetAsync(Key(i * 7919 % count)));
        double[] again = await Sorted(10, _ => map.ToDictionaryAsync());
        double[] some = await Sorted(10, i => map.WhereAsync(todo => todo.Owner, $"owner {i}"));
        double json = Json(count);
        output.WriteLine(Text($"one item by its key: {one[one.Length / 2]:F3} ms (p50), {one[one.Length * 99 / 100]:F3} ms (p99)"));
        output.WriteLine(Text($"all items: {again[5]:F0} ms, {again[5] / json:F1} x what System.Text.Json takes for them ({json:F0} ms); ")
            + Text($"the {(await map.WhereAsync(todo => todo.Owner, "owner 1")).Count:N0} of one owner: {some[5]:F1} ms"));

        await QueriesScenario.MeasureAsync(output, node, Name, ListName, RoundsFor(count));

        double[] written = await Sorted(Changes, i => map.UpdateAsync(Key(i), todo => todo with { Done = !todo.Done }));
        await using var changes = map.ChangesAsync(true).GetAsyncEnumerator();
        for (int i = 0; i <= count; i++) await changes.MoveNextAsync();
        double[] told = await Sorted(Changes, async i =>
        {
            var write = map.UpdateAsync(Key(i), todo => todo with { Done = !todo.Done });
            await changes.MoveNextAsync();
            await write;
        });
        output.WriteLine(Text($"an update: {written[Changes / 2]:F1} ms; until a listener has heard of it: {told[Changes / 2]:F1} ms"));
        await AdditionsScenario.MeasureAsync(output, node, Name, [.. Enumerable.Range(0, Math.Min(count, Changes)).Select(Key)], RoundsFor(count));
        await FormsScenario.MeasureAsync(output, node, Name, [.. Enumerable.Range(0, Math.Min(count, Changes)).Select(Key)], RoundsFor(count));
        await ListAsync(output, await node.ListAsync<Todo>(ListName));
    }

    private static async Task ListAsync(TextWriter output, IReplicatedList<Todo> list)
    {
        await list.ToListAsync();
        double[] all = await Sorted(10, _ => list.ToListAsync());
        double[] added = await Sorted(Changes, i => list.AddAsync(Item(i)));
        double[] inserted = await Sorted(Changes, i => list.InsertAsync(i, Item(i)));
        string key = (await list.ToListAsync())[^1].Key;
        double[] moved = await Sorted(Changes, i => list.MoveAsync(key, i));
        output.WriteLine(Text($"a list of them: all {all[5]:F0} ms, add at the end {added[Changes / 2]:F1} ms, ")
            + Text($"insert {inserted[Changes / 2]:F1} ms, move {moved[Changes / 2]:F1} ms"));
    }

    private static TimeSpan Processor
    {
        get
        {
            using var self = Process.GetCurrentProcess();
            return self.TotalProcessorTime;
        }
    }

    private static double Json(int count)
    {
        byte[][] items = [.. Enumerable.Range(0, count).Select(i => JsonSerializer.SerializeToUtf8Bytes(Item(i)))];
        double best = double.MaxValue;
        for (int run = 0; run < 3; run++)
        {
            var clock = Stopwatch.StartNew();
            var read = items.Select(item => JsonSerializer.Deserialize<Todo>(item)!).ToDictionary(todo => todo.Text);
            best = Math.Min(best, clock.Elapsed.TotalMilliseconds);
            GC.KeepAlive(read);
        }
        return best;
    }

    private static async Task<double> Milliseconds(Func<Task> action)
    {
        var clock = Stopwatch.StartNew();
        await action();
        return clock.Elapsed.TotalMilliseconds;
    }

    private static async Task<double[]> Sorted(int count, Func<int, Task> action)
    {
        double[] each = new double[count];
        for (int i = 0; i < count; i++) each[i] = await Milliseconds(() => action(i));
        Array.Sort(each);
        return each;
    }

    private static async Task<long> HeapAsync()
    {
        await Task.Yield();   // or who answered last stands below us, with all that it answered
        GC.Collect();
        GC.WaitForPendingFinalizers();
        return GC.GetTotalMemory(forceFullCollection: true);
    }

    private static string Key(int i) => $"{unchecked((uint)i * 2654435761u):x8}";

    private static Todo Item(int i) =>
        new($"todo number {i}", i % 3 == 0, i % 5, new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero).AddMinutes(i), $"owner {i % 1000}");

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    // A small map is only a trial of the scenario.
    private static int RoundsFor(int count) => Math.Clamp(count / 100, 10, 1000);

    private const string Name = "todos";
    private const string ListName = "list";
    private const int Changes = 100;

    private sealed record Todo(string Text, bool Done, int Priority, DateTimeOffset Due, string Owner);
}
