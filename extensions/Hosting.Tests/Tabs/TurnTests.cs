using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login;
using Hhs.Model.Json;
using Hhs.Peer;

namespace Hhs.Hosting.Tests.Tabs;

/// <summary>The handles, streams and waits of a tab outlast the turns of other tabs.</summary>
public sealed class TurnTests : TabTest
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_paused_tab_says_so_and_catches_up_when_the_user_returns()
    {
        var (first, second) = (Open(), Open());
        int changes = 0;
        first.App.PausedChanged += (_, _) => Interlocked.Increment(ref changes);
        await first.Board.AddAsync(new("one"));
        using LiveList<Card> all = first.Board.Live(), query = first.Board.Where(card => card.Title != "one").Live();
        await Task.WhenAll(all.Loaded, query.Loaded);
        Assert.False(first.App.IsPaused);

        await second.App.OpenAsync(Cancel);
        second.Use();
        await second.Board.AddAsync(new("two"));
        await second.TakeOverAsync(first);
        Assert.Equal(first.App.KeyId, second.App.KeyId);
        Assert.Single(all);
        first.Use();

        await Task.WhenAll(ShowsAsync(all, "one", "two"), ShowsAsync(query, "two"));
        await Eventually.Holds(() => second.App.IsPaused && !first.App.IsPaused && Volatile.Read(ref changes) >= 2, "the tabs have swapped");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_paused_tab_takes_the_store_and_syncs_when_the_holder_is_closed()
    {
        var server = await StartServerAsync();
        var (first, second) = (Open(server), Open(server));
        using var rows = first.Board.Live();
        await rows.Loaded;
        await second.TakeOverAsync(first);

        await second.App.DisposeAsync();
        await server.Boards["a"].AddAsync(new("new"));

        await ShowsAsync(rows, "new");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_that_the_server_refuses_in_another_tab_leaves_the_streams_and_states_of_the_first()
    {
        var server = await StartServerAsync();
        await using (var online = Open(server).App) await online.Map<Card>("boards/a").CountAsync();
        IsOnline = false;
        var (first, second) = (Open(server), Open(server));
        await first.Board.PutAsync("bad", new("bad"));
        await first.Board.PutAsync("good", new("good"));
        using LiveList<Card> all = first.Board.Live(), query = first.Board.OrderBy(card => card.Title).Live();
        await using var changes = first.Board.ChangesAsync(withAll: true, Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await changes.MoveNextAsync() && await changes.MoveNextAsync());
        var rejected = first.App.SyncStatesAsync("boards/a", Cancel).FirstAsync(state => state.RejectedWrites.Count > 0, Cancel).AsTask();
        var saved = first.App.UnsavedKeysAsync("boards/a", Cancel).FirstAsync(keys => keys.Count == 0, Cancel).AsTask();
        await Task.WhenAll(ShowsAsync(all, "bad", "good"), ShowsAsync(query, "bad", "good"));
        await second.TakeOverAsync(first);

        IsOnline = true;
        Assert.True(await second.App.SyncAsync(Hang.Wait, Cancel));
        first.Use();

        await Task.WhenAll(ShowsAsync(all, "good"), ShowsAsync(query, "good"), rejected, saved);
        do Assert.True(await changes.MoveNextAsync()); while (!changes.Current.IsRemoved);
        Assert.Equal("bad", changes.Current.Key);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Live_lists_follow_a_history_that_was_forgotten_in_another_tab_and_lose_a_collection_that_was_wiped_there()
    {
        var server = await StartServerAsync();
        await server.Boards["a"].PutAsync("old", new("old"));
        var (first, second) = (Open(server), Open(server));
        using LiveList<Card> all = first.Board.Live(), query = first.Board.OrderBy(card => card.Title).Live();
        await Task.WhenAll(all.Loaded, query.Loaded);
        await second.Board.RemoveAsync("old");
        Assert.True(await second.App.SyncAsync(Hang.Wait, Cancel));
        await server.Boards.ForgetHistoryAsync("a");
        await server.Boards["a"].AddAsync(new("new"));
        await Eventually.Holds(async () => await second.Board.CountAsync() == 1, "the second tab has the new history");

        first.Use();
        await Task.WhenAll(ShowsAsync(all, "new"), ShowsAsync(query, "new"));
        Assert.Equal((null, null), (all.Error, query.Error));

        first.Tab.Raise(Hhs.Loop.TabEvent.Hidden);
        await second.TakeOverAsync(first);
        await server.GiveAsync("ann", Access.None);
        await second.App.CloseCollectionAsync("boards/a", Cancel);
        first.Use();
        await Task.WhenAll(ShowsAsync(all), ShowsAsync(query));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_join_in_another_tab_moves_the_live_list_and_the_next_write()
    {
        var relay = await StartRelayAsync();
        var shared = relay.Map<Card>("shared");
        await shared.AddAsync(new("theirs"));
        var (first, second) = (Open(relay: relay), Open(relay: relay));
        using var rows = first.Board.Live();
        await rows.Loaded;

        await second.Board.JoinAsync(await shared.InviteAsync());
        await second.Board.ChangesAsync(withAll: true, Cancel).FirstAsync(Cancel);
        await first.Board.AddAsync(new("ours"));

        await ShowsAsync(rows, "ours", "theirs");
        await Eventually.Holds(async () => await shared.CountAsync() == 2, "the write has reached the joined map");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Presence_and_an_open_file_continue_in_the_next_turn()
    {
        var relay = await StartRelayAsync();
        var theirs = await relay.TextAsync("text");
        var (first, second) = (Open(relay: relay), Open(relay: relay));
        var joined = await first.App.JoinAsync(await theirs.Object.InviteAsync(), Cancel);
        byte[] bytes = [.. Enumerable.Range(0, 200_000).Select(number => (byte)(number / 7))];
        var photo = await first.App.Attachments.AddAsync(new MemoryStream(bytes), "photo.bin", cancel: Cancel);
        await using var file = await first.App.Attachments.OpenAsync(photo, Cancel);
        await joined.Presence.SetAsync(Literal.Map.Of(("name", "Ann")), Cancel);
        await PeopleAsync(theirs.Object, 1);

        await second.App.OpenAsync(Cancel);
        await PeopleAsync(theirs.Object, 0);
        var copy = new MemoryStream();
        await file.CopyToAsync(copy, Cancel);

        Assert.Equal(bytes, copy.ToArray());
        await PeopleAsync(theirs.Object, 1);

        static async Task PeopleAsync(ObjectHandle handle, int count) =>
            await handle.Presence.ChangesAsync(Cancel).FirstAsync(people => people.Count == count, Cancel);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_sync_that_waits_gives_the_store_to_the_tab_in_use_and_ends_later()
    {
        Timings = Timings with { RecallLimit = TimeSpan.FromMilliseconds(50) };
        var server = await StartServerAsync();
        await using (var online = Open(server).App) await online.Map<Card>("boards/a").CountAsync();
        IsOnline = false;
        var (first, second) = (Open(server), Open(server));
        await first.Board.AddAsync(new("one"));
        var sync = first.App.SyncAsync(Hang.Wait, Cancel);

        await second.Board.AddAsync(new("two"));
        Assert.False(sync.IsCompleted);
        IsOnline = true;

        Assert.True(await sync);
        Assert.Equal(["one", "two"], await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_live_query_that_a_busy_server_keeps_running_does_not_keep_the_store_from_another_tab()
    {
        Timings = Timings with { Linger = TimeSpan.FromMilliseconds(200), RecallLimit = TimeSpan.FromDays(1) };
        var server = await StartServerAsync();
        var (first, second) = (Open(server), Open(server));
        using var rows = first.Board.OrderByDescending(card => card.Title).Take(1).Live();
        await rows.Loaded;
        await server.Boards["a"].PutAsync("busy", new("first"));
        await ShowsAsync(rows, "first");

        var opening = second.App.OpenAsync(Cancel);
        for (int count = 0; !opening.IsCompleted; count++)
        {
            string title = $"{count}";
            await server.Boards["a"].PutAsync("busy", new(title), Cancel);
            await Eventually.Holds(() => opening.IsCompleted || rows[0].Item.Title == title, "the query has run, or the other tab has the store");
        }

        await opening;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_sign_out_deletes_the_store_and_clears_all_tabs()
    {
        Timings = Timings with { StealAfter = TimeSpan.FromMilliseconds(500) };   // The frozen tab may have the lock.
        var server = await StartServerAsync();
        await server.Boards["a"].AddAsync(new("secret"));
        var (first, second, unaware) = (Open(server), Open(server), Open(server));
        using LiveList<Card> one = first.Board.Live(), two = second.Board.OrderBy(card => card.Title).Live(), three = unaware.Board.Live();
        await Task.WhenAll(one.Loaded, two.Loaded, three.Loaded);
        await first.App.OpenAsync(Cancel);
        unaware.Tab.Freeze();

        await first.App.SignOutAsync();

        await Task.WhenAll(ShowsAsync(one), ShowsAsync(two));
        Assert.Empty(Browser.Database.Files.Records);
        await Assert.ThrowsAnyAsync<ObjectDisposedException>(() => second.Board.CountAsync());
        unaware.Tab.Wake();
        await ShowsAsync(three);
        Assert.Equal((0, 1, 1), (first.Tab.Reloads, second.Tab.Reloads, unaware.Tab.Reloads));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_tab_that_has_not_heard_of_a_takeover_does_not_sign_out_over_the_unsaved_write_of_another()
    {
        Timings = Timings with { StealAfter = TimeSpan.FromMilliseconds(100) };
        var server = await StartServerAsync();
        await using (var online = Open(server).App)
        {
            await online.Map<Card>("boards/a").CountAsync();
            Assert.True(await online.SyncAsync(Hang.Wait, Cancel));
        }
        IsOnline = false;
        var (blocked, other) = (Open(server), Open(server));
        await blocked.Board.CountAsync();
        blocked.Tab.HoldEvents();
        await other.Board.AddAsync(new("unsaved"));
        var stale = blocked.Tab.Store!;

        var signOut = blocked.App.SignOutAsync();
        await Task.WhenAny(signOut, stale.Failed);
        blocked.Tab.Wake();

        await Assert.ThrowsAsync<HhsException>(() => signOut);
        Assert.Equal(1, await other.Board.CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_range_of_records_keeps_its_order_when_another_tab_takes_a_turn_in_its_middle()
    {
        var (first, second) = (Open(), Open());
        var log = first.App.Log<int>("log");
        await log.AppendAsync(0);
        TaskCompletionSource hasBegun = new(TaskCreationOptions.RunContinuationsAsynchronously), mayGoOn = new();
        Browser.Database.BeforeCommit = () =>
        {
            hasBegun.TrySetResult();
            return mayGoOn.Task;
        };

        var appending = log.AppendRangeAsync(Enumerable.Range(1, 1199));
        await hasBegun.Task;
        var takeover = second.TakeOverAsync(first);
        mayGoOn.SetResult();
        await Task.WhenAll(appending, takeover);

        Assert.Equal(Enumerable.Range(0, 1200), (await log.ReadAsync()).Select(record => record.Item));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_tab_whose_store_was_deleted_by_the_user_reloads_and_writes_nothing()
    {
        var (first, second) = (Open(), Open());
        await first.Board.AddAsync(new("one"));
        await second.App.OpenAsync(Cancel);
        await second.Tab.Store!.EraseAsync();

        await Assert.ThrowsAnyAsync<ObjectDisposedException>(() => first.Board.AddAsync(new("two")));

        Assert.Equal((1, true), (first.Tab.Reloads, first.App.WasCleared));
    }

    // Timers keep a peer for half a minute.
    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task The_peers_of_earlier_turns_are_freed()
    {
        var server = await StartServerAsync();
        var (first, second) = (Open(server), Open(server));
        var counter = await first.App.CounterAsync("counter", cancel: Cancel);
        using var rows = first.Board.Live();
        var states = first.App.StoreSyncStatesAsync(Cancel).FirstAsync(state => state.Rejected.Count > 0, Cancel).AsTask();
        await rows.Loaded;
        var old = PeerOf(first.App);

        for (int round = 0; round < 2; round++)
        {
            await second.Board.AddAsync(new("two"));
            await counter.IncrementAsync();
        }

        await Eventually.Holds(() =>
        {
            GC.Collect();
            return !old.IsAlive;
        }, "the first peer is collected");
        await first.Board.AddAsync(new("bad"));
        await states;

        [MethodImpl(MethodImplOptions.NoInlining)]
        static WeakReference PeerOf(HhsPeer app) => new(app.Opened);
    }
}
