using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Tests.Objects;

/// <summary>Somebody writes on what was shown, while others write: as if it had been done at once, and then merged.</summary>
public sealed class AtVersionTests : IAsyncLifetime
{
    private HhsNode _node = null!;

    public async ValueTask InitializeAsync() => _node = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    private static async Task<Position> VersionOf(ObjectHandle handle) => (await handle.StatusAsync()).Frontier;

    [Fact(Timeout = Hang.Test)]
    public async Task Text_indices_of_a_write_at_an_earlier_version_refer_to_that_version()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        await text.InsertAsync(0, "one two");
        var seen = text.At(await VersionOf(text.Object));
        await text.InsertAsync(0, "zero ");
        await seen.InsertAsync(3, ",");
        await seen.InsertAsync(4, " a half,");   // on the one before
        Assert.Equal("one, a half, two", await seen.TextAsync());
        await seen.DeleteAsync(0, 5);
        Assert.Equal("zero a half, two", await text.TextAsync());
        string pasted = new('x', TextPayloads.UnitsMax + 1);
        await seen.InsertAsync("a half, two".Length, pasted);
        Assert.Equal($"zero a half, two{pasted}", await text.TextAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Subscribing_from_a_version_delivers_all_changes_since_then_and_later_ones()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        await text.InsertAsync(0, "one");
        var kept = await VersionOf(text.Object);
        await text.InsertAsync(3, " two");
        await text.InsertAsync(7, " three");
        await using var changes = text.ChangesAsync(kept, TestContext.Current.CancellationToken).GetAsyncEnumerator();
        Assert.True(await changes.MoveNextAsync());
        Assert.Equal([(3, 0, " two three")], changes.Current.Splices.Select(splice => (splice.Index, splice.Removed, splice.Inserted)));
        Assert.Equal(await VersionOf(text.Object), changes.Current.Version);
        var next = changes.MoveNextAsync();
        await text.DeleteAsync(0, 4);
        Assert.True(await next);
        Assert.Equal(4, changes.Current.Splices.Single().Removed);

        Position unknown = [text.Id, Model.Json.CanonicalJson.Hash("nowhere")];
        await using var never = text.ChangesAsync(unknown, TestContext.Current.CancellationToken).GetAsyncEnumerator();
        Assert.Contains("no such version", (await Assert.ThrowsAsync<HhsException>(() => never.MoveNextAsync().AsTask())).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_change_carries_a_version_at_which_the_object_can_be_read_and_written()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        var set = await _node.Objects.CreateAsync<SetHandle>();
        await using var changes = text.ChangesAsync(TestContext.Current.CancellationToken).GetAsyncEnumerator();
        await using var elements = set.ChangesAsync(TestContext.Current.CancellationToken).GetAsyncEnumerator();
        var (changed, came) = (changes.MoveNextAsync(), elements.MoveNextAsync());
        while (!changed.IsCompleted || !came.IsCompleted)   // who subscribes hears of what comes later
        {
            await text.InsertAsync(0, "b");
            await set.AddAsync(Guid.NewGuid().ToString());
        }
        var (shown, held) = (changes.Current.Version!, elements.Current.Version!);
        string before = await text.TextAsync(shown);
        await text.InsertAsync(0, "later ");
        await text.At(shown).InsertAsync(before.Length, "a");   // where nobody else writes
        Assert.EndsWith(before + "a", await text.TextAsync(), StringComparison.Ordinal);
        Assert.NotEmpty((await set.At(held).ContentsAsync()).Elements);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Every_type_merges_what_is_written_at_an_earlier_version()
    {
        var list = await _node.Objects.CreateAsync<SequenceHandle>();
        await list.InsertAsync(0, "a", "b");
        var seenList = list.At(await VersionOf(list.Object));
        await list.DeleteAsync(0, 1);
        await seenList.MoveAsync(1, 0);
        await seenList.InsertAsync(2, "c");
        Assert.Equal(["b", "c"], await list.ItemsAsync());

        var set = await _node.Objects.CreateAsync<SetHandle>();
        await set.AddAsync("x");
        var seenSet = set.At(await VersionOf(set.Object));
        await set.AddAsync("x");
        await seenSet.RemoveAsync("x");
        Assert.True(await set.ContainsAsync("x"));   // added concurrently

        var register = await _node.Objects.CreateAsync<RegisterHandle>();
        await register.SetAsync("old");
        var seenRegister = register.At(await VersionOf(register.Object));
        await register.SetAsync("one");
        await seenRegister.SetAsync("other");
        Assert.Equal(2, Assert.Single(await register.Object.ConflictsAsync()).Candidates.Count);

        var record = await _node.Objects.CreateAsync<RecordHandle>();
        await record.SetAsync("name", "old");
        var seenRecord = record.At(await VersionOf(record.Object));
        await record.SetAsync("name", "new");
        var notes = new TextHandle(await seenRecord.AddNestedAsync("notes", TextPayloads.Create("notes")));
        await notes.InsertAsync(0, "b");
        var shown = notes.At(notes.Object.Version!);
        await notes.InsertAsync(0, "a");
        await shown.InsertAsync(1, "c");
        Assert.Equal("old", await seenRecord.ValueAsync("name"));
        Assert.Equal("new", await record.ValueAsync("name"));
        Assert.Equal("abc", await new TextHandle((await record.NestedAsync("notes"))!).TextAsync());

        var counter = await _node.Objects.CreateAsync<CounterHandle>();
        var seenCounter = counter.At(await VersionOf(counter.Object));
        await counter.IncrementAsync(2);
        await seenCounter.IncrementAsync();
        Assert.Equal(1, await seenCounter.ValueAsync());
        Assert.Equal(3, await counter.ValueAsync());

        var log = await _node.Objects.CreateAsync<LogHandle>();
        var seenLog = log.At(await VersionOf(log.Object));
        await log.AppendAsync("one");
        await seenLog.AppendAsync("other");
        Assert.Equal(1, await seenLog.CountAsync());
        Assert.Equal(2, await log.CountAsync());

        var tags = await _node.Objects.CreateAsync<GrowSetHandle>();
        var seenTags = tags.At(await VersionOf(tags.Object));
        await tags.AddAsync("one");
        await seenTags.AddAsync("other");
        Assert.Equal(2, (await tags.ElementsAsync()).Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_space_accepts_plain_writes_at_an_earlier_version_but_no_transactions_or_finalization()
    {
        var space = await _node.Objects.CreateAsync<SpaceHandle>("plan");
        var votes = await space.AddCounterAsync("votes");
        var seen = space.At((await space.ReadAsync()).Version);
        await space.TransactAsync(tx => tx.Increment(votes));
        await seen.ApplyAsync(votes, CounterPayloads.Add(2));
        Assert.Equal(3, (await space.ReadAsync(votes)).ValueOf(votes));
        var earlier = space.At(seen.Object.Version!);
        foreach (var write in new Func<Task>[] { () => earlier.TransactAsync(tx => tx.Increment(votes)), () => earlier.SealAsync() })
            Assert.Contains("all that is known", (await Assert.ThrowsAnyAsync<HhsException>(write)).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_peer_whose_permission_was_revoked_cannot_write_at_a_version_from_before_the_revocation()
    {
        await using var bob = await HhsNode.StartAsync(new HhsSettings { Peers = [_node.Address()] });
        var caps = await _node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        await caps.AddIdentityAsync(bob.PublicKey);
        await caps.GrantAsync(bob.KeyId, "write");
        var granted = await VersionOf(caps.Object);
        var text = await _node.Objects.CreateAsync<TextHandle>(authority: caps.Require(("insert", "write")));
        await text.Object.AdvanceReferenceAsync();
        var seen = await VersionOf(text.Object);
        var copy = await bob.FollowAsync<TextHandle>(text.Id);
        await copy.Object.WhenSyncedAsync(TestContext.Current.CancellationToken);
        await copy.At(seen).InsertAsync(0, "a");

        await caps.RevokeAsync(bob.KeyId, "write");
        await text.Object.AdvanceReferenceAsync();
        await copy.Object.WhenSyncedAsync(TestContext.Current.CancellationToken);
        Assert.Contains("does not have capability 'write'", (await Assert.ThrowsAsync<HhsException>(() => copy.At(seen).InsertAsync(0, "b"))).Message, StringComparison.Ordinal);
        var late = new CapabilitiesHandle(caps.Object.At(granted));
        Assert.Contains("all that is known", (await Assert.ThrowsAsync<HhsException>(() => late.RevokeAsync(bob.KeyId, "write"))).Message, StringComparison.Ordinal);
        await late.GrantAsync(_node.KeyId, "write");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_unknown_version_is_refused_with_its_hash()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        var unknown = ContentHash.Of("unknown"u8);
        foreach (var write in new Func<Task>[] { () => text.At([unknown]).InsertAsync(0, "a"), () => text.At([text.Id, unknown]).TextAsync() })
            Assert.Contains(unknown.ToString(), (await Assert.ThrowsAsync<HhsException>(write)).Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<HhsException>(() => text.At([]).InsertAsync(0, "a"));
        Assert.Equal("", await text.TextAsync());
    }
}
