using System.Collections.Specialized;
using Hhs.Actors.Collections;
using Hhs.Actors.Tests;

namespace Hhs.Peer.Tests.App;

/// <summary>The work that writes cause on the UI thread. It is counted, not timed.</summary>
public sealed class LiveListWorkTests : Apps
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("map")]
    [InlineData("query")]
    [InlineData("list")]
    [InlineData("log")]
    public Task A_write_does_not_copy_the_rows_on_the_UI_thread(string kind) => UiThread.RunAsync(async () =>
    {
        var app = Start("ann");
        var (list, log) = (app.List("steps", TodoJson.Default.Todo), app.Log("chat", TodoJson.Default.Todo));
        var todos = Enumerable.Range(0, Rows).Select(number => new Todo($"{number}"));
        await (kind == "log" ? log.AppendRangeAsync(todos) : list.AddRangeAsync(todos));
        using var live = kind switch
        {
            "map" => list.Items.Live(todo => todo.Text),
            "query" => list.Items.Where(todo => !todo.Done).Live(),
            "list" => list.Live(),
            _ => log.Live(),
        };
        await live.Loaded;
        var shown = new TaskCompletionSource();
        live.Changed += (_, _) => shown.TrySetResult();

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int write = 0; write < Writes; write++)
        {
            shown = new(TaskCreationOptions.RunContinuationsAsynchronously);
            await Task.Run(() => kind == "log" ? log.AppendAsync(new("new")) : (Task)list.AddAsync(new("new")));
            await shown.Task;
        }
        long bytesPerWrite = (GC.GetAllocatedBytesForCurrentThread() - before) / Writes;

        Assert.Equal(Rows + Writes, live.Count);
        Assert.InRange(bytesPerWrite, 0, Rows * IntPtr.Size / 2);   // half of one copy of the rows
    });

    [Fact(Timeout = Hang.Test)]
    public Task Writes_during_a_busy_UI_thread_are_shown_together() => UiThread.RunAsync(async () =>
    {
        var todos = Start("ann").Map("todos", TodoJson.Default.Todo);
        await todos.PutAsync("a", new("first"));
        using var sorted = new ManualResetEventSlim();
        using var live = todos.Live(todo =>
        {
            if (todo.Text == "last") sorted.Set();
            return todo.Text;
        });
        await live.Loaded;
        var (batches, rowChanges, events) = (0, 0, 0);
        live.Changed += (_, _) => batches++;
        live[0].PropertyChanged += (_, _) => rowChanges++;
        ((INotifyCollectionChanged)live).CollectionChanged += (_, _) => events++;

        var writes = Task.Run(async () =>
        {
            for (int write = 0; write < Writes; write++) await todos.PutAsync("a", new($"{write}"));
            await todos.PutAsync("a", new("last"));
        });
        Assert.True(sorted.Wait(Hang.Wait, Cancel), "the list reads changes while the UI thread is busy");
        await writes;
        await Eventually.Holds(() => live[0].Item.Text == "last", "the row has the last write");

        Assert.InRange(batches, 1, 2);   // the last write may miss the first batch
        Assert.Equal((batches, 0), (rowChanges, events));
    });

    [Fact(Timeout = Hang.Test)]
    public Task A_write_followed_by_WhenCurrentAsync_sorts_only_the_written_item() => UiThread.RunAsync(async () =>
    {
        var todos = Start("ann").Map("todos", TodoJson.Default.Todo);
        await todos.PutAsync(Enumerable.Range(0, Rows).Select(number => KeyValuePair.Create($"{number}", new Todo($"{number}"))));
        int comparisons = 0;
        using var live = todos.Live(todo => todo.Text, Comparer<string>.Create((a, b) =>
        {
            Interlocked.Increment(ref comparisons);
            return string.CompareOrdinal(a, b);
        }));
        await live.Loaded;
        comparisons = 0;

        await todos.PutAsync("7", new("last"));
        await live.WhenCurrentAsync(Cancel);

        Assert.Equal("7", live[^1].Key);
        Assert.InRange(comparisons, 1, 2 * (int.Log2(Rows) + 1));   // two binary searches
    });

    private const int Rows = 2000;
    private const int Writes = 8;
}
