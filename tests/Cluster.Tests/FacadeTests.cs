using System.Numerics;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests;

/// <summary>Every command, question, answer and change of the facade crosses from one node to the other: each object here is at the node that is not asked.</summary>
public sealed class FacadeTests : IAsyncLifetime
{
    private TestCluster _cluster = null!;

    private HhsNode Here => _cluster[0];

    public async ValueTask InitializeAsync() => _cluster = await TestCluster.OfAsync(2);

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Counters_registers_and_records_on_another_node_can_be_read_and_written()
    {
        var counter = await ElsewhereAsync(seed => Here.CounterAsync($"counter of {seed}", initial: long.MaxValue), c => c.Object);
        var past = (await counter.Object.StatusAsync()).Frontier;
        await counter.IncrementAsync(5);
        Assert.Equal((BigInteger)long.MaxValue + 5, await counter.ValueAsync());
        Assert.Equal(long.MaxValue, await counter.ValueAsync(past));
        await counter.TotalsAsync();
        var reverted = await counter.Object.RevertAsync((await counter.Object.HistoryAsync())[0]);
        Assert.Equal(long.MaxValue, await counter.ValueAsync());
        Assert.Single(await counter.Object.UndoAsync([counter.Id, .. reverted]));
        Assert.Single(await counter.Object.RestoreAsync(past));
        var ann = new Writer("Ann");
        await ann.DoAsync(() => counter.IncrementAsync(7));
        Assert.True(await ann.UndoAsync());
        Assert.Equal(long.MaxValue, await counter.ValueAsync());

        var register = await ElsewhereAsync(seed => Here.Objects.CreateAsync<RegisterHandle>(seed), r => r.Object);
        await register.SetAsync(Literal.Map.Of(("yes", true), ("no", false), ("many", new Literal.Array(1, "two", 3.5))));
        Assert.True(((Literal.Map)(await register.ValueAsync())!).TryGet("yes", out var yes) && yes.Equals(Literal.Boolean.True));
        Assert.Single(await register.CandidatesAsync());
        await register.ClearAsync();
        Assert.Null(await register.ValueAsync());

        var record = await ElsewhereAsync(
            seed => Here.RecordAsync($"record of {seed}", isOpen: true, schema: new Dictionary<string, FieldRule>()), r => r.Object);
        await record.SetAsync(("name", "x"), ("age", 3));
        await record.RemoveAsync("age");
        Assert.Equal((Literal)"x", await record.ValueAsync("name"));
        Assert.Single(await record.FieldsAsync());
        Assert.Empty(await record.Object.ConflictsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_object_dropped_through_one_node_is_gone_on_all_nodes()
    {
        var counter = await ElsewhereAsync(seed => Here.Objects.CreateAsync<CounterHandle>(seed), c => c.Object);
        await Here.Objects.DropAsync(counter.Id);
        Assert.DoesNotContain(counter.Id, (await _cluster[1].Objects.ListAsync()).Select(o => o.Id));
        await Assert.ThrowsAsync<ObjectNotHereException>(() => counter.IncrementAsync(1));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Typed_lists_and_maps_on_another_node_can_be_read_and_written()
    {
        IReplicatedList<Step> steps;
        int made = 0;
        do steps = await Here.ListAsync<Step>($"steps {made++}");
        while (!await TestCluster.HasAsync(_cluster[1], (await steps.Items.RecordAsync()).Id));
        string mix = await steps.AddAsync(new("mix", Minutes: 5, Note: null));
        string bake = await steps.InsertAsync(0, new("bake", Minutes: 40, Note: "hot"));
        await steps.MoveAsync(mix, 0);
        await steps.UpdateAsync(bake, step => step with { Minutes = 35 });
        Assert.Equal([new(mix, new("mix", Minutes: 5, Note: null)), new(bake, new("bake", Minutes: 35, Note: "hot"))], await steps.ToListAsync());
        Assert.Equal(bake, (await steps.Items.WhereAsync(step => step.Minutes, 35)).Single().Key);
        await using var changes = steps.ChangesAsync(true, TestContext.Current.CancellationToken).GetAsyncEnumerator();
        Assert.True(await changes.MoveNextAsync());
        Assert.Equal((mix, 0), (changes.Current.Key, changes.Current.Index));

        var space = await ElsewhereAsync(seed => Here.Objects.CreateAsync<SpaceHandle>(seed), s => s.Object);
        var stock = await space.AddMapAsync<Step>("stock");
        await space.TransactAsync(tx => tx.Require(stock.Lacks("a")).Put(stock, "a", new("mix", Minutes: 5, Note: null)));
        Assert.Equal(new("mix", Minutes: 5, Note: null), (await space.ReadAsync()).ItemOf(stock, "a"));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_messages_for_SQL_table_edits_work_on_objects_on_another_node()
    {
        var list = await ElsewhereAsync(seed => Here.Objects.CreateAsync<SequenceHandle>(seed), made => made.Object);
        var (source, before) = (list.Object, (await list.Object.StatusAsync()).Frontier);
        var first = new TableMessages.Leading(new TableMessages.PlaceItems(["a", "b"], null, int.MaxValue), [new SequenceMessages.Insert(0, "c")]);
        await source.At(before).ApplyAllAsync([new ObjectMessages.Marked("sql.1.2", first)]);
        var (name, entry) = Assert.Single((await source.AskAsync<TableMessages.Names>(new TableMessages.NamedSince(before))).Entries!);
        Assert.Equal(("sql.1.2", $"{entry}.1"), (name, (await source.AskAsync<IReadOnlyList<string>>(new TableMessages.GetItemNames(null)))[1]));
        await source.ApplyAsync(new TableMessages.PlaceItems([], $"{entry}.1", 0));
        Assert.Equal([($"{entry}.1", 0, (Literal)"b")], await source.AskAsync<IReadOnlyList<(string, int, Literal)>>(new TableMessages.FindItems([$"{entry}.1", "none"])));
        Assert.Empty(await source.AskAsync<IReadOnlyList<Literal>>(new TableMessages.FindElements([entry])));

        var record = await ElsewhereAsync(seed => Here.Objects.CreateAsync<RecordHandle>(seed), made => made.Object);
        await record.Object.ApplyAllAsync([new ListMessages.Begin(), new ListMessages.Insert(0, ["a"])]);
        Assert.Single(await record.Object.AskAsync<IReadOnlyList<(string, Literal.Map)>>(new TableMessages.PlanForget(["a"])));
        await record.SetAsync("a/", Literal.Map.Of(("n", 1)));
        Assert.Equal("a", Assert.Single(await record.Object.AskAsync<IReadOnlyList<StoredItem>>(new TableMessages.FindBare(["a", "b"]))).Key);
    }

    private sealed record Step(string Text, int Minutes, string? Note);

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Lists_texts_logs_and_sets_on_another_node_can_be_read_and_written()
    {
        var list = await ElsewhereAsync(seed => Here.Objects.CreateAsync<SequenceHandle>(seed), l => l.Object);
        await list.InsertAsync(0, "a", "b", "c");
        await list.MoveAsync(2, 0);
        await list.DeleteAsync(1, 1);
        Assert.Equal(["c", "b"], (await list.ItemsAsync()).Select(i => ((Literal.String)i).Value));

        var text = await ElsewhereAsync(seed => Here.Objects.CreateAsync<TextHandle>(seed), t => t.Object);
        await text.InsertAsync(0, "Hello");
        var cursor = await text.CursorAsync(3);
        await text.InsertAsync(0, "> ");
        await text.DeleteAsync(0, 1);
        Assert.Equal(4, await text.IndexOfAsync(cursor));
        Assert.Equal(" Hello", await text.TextAsync());
        await using var typing = text.Typing();
        _ = typing.InsertAsync(6, "!?");
        _ = typing.DeleteAsync(7, 1);
        _ = typing.DeleteAsync(0, 1);
        Assert.Equal("Hello!", await typing.TextAsync());

        var log = await ElsewhereAsync(seed => Here.Objects.CreateAsync<LogHandle>(seed), l => l.Object);
        await log.AppendAsync("first");
        Assert.Equal((Literal)"first", Assert.Single(await log.RecordsAsync()).Value);
        Assert.Equal(1, await log.CountAsync());

        var grow = await ElsewhereAsync(seed => Here.Objects.CreateAsync<GrowSetHandle>(seed), g => g.Object);
        await grow.AddAsync("x", "y");
        Assert.True(await grow.ContainsAsync("y"));
        Assert.Equal(2, (await grow.ElementsAsync()).Count);

        var set = await ElsewhereAsync(seed => Here.Objects.CreateAsync<SetHandle>(seed), s => s.Object);
        await set.AddAsync("x");
        Assert.True(await set.ContainsAsync("x"));
        await set.RemoveAsync("x");
        var refused = await Assert.ThrowsAsync<HhsException>(() => set.RemoveAsync("x"));
        Assert.False(string.IsNullOrEmpty(refused.Why.Detail));
        Assert.Equal(3, await set.Object.LogAsync(TestContext.Current.CancellationToken).CountAsync(TestContext.Current.CancellationToken));
        await set.Object.ProgressAsync();
        Assert.Equal(1, (await set.Object.ProgressWithAsync([Here.KeyId.Hash], TestContext.Current.CancellationToken)).Untaken);
        Assert.Equal(1, (await set.Object.Host.AskAsync<SyncProgress>(set.Id, new ObjectProtocol.AwaitProgress(SyncGoal.Both, [Here.KeyId.Hash]))).Untaken);
        Assert.Equal(1, (await set.Object.Host.AskAsync<SyncProgress>(set.Id, new ObjectProtocol.AwaitProgress(SyncGoal.PeerHasOurs, null))).Untaken);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_subscriber_gets_the_changes_of_an_object_on_another_node()
    {
        var set = await ElsewhereAsync(seed => Here.Objects.CreateTypeScriptSetAsync(new() { Seed = seed }), s => s.Object);
        await using var changes = set.ChangesAsync(TestContext.Current.CancellationToken).GetAsyncEnumerator(TestContext.Current.CancellationToken);
        var next = changes.MoveNextAsync();
        int written = 0;
        await Eventually.Holds(async () =>
        {
            if (!next.IsCompleted) await set.AddAsync($"item {written++}");   // whatever was written before it had subscribed is not told
            return next.IsCompleted;
        }, "a change is told");
        Assert.True(await next);
        Assert.StartsWith("item ", ((Literal.String)changes.Current.Added[0]).Value, StringComparison.Ordinal);

        var counter = await ElsewhereAsync(seed => Here.Objects.CreateAsync<CounterHandle>(seed), c => c.Object);
        await using var deltas = counter.ChangesAsync(TestContext.Current.CancellationToken).GetAsyncEnumerator(TestContext.Current.CancellationToken);
        var delta = deltas.MoveNextAsync();
        await Eventually.Holds(async () =>
        {
            if (!delta.IsCompleted) await counter.IncrementAsync();
            return delta.IsCompleted;
        }, "a change is told");
        Assert.True(await delta);

        var followed = await Here.FollowAsync<CounterHandle>(counter.Id);
        await using var all = followed.ChangesAsync(TestContext.Current.CancellationToken).GetAsyncEnumerator(TestContext.Current.CancellationToken);
        Assert.True(await all.MoveNextAsync());
        Assert.Equal(await counter.ValueAsync(), all.Current.Total);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task An_object_follows_the_grants_of_a_permissions_object_on_another_node()
    {
        var caps = await ElsewhereAsync(seed => Here.CapabilitiesAsync(seed, new Dictionary<string, string[]> { ["vote"] = ["creator"] }), c => c.Object);
        var counter = await AtAsync(0, seed => Here.Objects.CreateAsync<CounterHandle>(seed, authority: caps.Require(("add", "vote"))), c => c.Object);
        await counter.IncrementAsync();
        var stranger = SecretKey.Generate(SystemRandom.Instance);
        await caps.AddIdentityAsync(stranger.PublicKey);
        var grant = await caps.GrantAsync(stranger.KeyId, "vote");
        Assert.True(await caps.HasAsync(stranger.KeyId, "vote"));
        Assert.NotEmpty((await caps.ContentsAsync()).Capabilities);
        // The follower is told of what the other has stored, and reads it from the store.
        await Eventually.Holds(async () =>
        {
            var advance = await counter.Object.AdvanceReferenceAsync();
            var entry = await counter.Object.LogAsync(TestContext.Current.CancellationToken).SingleAsync(e => e.Hash == advance, TestContext.Current.CancellationToken);
            return System.Text.Encoding.UTF8.GetString(JsonText.Write(entry.Payload)).Contains(grant.ToString(), StringComparison.Ordinal);
        }, "the object has heard of the grant");
        Assert.Equal(1, await counter.ValueAsync());
    }

    private Task<T> ElsewhereAsync<T>(Func<string, Task<T>> create, Func<T, ObjectHandle> of) => AtAsync(1, create, of);

    // Where an object is depends on its id: seeds are tried until it is there.
    private async Task<T> AtAsync<T>(int node, Func<string, Task<T>> create, Func<T, ObjectHandle> of)
    {
        for (int seed = 0; ; seed++)
        {
            var made = await create($"seed {seed}");
            if (await TestCluster.HasAsync(_cluster[node], of(made).Id)) return made;
        }
    }
}
