using System.Collections.Concurrent;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login.Transactions;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>A backlog whose refusals depend on its earlier writes is written again only a few times, however many refusals it has.</summary>
public sealed class WindowedReplayTests
{
    // Each backlog has this many refusals. The last writes of a backlog need replays of their own.
    private const int Count = 40, ReplaysMax = 8;

    [Fact(Timeout = Hang.Test)]
    public async Task Sales_of_a_stock_that_runs_out_again_and_again_need_few_replays()
    {
        await using var server = await StartAsync();
        for (int i = 0; i < Count; i++) await server.Parts().PutAsync($"{i}", new("ink", Stock: 2));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        var logs = WatchLogs(ann, Map);
        // The second sale fails only because of the first. The third passes only without the second.
        for (int i = 0; i < Count; i++)
        {
            await parts.AddStockAsync($"{i}", -1);
            await parts.AddStockAsync($"{i}", -2);
            await parts.AddStockAsync($"{i}", -1);
        }

        Assert.Equal(Enumerable.Range(0, Count).Select(i => $"{i}"), (await ann.ReturnAsync(server)).Refused.Select(write => write.Key));
        Assert.All((await server.Parts().ToDictionaryAsync()).Values, part => Assert.Equal(0, part.Stock));
        AssertFewReplays(ann, logs);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Duplicates_that_the_check_finds_in_its_own_map_need_few_replays()
    {
        await using var server = await StartWithUniqueNamesAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await AddDuplicatesOfflineAsync(ann);
        var logs = WatchLogs(ann, Map);

        await ann.ComeBackAsync(server);
        await AssertOnlyDuplicatesAreRefusedAsync(server, ann);
        AssertFewReplays(ann, logs);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Duplicates_in_a_list_need_few_replays_and_the_other_items_keep_their_order()
    {
        await using var server = await StartWithAsync(hhs => hhs.AddLists<Part>("steps").Check(async (Change<Part> change, IReplicatedLists<Part> lists) =>
            change.IsAdded && (await lists["a"].NamesAsync()).Contains(change.After!.Name) ? "It exists." : null));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var steps = await ann.ListAsync<Part>(List);
        await ann.LeaveAsync();
        var logs = WatchLogs(ann, List);
        for (int i = 0; i < 2 * Count; i++) await steps.AddAsync(new($"{i / 2}"));

        Assert.Equal(Count, (await ann.ReturnAsync(server, List)).Refused.Count);
        Assert.Equal(Enumerable.Range(0, Count).Select(i => $"{i}"), await server.Steps().NamesAsync());
        AssertFewReplays(ann, logs);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Transactions_that_fail_only_after_an_earlier_one_need_few_replays()
    {
        await using var server = await Shops.StartAsync((SpaceChange<Shop> change) =>
            change.After.ValueOf(change.Members.Stock, "pen") == 2 * change.Before.ValueOf(change.Members.Stock, "pen") ? "The stock would double." : null);
        await server.Shop().RestockAsync(5);
        await using var ann = await server.EnterAsync("ann");
        await ann.LeaveAsync();
        var logs = WatchLogs(ann, Shops.Name);
        for (int i = 0; i < Count; i++)
        {
            await ann.Shop().RestockAsync(2);
            await ann.Shop().RestockAsync(7 + i);
            await ann.Shop().SellAsync($"{i}");
        }

        await ann.ComeBackAsync(server);
        await ann.RejectedTransactionsAsync(Count);
        Assert.Equal($"{5 + Count} left: {string.Join(", ", Enumerable.Range(0, Count))}", await server.Shop().SummaryAsync());
        AssertFewReplays(ann, logs);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Refusals_that_alternate_between_collections_need_few_replays_and_wait_for_the_earlier_writes()
    {
        // The check of the events finds the parts in a variable, so the server cannot notice that it depends on them.
        var accepted = new ConcurrentDictionary<string, bool>();
        TeamServer server = null!;
        await using var started = server = await StartWithAsync(hhs => hhs
            .AddMaps<Part>("parts").Check(async (Change<Part> change) =>
            {
                foreach (string key in (await server.Parts().ToDictionaryAsync()).Keys) accepted[key] = true;
                return change.After!.Name == "bad" ? "Bad word." : null;
            })
            .AddLogs<Part>("events").Check((Change<Part> change) => accepted.ContainsKey(change.After!.Name) ? null : "There is no such part."));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var (parts, events) = (await ann.MapAsync<Part>(Map), await ann.LogAsync<Part>(Log));
        await ann.LeaveAsync();
        var (partLogs, eventLogs) = (WatchLogs(ann, Map), WatchLogs(ann, Log));
        for (int i = 0; i < Count; i++)
        {
            await events.AppendAsync(new("missing"));
            await parts.PutAsync($"{i}", new("good"));
            await parts.PutAsync($"bad {i}", new("bad"));
            await events.AppendAsync(new($"{i}"));
        }

        Assert.Equal(Count, (await ann.ReturnAsync(server)).Refused.Count);
        Assert.Equal(Count, (await ann.SavedAsync(Log)).Refused.Count);
        AssertFewReplays(ann, partLogs);
        AssertFewReplays(ann, eventLogs);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task During_the_windows_the_user_sees_her_writes_and_can_write_more_and_gets_the_writes_of_others_afterwards()
    {
        var pause = new Pause();
        await using var server = await StartWithUniqueNamesAsync(pause);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await AddDuplicatesOfflineAsync(ann);
        await ann.ComeBackAsync(server);
        await pause.Reached.Task;

        Assert.True(await ann.Peer.Loop.GetAsync(() => ann.Peer.Login.Replayers.Of(ann.Peer.Login.Find(Map)!).Windows is not null));
        await parts.PutAsync("by ann", new("by ann"));
        await server.Parts().PutAsync("by the server", new("by the server"));
        var shown = await parts.ToDictionaryAsync();
        Assert.All(Enumerable.Range(0, Count), i => Assert.Contains($"{i}", shown.Keys));
        pause.Ended.SetResult();

        await AssertOnlyDuplicatesAreRefusedAsync(server, ann, "by ann", "by the server");
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    [Trait("Category", "Long")]
    public async Task A_device_that_is_interrupted_during_the_windows_rejects_the_refused_writes_and_saves_the_others_once(bool restarts)
    {
        var (pause, journal) = (new Pause(), new MemoryJournal());
        await using var server = await StartWithUniqueNamesAsync(pause);
        await using var first = await UserDevice.LogInAsync(server, "ann", journal);
        await AddDuplicatesOfflineAsync(first);
        await first.ComeBackAsync(server);
        await pause.Reached.Task;

        if (restarts) await first.DisposeAsync();
        else await first.LeaveAsync();
        await using var second = restarts ? await UserDevice.LogInAsync(server, "ann", journal) : null;
        var ann = second ?? first;
        await ann.WhenAsync(state => state.Refused.Count == Count / 2, Map);
        await ann.ComeBackAsync(server);
        await ann.WhenAsync(state => state.Status == SyncStatus.Online, Map);
        pause.Ended.SetResult();

        await AssertOnlyDuplicatesAreRefusedAsync(server, ann);
        AssertNothingWasSavedTwice(ann);
        Assert.Empty(journal.Settings($"{StoreKeys.Login}pending-refusals/"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_undo_late_in_a_backlog_goes_with_its_write_that_was_refused_during_the_windows()
    {
        await using var server = await StartWithUniqueNamesAsync();
        await server.Parts().PutAsync("pen", new("pen", Stock: 1));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await AddDuplicatesOfflineAsync(ann);
        var writer = new Writer();
        await parts.AddStockAsync("pen", -1);
        await writer.DoAsync(() => parts.AddStockAsync("pen", -1));
        for (int i = 0; i < Count; i++) await parts.PutAsync($"later {i}", new($"later {i}"));
        await writer.UndoAsync();

        Assert.Equal(Count + 1, (await ann.ReturnAsync(server)).Refused.Count);
        Assert.Equal(0, (await server.Parts().GetAsync("pen"))!.Stock);
    }

    private static Task<TeamServer> StartWithAsync(Action<HhsBuilder> register) =>
        new TeamServer { Callback = () => Access.Write, Collections = register }.StartAsync();

    private static Task<TeamServer> StartWithUniqueNamesAsync(Pause? pause = null) =>
        StartWithAsync(hhs => hhs.AddMaps<Part>("parts").Check(async (Change<Part> change, IReplicatedMaps<Part> maps) =>
        {
            var saved = await maps["a"].ToDictionaryAsync();
            if (pause is not null && change.Key == $"copy {Count / 2}" && saved.ContainsKey($"{Count / 2}")) await pause.WaitAsync();
            if (change.After!.Stock < 0) return "Sold out.";
            return change.IsAdded && saved.Values.Any(part => part.Name == change.After.Name) ? "It exists." : null;
        }));

    private static async Task<IReplicatedMap<Part>> AddDuplicatesOfflineAsync(UserDevice device)
    {
        var parts = await device.MapAsync<Part>(Map);
        await device.LeaveAsync();
        for (int i = 0; i < Count; i++)
        {
            await parts.PutAsync($"{i}", new($"{i}"));
            await parts.PutAsync($"copy {i}", new($"{i}"));
        }
        return parts;
    }

    private static async Task AssertOnlyDuplicatesAreRefusedAsync(TeamServer server, UserDevice device, params string[] otherKeys)
    {
        Assert.Equal(Enumerable.Range(0, Count).Select(i => $"copy {i}"), (await device.SavedAsync(Map)).Refused.Select(write => write.Key));
        string[] keys = [.. Enumerable.Range(0, Count).Select(i => $"{i}").Concat(otherKeys).Order()];
        Assert.Equal(keys, (await server.Parts().ToDictionaryAsync()).Keys.Order());
        var parts = await device.MapAsync<Part>(Map);
        await Eventually.Holds(async () => (await parts.ToDictionaryAsync()).Keys.Order().SequenceEqual(keys), "the device has the server's items");
    }

    // Each replay of the whole backlog reopens the collection. So the logs that are open when refusals arrive count those replays.
    private static HashSet<object> WatchLogs(UserDevice device, string name)
    {
        var (logs, id, passOn) = (new HashSet<object>(), device.IdOf(name), device.Incoming);
        device.Incoming = message =>
        {
            if (message is LoginMessage.Refused) device.Peer.Loop.Post(() => logs.Add(device.Peer.Replicas.GetOrOpen(id)));
            return passOn(message);
        };
        return logs;
    }

    private static void AssertFewReplays(UserDevice device, HashSet<object> logs)
    {
        Assert.InRange(logs.Count, 1, ReplaysMax);
        AssertNothingWasSavedTwice(device);
    }

    // The server would report that if the stored replay had other entries than the windows.
    private static void AssertNothingWasSavedTwice(UserDevice device) =>
        Assert.All(device.Heard.OfType<LoginMessage.Refused>(), refused => Assert.Null(AlreadySaved.EntryIn(refused.Reason)));

    private sealed class Pause
    {
        public TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task WaitAsync()
        {
            Reached.TrySetResult();
            return Ended.Task;
        }
    }
}
