using System.Collections;
using System.Collections.Specialized;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>Lists for views, as a view sees them: by their events, on its own thread.</summary>
public sealed class LiveListTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public Task Moving_or_removing_an_item_raises_one_event_and_an_updated_row_keeps_its_instance() => UiThread.RunAsync(async () =>
    {
        var todos = Start("ann").Map("todos", TodoJson.Default.Todo);
        using var view = new View(todos.Live(todo => todo.Text));
        await view.Live.Loaded;
        foreach (string text in (string[])["b", "c", "a"]) await todos.PutAsync(text, new(text));
        await view.ShowsAsync("a", "b", "c");
        var (row, told) = (view.Live[0], new List<string?>());
        row.PropertyChanged += (_, change) => told.Add(change.PropertyName);
        view.Events.Clear();

        await todos.UpdateAsync("a", todo => todo with { Done = true });
        await Eventually.Holds(() => row.Item.Done, "the row has the change");
        await todos.UpdateAsync("a", todo => todo with { Text = "z" });
        await view.ShowsAsync("b", "c", "z");
        await todos.RemoveAsync("b");
        await view.ShowsAsync("c", "z");
        Assert.Equal([NotifyCollectionChangedAction.Move, NotifyCollectionChangedAction.Remove], view.Events);
        Assert.Equal(["Item", "Item"], told);
        Assert.Same(row, view.Live[1]);
        Assert.IsAssignableFrom<IList>(view.Live);
    });

    [Fact(Timeout = Hang.Test)]
    public Task Loading_more_than_100_items_raises_a_single_Reset_event_also_on_a_node_and_for_a_query() => UiThread.RunAsync(async () =>
    {
        var todos = await Ended(await HhsNode.StartAsync(new())).MapAsync<Todo>("todos");
        string[] texts = [.. Enumerable.Range(1000, 1200).Select(number => $"{number}")];
        await todos.PutAsync(texts.Select(text => KeyValuePair.Create(text, new Todo(text))));
        using View all = new(todos.Live()), open = new(todos.Where(todo => !todo.Done).OrderByDescending(todo => todo.Text).Live());
        await Task.WhenAll(all.ShowsAsync(texts), open.ShowsAsync([.. texts.Reverse()]));
        await todos.UpdateAsync("1000", todo => todo with { Done = true });
        await open.ShowsAsync([.. texts.Skip(1).Reverse()]);
        Assert.Equal([NotifyCollectionChangedAction.Reset], all.Events);
        Assert.Equal([NotifyCollectionChangedAction.Reset, NotifyCollectionChangedAction.Remove], open.Events);
    });

    [Theory(Timeout = Hang.Test)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Category", "Long")]
    public Task Live_lists_match_their_list_and_log_after_random_offline_edits_on_two_devices(int seed) => UiThread.RunAsync(async () =>
    {
        var (random, relay) = (new Random(seed), await RelayAsync());
        HhsPeer[] apps = [Start("ann", relay), Start("bob", relay)];
        var lists = Array.ConvertAll(apps, app => app.List("steps", TodoJson.Default.Todo));
        var logs = Array.ConvertAll(apps, app => app.Log("chat", TodoJson.Default.Todo));
        using View list = new(lists[1].Live()), log = new(logs[1].Live()), sorted = new(lists[1].Items.Live(todo => todo.Text));
        await lists[0].AddRangeAsync([new("1"), new("2"), new("3")]);
        await logs[0].AppendAsync(new("hers"));
        await logs[1].AppendAsync(new("his"));
        await lists[1].JoinWithItemsAsync(await lists[0].InviteAsync());
        await logs[1].JoinWithItemsAsync(await logs[0].InviteAsync());
        Assert.True(await apps[1].SyncAsync(Hang.Wait, Cancel));
        for (int round = 0; round < 3; round++)
        {
            foreach (var app in apps) app.Opened.SetOnline(false);
            for (int step = 0; step < 16; step++)
            {
                var (its, item) = (lists[step % 2], new Todo($"{random.Next(1000):000}"));
                var now = await its.ToListAsync();
                string? key = now.Count == 0 ? null : now[random.Next(Math.Min(now.Count, 3))].Key;
                await ((key is null ? 0 : random.Next(5)) switch
                {
                    0 => its.InsertAsync(random.Next(now.Count + 1), item),
                    1 => its.MoveAsync(key!, random.Next(now.Count)),
                    2 => its.RemoveAsync(key!),
                    3 => its.UpdateAsync(key!, _ => item),
                    _ => logs[step % 2].AppendAsync(item),
                });
            }
            foreach (var app in apps) Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
            await list.ShowsAsync([.. (await lists[1].ToListAsync()).Select(one => one.Item.Text)]);
            await sorted.ShowsAsync([.. (await lists[1].ToListAsync()).Select(one => one.Item.Text).Order(StringComparer.Ordinal)]);
            await log.ShowsAsync([.. (await logs[1].ReadAsync()).Select(one => one.Item!.Text)]);
        }
    });

    [Fact(Timeout = Hang.Test)]
    public Task A_list_item_restored_by_a_concurrent_edit_moves_to_the_end_of_the_live_list_when_its_position_is_removed() => UiThread.RunAsync(async () =>
    {
        var relay = await RelayAsync();
        var (ann, bob) = (Start("ann", relay), Start("bob", relay));
        var (hers, his) = (ann.List("steps", TodoJson.Default.Todo), bob.List("steps", TodoJson.Default.Todo));
        string first = (await hers.AddRangeAsync([new("a"), new("b")]))[0];
        await his.JoinWithItemsAsync(await hers.InviteAsync());
        Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));
        using var view = new View(his.Live());
        bob.Opened.SetOnline(false);
        await his.UpdateAsync(first, todo => todo with { Text = "kept" });
        await hers.Items.RemoveAsync(first);   // the first of a removal's two entries
        foreach (var app in (HhsPeer[])[ann, bob]) Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        await view.ShowsAsync("kept", "b");

        await (await hers.Items.RecordAsync()).Object.ApplyAsync(new ListMessages.Forget(first));
        await view.ShowsAsync("b", "kept");
    });

    [Fact(Timeout = Hang.Test)]
    public Task A_live_list_skips_an_unreadable_item_and_reports_a_store_that_cannot_be_opened() => UiThread.RunAsync(async () =>
    {
        var app = Start("ann");
        var steps = app.List("steps", TodoJson.Default.Todo);
        await steps.AddAsync(new("a"));
        await app.List("steps", TodoJson.Default.Int32).InsertAsync(0, 7);
        using var view = new View(steps.Live());
        await steps.InsertAsync(1, new("b"));
        await view.ShowsAsync("b", "a");

        using var second = Start("ann").Map("todos", TodoJson.Default.Todo).Live();
        Assert.Same(await Assert.ThrowsAsync<JournalException>(() => second.Loaded), second.Error);
    });

    [Fact(Timeout = Hang.Test)]
    public Task A_live_list_reports_an_error_after_its_peer_is_disposed() => UiThread.RunAsync(async () =>
    {
        var app = Start("ann");
        var todos = app.Map("todos", TodoJson.Default.Todo);
        await todos.PutAsync("a", new("a"));
        using var live = todos.Live();
        await live.Loaded;
        await app.DisposeAsync();
        await Eventually.Holds(() => live.Error is not null, "the list has an error");
        Assert.Single(live);
    });

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public Task A_cancellation_in_a_handler_is_reported_and_does_not_end_the_list() => UiThread.RunAsync(async () =>
    {
        var todos = Start("ann").Map("todos", TodoJson.Default.Todo);
        using var live = todos.Live();
        await live.Loaded;
        var (thrown, errors) = (new OperationCanceledException(), new List<Exception?>());
        live.Changed += (_, _) =>
        {
            errors.Add(live.Error);
            if (errors.Count == 1) throw thrown;
        };
        await todos.PutAsync("a", new("a"));
        await Eventually.Holds(() => errors.Contains(thrown), "the list has reported the error");
        await todos.PutAsync("b", new("b"));
        await Eventually.Holds(() => live.Count == 2 && live.Error is null, "the list follows its map again");
    });

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false)]
    [InlineData(true)]
    public Task After_WhenCurrentAsync_each_kind_of_list_shows_the_last_write(bool isNode) => UiThread.RunAsync(async () =>
    {
        var node = isNode ? Ended(await HhsNode.StartAsync(new())) : null;
        var app = isNode ? null : Start("ann");
        var list = app?.List("steps", TodoJson.Default.Todo) ?? await node!.ListAsync<Todo>("steps");
        var log = app?.Log("chat", TodoJson.Default.Todo) ?? await node!.LogAsync<Todo>("chat");
        using View steps = new(list.Live()), map = new(list.Items.Live()), open = new(list.Items.Where(todo => !todo.Done).Live()), chat = new(log.Live());
        for (int round = 0; round < 5; round++)
        {
            foreach (var live in (LiveList<Todo>[])[steps.Live, map.Live, open.Live])
            {
                string key = await list.AddAsync(new("new"));
                await live.WhenCurrentAsync(Cancel);
                var row = live.Find(key);
                Assert.Contains(row, live);
                await list.UpdateAsync(key, todo => todo with { Text = "edited" });
                await live.WhenCurrentAsync(Cancel);
                Assert.Equal("edited", row!.Item.Text);
                if (round % 2 == 0) continue;
                await list.RemoveAsync(key);
                await live.WhenCurrentAsync(Cancel);
                Assert.Null(live.Find(key));
            }
            var id = await log.AppendAsync(new("new"));
            await chat.Live.WhenCurrentAsync(Cancel);
            Assert.Equal((round + 1, $"{id}"), (chat.Live.Count, chat.Live[^1].Key));
        }
    });

    [Fact(Timeout = Hang.Test)]
    public Task WhenCurrentAsync_raises_no_event_without_a_write_and_throws_after_disposal() => UiThread.RunAsync(async () =>
    {
        var app = Start("ann");
        var todos = app.Map("todos", TodoJson.Default.Todo);
        await todos.PutAsync("a", new("a"));
        using LiveList<Todo> live = todos.Live(), disposed = todos.Live();
        await live.WhenCurrentAsync(Cancel);
        int batches = 0;
        live.Changed += (_, _) => batches++;
        await Task.WhenAll(live.WhenCurrentAsync(Cancel), live.WhenCurrentAsync(Cancel));
        Assert.Equal((1, 0), (live.Count, batches));

        var waiting = disposed.WhenCurrentAsync(Cancel);
        disposed.Dispose();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => waiting);
        await app.DisposeAsync();
        await Eventually.Holds(() => live.Error is not null, "the list has an error");
        Assert.Same(await Assert.ThrowsAnyAsync<Exception>(() => live.WhenCurrentAsync(Cancel)), live.Error);
    });

    [Fact(Timeout = Hang.Test)]
    public Task After_a_join_WhenCurrentAsync_waits_for_the_items_of_the_joined_map() => UiThread.RunAsync(async () =>
    {
        var relay = await RelayAsync();
        var (hers, bob) = (Start("ann", relay).Map("todos", TodoJson.Default.Todo), Start("bob", relay));
        var joining = bob.Map("todos", TodoJson.Default.Todo);
        await hers.PutAsync("a", new("a"));
        await joining.PutAsync("b", new("b"));
        using var view = new View(joining.Live());
        await view.Live.Loaded;
        await joining.JoinWithItemsAsync(await hers.InviteAsync());
        await view.Live.WhenCurrentAsync(Cancel);
        Assert.Equal(["a", "b"], view.Live.Select(row => row.Key));
    });

    [Fact(Timeout = Hang.Test)]
    public Task The_selected_row_stays_selected_in_a_view_that_deselects_at_a_move_or_reset() => UiThread.RunAsync(async () =>
    {
        var todos = Start("ann").Map("todos", TodoJson.Default.Todo);
        foreach (string text in (string[])["b", "d", "f", "h"]) await todos.PutAsync(text, new(text));
        using var view = new View(todos.Live(todo => todo.Text));
        var live = view.Live;
        await live.Loaded;
        var (row, deselections) = (live.Find("d")!, 0);
        ((INotifyCollectionChanged)live).CollectionChanged += (_, change) =>
        {
            if (change.Action != NotifyCollectionChangedAction.Reset && change.OldItems?.Contains(row) != true) return;
            live.Selected = null;
            deselections++;
        };

        await RenameAsync("d", "a", "dbfh");   // a swap with a neighbour needs no binding
        live.Selected = row;
        await RenameAsync("d", "i", "bfhd");
        await RenameAsync("h", "j", "bfdh");
        await RenameAsync("b", "k", "fdhb");
        Assert.Equal((row, 0), (live.Selected, deselections));

        await todos.PutAsync(Enumerable.Range(100, 150).Select(number => KeyValuePair.Create($"{number}", new Todo($"{number}"))));
        await live.WhenCurrentAsync(Cancel);
        Assert.Same(row, live.Selected);
        await todos.PutAsync("d", new("0"));
        await live.WhenCurrentAsync(Cancel);
        Assert.Equal((row, row), (live.Selected, live[0]));
        await todos.RemoveAsync("d");
        await live.WhenCurrentAsync(Cancel);
        Assert.Null(live.Selected);

        async Task RenameAsync(string key, string text, string keys)
        {
            await todos.PutAsync(key, new(text));
            await live.WhenCurrentAsync(Cancel);
            Assert.Equal(keys, string.Concat(live.Select(one => one.Key)));
        }
    });

    /// <summary>Keeps rows of its own by the events alone, as a control does.</summary>
    private sealed class View : IDisposable
    {
        private readonly List<LiveItem<Todo>> _rows = [];
        private readonly int _thread = Environment.CurrentManagedThreadId;

        public View(LiveList<Todo> live)
        {
            Live = live;
            ((INotifyCollectionChanged)live).CollectionChanged += (_, change) =>
            {
                Assert.Equal(_thread, Environment.CurrentManagedThreadId);
                Events.Add(change.Action);
                if (change.OldItems is not null) _rows.RemoveAt(change.OldStartingIndex);
                if (change.NewItems is not null) _rows.Insert(change.NewStartingIndex, Assert.Single(change.NewItems.Cast<LiveItem<Todo>>()));
                if (change.Action == NotifyCollectionChangedAction.Reset) _rows.Clear();
                if (change.Action == NotifyCollectionChangedAction.Reset) _rows.AddRange(live);
                Assert.Equal(live, _rows);
            };
        }

        public LiveList<Todo> Live { get; }

        public List<NotifyCollectionChangedAction> Events { get; } = [];

        public Task ShowsAsync(params string[] texts) => Eventually.Holds(
            () => Live.Error is { } failure ? throw failure : _rows.Select(row => row.Item.Text).SequenceEqual(texts), $"the view shows {texts.Length} items");

        public void Dispose() => Live.Dispose();
    }
}
