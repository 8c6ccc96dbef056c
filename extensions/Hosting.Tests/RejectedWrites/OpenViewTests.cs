using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Peer;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>Subscribers, live lists, forms and undo on a device whose writes the server refuses.</summary>
public sealed class OpenViewTests : IAsyncLifetime
{
    private readonly TeamServer _server = new()
    {
        Callback = () => Access.Write,
        Collections = hhs => hhs.AddMaps<Row>("boards").Check(Rule).AddLists<Row>("steps").Check(Rule).AddLogs<Row>("logs").Check(Rule),
    };

    private UserDevice _ann = null!;

    public sealed record Row(string Title, int Rank = 0, [Version] string? Version = null);

    public async ValueTask InitializeAsync() => _ann = await UserDevice.LogInAsync(await _server.StartAsync(), "ann");

    public async ValueTask DisposeAsync()
    {
        await _ann.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_a_refusal_a_subscriber_gets_the_removal_and_the_replayed_items_in_one_resumable_batch()
    {
        var map = await _ann.MapAsync<Row>(Board);
        await map.PutAsync("kept", new("kept"));
        await LeaveAsync();
        await map.PutAsync("refused", new(Bad));
        await map.PutAsync("later", new("later"));
        await using var batches = map.ChangesSinceAsync(null).GetAsyncEnumerator();
        await batches.MoveNextAsync();
        string gone = batches.Current.Version;

        await ComeBackAsync();
        await batches.MoveNextAsync();

        Assert.Equal([("refused", null), ("later", await map.GetAsync("later"))], batches.Current.Changes.Select(change => (change.Key, change.Item)));
        await map.PutAsync("next", new("next"));
        Assert.Equal("next", Assert.Single((await map.ChangesSinceAsync(batches.Current.Version).FirstAsync()).Changes).Key);
        await AssertDeclinedAsync("version is gone", async () => await map.ChangesSinceAsync(gone).FirstAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_log_subscriber_is_not_notified_again_of_a_record_that_is_reapplied_after_an_earlier_one_is_refused()
    {
        var log = await _ann.LogAsync<Row>(Log);
        await LeaveAsync(Log);
        await log.AppendRangeAsync([new(Bad), new("later")]);
        await using var records = log.ChangesAsync(withAll: true).GetAsyncEnumerator();
        await records.MoveNextAsync();
        await records.MoveNextAsync();

        await ComeBackAsync(Log);
        await log.AppendAsync(new("next"));

        await records.MoveNextAsync();
        Assert.Equal((1, "next"), (records.Current.Index, records.Current.Item!.Title));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Undo_reverts_steps_that_were_replayed_twice_and_drops_rejected_steps_with_the_reason()
    {
        var map = await _ann.MapAsync<Row>(Board);
        var writer = new Writer();
        await LeaveAsync();
        foreach (string title in new[] { Bad, "first", Bad, "second" }) await writer.DoAsync(() => map.AddAsync(new(title)));
        await ComeBackAsync();

        Assert.True(await writer.UndoAsync());
        Assert.Equal(["first"], await _ann.TitlesAsync());
        await AssertDeclinedAsync("nothing to undo", () => writer.UndoAsync());
        Assert.True(await writer.UndoAsync());
        Assert.Empty(await _ann.TitlesAsync());
        Assert.True(await writer.RedoAsync());
        Assert.Equal(["first"], await _ann.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_a_refusal_an_item_read_earlier_can_still_be_saved_unless_it_shows_the_refused_value()
    {
        var map = await _ann.MapAsync<Row>(Board);
        await map.PutAsync("old", new("old"));
        await LeaveAsync();
        await map.PutAsync("old", new(Bad));
        var replayed = await map.SaveAsync("new", new("new"));
        var outdated = await map.UpdateAsync("old", row => row with { Rank = 1 });
        await ComeBackAsync();
        await map.UpdateAsync("new", row => row with { Rank = 7 });

        var saved = await map.SaveAsync("new", replayed with { Title = "edited" });

        Assert.Equal(("edited", 7), (saved.Title, saved.Rank));
        Assert.Empty(await map.ConflictsAsync());
        await AssertDeclinedAsync("read the item again", () => map.SaveAsync("old", outdated! with { Rank = 2 }));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_open_form_and_an_undo_step_still_work_after_the_devices_key_is_replaced()
    {
        await using var server = await new TeamServer().StartAsync(options => options.DevicesMax = 1);
        await using var laptop = await UserDevice.LogInAsync(server, "ann");
        var (map, writer) = (await laptop.MapAsync<Row>(Board), new Writer());
        await laptop.SaveAsync("saved");
        await laptop.LeaveAsync();
        var form = await map.SaveAsync("form", new("form"));
        await writer.DoAsync(() => map.AddAsync(new("step")));
        await server.AllGoneAsync("ann");
        await using (var phone = await UserDevice.LogInAsync(server, "ann")) await phone.SaveAsync("phone");
        await server.AllGoneAsync("ann");
        await laptop.ComeBackAsync(server);
        await Eventually.Holds(async () => (await server.TitlesAsync()).Contains("step"), "the replay has arrived");

        await map.SaveAsync("form", form with { Title = "edited" });
        Assert.True(await writer.UndoAsync());

        Assert.Equal(["edited", "phone", "saved"], await laptop.TitlesAsync());
        Assert.Empty(await map.ConflictsAsync());
    }

    [Theory(Timeout = Hang.Test), InlineData(1), InlineData(2), InlineData(3)]
    [Trait("Category", "Long")]
    public async Task Live_lists_and_queries_equal_their_collections_after_random_writes_and_refusals(int seed)
    {
        var random = new Random(seed);
        await using var eve = await UserDevice.LogInAsync(_server, "eve");
        var (list, log) = (await _ann.ListAsync<Row>(Steps), await _ann.LogAsync<Row>(Log));
        using var inOrder = new View(list.Live());
        using var byKey = new View(list.Items.Live());
        using var found = new View(list.Items.Where(row => row.Rank > 4).OrderBy(row => row.Rank).Live());
        using var records = new View(log.Live());

        for (int round = 0; round < 3; round++)
        {
            await LeaveAsync(Steps);
            for (int i = 0; i < 16; i++) await WriteAsync(i % 4 == 3 ? eve : _ann, random);
            await ComeBackAsync(Steps);
            await Task.WhenAll(_ann.SavedAsync(Log), eve.SavedAsync(Steps), eve.SavedAsync(Log));

            await inOrder.EqualsAsync(async () => (await list.ToListAsync()).Select(row => row.Item));
            await byKey.EqualsAsync(RowsByKeyAsync);
            await found.EqualsAsync(async () => (await RowsByKeyAsync()).Where(row => row.Rank > 4).OrderBy(row => row.Rank));
            await records.EqualsAsync(async () => (await log.ReadAsync()).Select(record => record.Item!));
        }
        Assert.NotEmpty((await _ann.SavedAsync(Steps)).Refused);

        async Task<IEnumerable<Row>> RowsByKeyAsync() =>
            (await list.Items.ToDictionaryAsync()).OrderBy(row => row.Key, StringComparer.Ordinal).Select(row => row.Value);
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task A_live_list_drops_a_write_that_is_rejected_just_before_the_list_subscribes(bool hasShownWrite)
    {
        var map = (ReplicatedMap<Row>)await _ann.MapAsync<Row>(Board);
        await LeaveAsync();
        await map.AddAsync(new(Bad));
        var batches = new DelayedBatches(map);
        var source = new KeySource(map, batches);
        if (hasShownWrite) await source.FollowAsync(new([]), default).FirstAsync();
        await map.AddAsync(new(Bad));
        batches.BeforeSubscribing = () => ComeBackAsync();

        await source.FollowAsync(new([]), default).FirstAsync();

        Assert.Empty(source.Keys);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Live_lists_keep_updating_after_history_is_forgotten_and_become_empty_after_a_deletion()
    {
        var (lists, logs) = (_server.Services.GetRequiredService<IReplicatedLists<Row>>(), _server.Services.GetRequiredService<IReplicatedLogs<Row>>());
        var (list, log, writer) = (await _ann.ListAsync<Row>(Steps), await _ann.LogAsync<Row>(Log), new Writer());
        using var inOrder = new View(list.Live());
        using var found = new View(list.Items.OrderBy(row => row.Title).Take(1).Live());
        using var records = new View(log.Live());
        var keys = await writer.DoAsync(() => list.AddRangeAsync([new("a"), new("c")]));
        await log.AppendAsync(new("first"));
        await using var appended = log.ChangesAsync(withAll: true).GetAsyncEnumerator();
        await appended.MoveNextAsync();
        await _ann.SavedAsync(Log);
        await LeaveAsync(Steps);
        await list.AddAsync(new("b"));
        await lists["a"].RemoveAsync(keys[0]);
        await Task.WhenAll(lists.ForgetHistoryAsync("a"), logs.ForgetHistoryAsync("a"));
        await logs["a"].AppendAsync(new("second"));

        await ComeBackAsync(Steps);

        await Task.WhenAll(inOrder.ShowsAsync("c", "b"), found.ShowsAsync("b"), records.ShowsAsync("first", "second"));
        await appended.MoveNextAsync();
        Assert.Equal("second", appended.Current.Item!.Title);
        await AssertDeclinedAsync("history was erased", () => writer.UndoAsync());

        await Task.WhenAll(lists.DeleteAsync("a"), logs.DeleteAsync("a"));
        await Task.WhenAll(inOrder.ShowsAsync(), found.ShowsAsync(), records.ShowsAsync());

        await lists["a"].Items.PutAsync("again", new("again"));
        await inOrder.ShowsAsync("again");
        await _ann.WhenAsync(state => state is { Access: Access.Write, Status: SyncStatus.Online }, Steps);
        await list.InsertAsync(0, new("new"));
        await inOrder.ShowsAsync("new", "again");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Presence_set_before_history_is_forgotten_is_exchanged_with_a_device_that_connects_later()
    {
        var early = (await (await _ann.OpenAsync()).RecordAsync()).Object.Presence;
        await early.SetAsync(Literal.Map.Of(("name", "ann")));
        var seen = early.ChangesAsync().FirstAsync(people => people.Any(person => person.Value.Text("name") == "eve")).AsTask();
        await _server.Services.GetRequiredService<IReplicatedMaps<Row>>().ForgetHistoryAsync("a");

        await using var eve = await UserDevice.LogInAsync(_server, "eve");
        var late = (await (await eve.OpenAsync()).RecordAsync()).Object.Presence;
        await late.SetAsync(Literal.Map.Of(("name", "eve")));

        await late.ChangesAsync().FirstAsync(people => people.Any(person => person.Value.Text("name") == "ann"));
        await seen;
    }

    private static string? Rule(Change<Row> change) => change.After?.Title == Bad ? "Choose another title." : null;

    private static async Task WriteAsync(UserDevice device, Random random)
    {
        var row = new Row(random.Next(3) == 0 ? Bad : $"row {random.Next()}", random.Next(10));
        await (await device.LogAsync<Row>(Log)).AppendAsync(row);
        var list = await device.ListAsync<Row>(Steps);
        if (device.Server is not null) await device.SavedAsync(Steps);   // so that the chosen row cannot vanish
        var rows = await list.ToListAsync();
        var (kind, from, to) = (random.Next(6), random.Next(), random.Next() % (rows.Count + 1));
        if (kind < 3 || rows.Count == 0) await list.InsertAsync(to, row);
        else if (kind == 3) await list.UpdateAsync(rows[from % rows.Count].Key, _ => row);
        else if (kind == 4) await list.MoveAsync(rows[from % rows.Count].Key, to);
        else await list.RemoveAsync(rows[from % rows.Count].Key);
    }

    private static async Task AssertDeclinedAsync(string reason, Func<Task> call) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<HhsException>(call)).Message, StringComparison.Ordinal);

    private async Task LeaveAsync(string name = Board)
    {
        await _ann.SavedAsync(name);
        await _ann.LeaveAsync();
    }

    private async Task ComeBackAsync(string name = Board)
    {
        await _ann.ComeBackAsync(_server);
        await _ann.SavedAsync(name);
    }

    // Copies the rows at each event. WhenCurrentAsync would restart the list, and so could hide a wrong notification.
    private sealed class View : IDisposable
    {
        private readonly LiveList<Row> _list;
        private volatile Row[] _rows = [];
        private Exception? _error;

        public View(LiveList<Row> list)
        {
            _list = list;
            list.Changed += (_, _) => (_error, _rows) = (_error ?? list.Error, [.. list.Select(row => row.Item)]);
        }

        public async Task EqualsAsync(Func<Task<IEnumerable<Row>>> read)
        {
            await Eventually.Holds(async () => (await read()).SequenceEqual(_rows), "the view equals its collection");
            Assert.Null(_error);
        }

        public async Task ShowsAsync(params string[] titles)
        {
            await Eventually.Holds(() => _rows.Select(row => row.Title).SequenceEqual(titles), $"the view shows [{string.Join(',', titles)}]");
            Assert.Null(_error);
        }

        public void Dispose() => _list.Dispose();
    }

    private sealed class DelayedBatches(ReplicatedMap<Row> map) : IChangeBatches<ItemChange<Row>>
    {
        public Func<Task> BeforeSubscribing { get; set; } = () => Task.CompletedTask;

        public async IAsyncEnumerable<ChangeBatch<ItemChange<Row>>> BatchesAsync(
            string? version, bool startsAtOnce, [EnumeratorCancellation] CancellationToken cancel)
        {
            await BeforeSubscribing();
            await foreach (var batch in map.BatchesAsync(version, startsAtOnce, cancel)) yield return batch;
        }
    }

    private sealed class KeySource(ReplicatedMap<Row> map, DelayedBatches batches)
        : LiveBatchSource<Row, ItemChange<Row>>(map.Stored, new MapMessages.Changes(), batches)
    {
        public List<string> Keys { get; } = [];

        protected override Task<int> CountAsync(CancellationToken cancel) => map.CountAsync(cancel);

        protected override IAsyncEnumerable<ChangeBatch<ItemChange<Row>>> ChangesSinceAsync(string? version, CancellationToken cancel) =>
            throw new NotSupportedException();

        protected override void Clear() => Keys.Clear();

        protected override ValueTask ApplyAsync(IReadOnlyList<ItemChange<Row>> changes, LiveOrder<Row> order, bool isFirst, CancellationToken cancel)
        {
            Keys.AddRange(changes.Select(change => change.Key));
            return ValueTask.CompletedTask;
        }
    }

    private const string Board = "boards/a", Steps = "steps/a", Log = "logs/a";
    private const string Bad = "bad";
}
