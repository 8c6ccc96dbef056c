using System.Numerics;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Json;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;

namespace Hhs.Actors.Tests.Node;

/// <summary>For each type: two nodes write over WebSocket and end alike.</summary>
public sealed class TypedHandlesTests : IAsyncLifetime
{
    private HhsNode _alice = null!;
    private HhsNode _bob = null!;

    public async ValueTask InitializeAsync()
    {
        _alice = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        _bob = await HhsNode.StartAsync(new HhsSettings { Peers = [_alice.Address()] });
    }

    public async ValueTask DisposeAsync()
    {
        await _bob.DisposeAsync();
        await _alice.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_counter_counts_the_same_increment_of_two_nodes_twice_and_never_wraps()
    {
        var one = await _alice.CounterAsync("votes", initial: long.MaxValue);
        var other = await _bob.OpenAsync<CounterHandle>(one.Id);
        await Converged(one.Object, other.Object);
        await Task.WhenAll(one.IncrementAsync(), other.IncrementAsync());
        var sum = (BigInteger)long.MaxValue + 2;
        await Eventually(async () => await one.ValueAsync() == sum && await other.ValueAsync() == sum);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Insertions_larger_than_one_operation_are_written_completely_and_in_order()
    {
        string pasted = new string('a', 65_535) + "\U0001F600" + new string('b', 70_000);
        var text = await _alice.Objects.CreateAsync<TextHandle>();
        await text.InsertAsync(0, "<>");
        await text.InsertAsync(1, pasted);
        Assert.Equal($"<{pasted}>", await text.TextAsync());

        Literal[] many = [.. Enumerable.Range(0, 2_500).Select(i => (Literal)i)];
        var list = await _alice.Objects.CreateAsync<SequenceHandle>();
        await list.InsertAsync(0, "first", "last");
        await list.InsertAsync(1, many);
        Assert.Equal(["first", .. many, "last"], await list.ItemsAsync());
        Literal[] large = [.. Enumerable.Range(0, 40).Select(i => (Literal)new string('x', 60_000))];
        await list.InsertAsync(0, large);
        Assert.Equal([.. large, "first"], (await list.ItemsAsync()).Take(41));

        var set = await _alice.Objects.CreateAsync<GrowSetHandle>();
        await set.AddAsync(many);
        Assert.Equal(many.Length, (await set.ElementsAsync()).Count);
        await Assert.ThrowsAsync<HhsException>(() => text.InsertAsync(0, ""));
        await Assert.ThrowsAsync<HhsException>(() => list.InsertAsync(0));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_counter_with_permissions_reports_the_total_of_each_writer()
    {
        var caps = await _alice.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["vote"] = ["creator"] });
        await caps.AddIdentityAsync(_bob.PublicKey);
        var one = await _alice.Objects.CreateAsync<CounterHandle>("votes", authority: caps.Require(("add", "vote")));
        var other = await _bob.OpenAsync<CounterHandle>(one.Id);
        await one.Object.AdvanceReferenceAsync();
        await one.IncrementAsync(2);
        await Converged(one.Object, other.Object);
        Assert.Contains("'vote'", (await Assert.ThrowsAsync<HhsException>(() => other.IncrementAsync())).Message, StringComparison.Ordinal);

        await caps.GrantAsync(_bob.KeyId, "vote");
        await one.Object.AdvanceReferenceAsync();
        await Converged(one.Object, other.Object);
        await other.IncrementAsync(3);
        await Eventually(async () => await one.ValueAsync() == 5);
        var totals = await one.TotalsAsync();
        Assert.Equal(2, totals[_alice.KeyId.ToString()]);
        Assert.Equal(3, totals[_bob.KeyId.ToString()]);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_writes_to_a_register_are_a_conflict_that_either_node_can_settle()
    {
        var one = await _alice.RegisterAsync("title", "draft");
        var other = await _bob.OpenAsync<RegisterHandle>(one.Id);
        await Converged(one.Object, other.Object);
        await MakeConflict(one, other);

        var conflict = Assert.Single(await other.Object.ConflictsAsync());
        int mine = conflict.Candidates[0].Value!.Equals((Literal)"alice's") ? 0 : 1;
        var disputed = (await one.Object.StatusAsync()).Frontier;
        await other.Object.ResolveAsync(conflict, mine);
        await Eventually(async () => (await one.ValueAsync())!.Equals((Literal)"alice's") && (await one.Object.ConflictsAsync()).Count == 0);
        Assert.Equal(2, (await one.CandidatesAsync(disputed)).Count);   // the past is as it was
        await Assert.ThrowsAsync<HhsException>(() => other.Object.ResolveAsync(conflict, mine));
        await one.ClearAsync();
        Assert.Null(await one.ValueAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_conflict_in_a_nested_object_is_listed_and_settled_from_its_container()
    {
        var set = await _alice.Objects.CreateTypeScriptSetAsync(new() { Seed = "titles", ContentType = RegisterType.Id });
        var id = await set.AddAsync(RegisterPayloads.Create("title"));
        var copy = await _bob.OpenAsync<SetHandle>(set.Id);
        await Converged(set.Object, copy.Object);
        RegisterHandle one = new(await set.Object.NestedAsync(id)), other = new(await copy.Object.NestedAsync(id));
        Assert.Equal(RegisterType.Id, other.Object.TypeId);
        await MakeConflict(one, other);
        var conflict = Assert.Single(await copy.Object.ConflictsAsync());
        Assert.Equal([id], conflict.Path);
        await copy.Object.ResolveAsync(conflict, 0);
        await Eventually(async () => await one.ValueAsync() is { } value && value.Equals(conflict.Candidates[0].Value));
        Assert.Empty(await set.Object.ConflictsAsync());
        await Assert.ThrowsAsync<HhsException>(() => set.Object.NestedAsync(set.Id));
    }

    // A write may arrive before the other is made: then they are not concurrent, and it is tried again.
    private static async Task MakeConflict(RegisterHandle one, RegisterHandle other)
    {
        do
        {
            await Converged(one.Object, other.Object);
            await Task.WhenAll(one.SetAsync("alice's"), other.SetAsync("bob's"));
            await Converged(one.Object, other.Object);
        }
        while ((await one.CandidatesAsync()).Count < 2);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_record_merges_field_by_field_and_holds_nested_objects()
    {
        var one = await _alice.RecordAsync("person", Literal.Map.Of(("name", "Ada")),
            new Dictionary<string, FieldRule> { ["name"] = new("string", IsRequired: true), ["age"] = new("integer", Min: 0), ["visits"] = new("object", ContentType: CounterType.Id) });
        var other = await _bob.OpenAsync<RecordHandle>(one.Id);
        await Task.WhenAll(one.SetAsync("age", 36d), other.SetAsync("name", "Ada L."));
        var visits = await other.AddNestedAsync("visits", CounterPayloads.Create("visits"));
        await new CounterHandle(visits).IncrementAsync(7);
        await Converged(one.Object, other.Object);

        Assert.Equal((Literal)"Ada L.", await one.ValueAsync("name"));
        Assert.Equal((Literal)36d, await other.ValueAsync("age"));
        Assert.Equal(["age", "name", "visits"], (await one.FieldsAsync()).Select(f => f.Name));
        Assert.Equal(7, await new CounterHandle((await one.NestedAsync("visits"))!).ValueAsync());
        await Assert.ThrowsAsync<HhsException>(() => one.SetAsync("age", "old"));
        await Assert.ThrowsAsync<HhsException>(() => one.RemoveAsync("name"));
        await one.RemoveAsync("age");
        Assert.Null(await one.ValueAsync("age"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_list_takes_inserts_deletes_and_moves_of_both_nodes()
    {
        var one = await _alice.Objects.CreateAsync<SequenceHandle>("todo");
        await one.InsertAsync(0, "a", "b", "c", "d");
        var other = await _bob.OpenAsync<SequenceHandle>(one.Id);
        await Converged(one.Object, other.Object);
        await Task.WhenAll(one.MoveAsync(3, 2), other.DeleteAsync(1, 1));   // b is at 1 before and after the move, should it come first
        await Converged(one.Object, other.Object);
        Assert.Equal([(Literal)"a", "d", "c"], await one.ItemsAsync());
        Assert.Equal(await one.ItemsAsync(), await other.ItemsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_cursor_stays_in_its_place_while_another_node_types()
    {
        var one = await _alice.Objects.CreateAsync<TextHandle>("notes");
        await one.InsertAsync(0, "hello world");
        var other = await _bob.OpenAsync<TextHandle>(one.Id);
        await Converged(one.Object, other.Object);
        var before = (await one.Object.StatusAsync()).Frontier;
        var cursor = await one.CursorAsync(6, stickToNext: true);
        await other.InsertAsync(5, ", dear");
        await other.DeleteAsync(0, 1);
        await other.InsertAsync(0, "H");
        await Eventually(async () => await one.TextAsync() == "Hello, dear world");
        Assert.Equal(12, await one.IndexOfAsync(cursor));
        Assert.Equal("hello world", await one.TextAsync(before));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Changes_of_a_text_are_reported_as_splices()
    {
        var one = await _alice.Objects.CreateAsync<TextHandle>("notes");
        await using var changes = one.ChangesAsync(TestContext.Current.CancellationToken).GetAsyncEnumerator(TestContext.Current.CancellationToken);
        var first = changes.MoveNextAsync();
        // The subscription is on its way in the same order as the write.
        await one.Object.StatusAsync();
        var other = await _bob.OpenAsync<TextHandle>(one.Id);
        await other.InsertAsync(0, "x");
        Assert.True(await first);
        Assert.Equal("x", Assert.Single(changes.Current.Splices).Inserted);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_made_right_after_subscribing_is_reported()
    {
        var set = await _alice.Objects.CreateAsync<SetHandle>();
        for (int i = 0; i < 200; i++)
        {
            await using var changes = set.ChangesAsync(TestContext.Current.CancellationToken).GetAsyncEnumerator(TestContext.Current.CancellationToken);
            var first = changes.MoveNextAsync();
            await set.AddAsync($"{i}");
            await set.AddAsync($"{i}, later");
            Assert.True(await first);
            Assert.Contains($"{i}", changes.Current.Added);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_grow_only_set_has_what_either_node_added()
    {
        var one = await _alice.GrowSetAsync("seen", ["z"]);
        var other = await _bob.OpenAsync<GrowSetHandle>(one.Id);
        await Task.WhenAll(one.AddAsync("a", 1d), other.AddAsync("b"));
        await Converged(one.Object, other.Object);
        Assert.Equal(4, (await one.ElementsAsync()).Count);
        Assert.True(await one.ContainsAsync("b") && await other.ContainsAsync(1d));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_log_keeps_both_records_when_two_nodes_append_the_same_value()
    {
        var one = await _alice.Objects.CreateAsync<LogHandle>("events");
        var other = await _bob.OpenAsync<LogHandle>(one.Id);
        await Task.WhenAll(one.AppendAsync("hi"), other.AppendAsync("hi"));
        await Converged(one.Object, other.Object);
        Assert.Equal(2, await one.CountAsync());
        Assert.Equal((await one.RecordsAsync()).Select(r => r.Entry), (await other.RecordsAsync()).Select(r => r.Entry));
        Assert.Single(await one.RecordsAsync(skip: 1));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Opening_an_object_as_another_type_fails_with_its_actual_type()
    {
        var log = await _alice.Objects.CreateAsync<LogHandle>("events");
        Assert.Contains("a log, not a text",
            (await Assert.ThrowsAsync<HhsException>(() => _alice.OpenAsync<TextHandle>(log.Id))).Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<HhsException>(() => new TextHandle(log.Object).InsertAsync(0, "x"));
        await Assert.ThrowsAsync<HhsException>(() => log.CountAsync(Model.Dag.Position.Of(CanonicalJson.Hash("nothing"))));
    }

    // Each look waits for the actors' answers; the test's own timeout bounds the whole.
    private static Task Converged(ObjectHandle one, ObjectHandle other) =>
        Eventually(async () => (await one.StatusAsync()).Frontier.Equals((await other.StatusAsync()).Frontier));

    private static async Task Eventually(Func<Task<bool>> condition)
    {
        while (!await condition()) await Task.Yield();
    }
}
