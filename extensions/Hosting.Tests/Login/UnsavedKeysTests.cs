using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login.Replay;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Model.Json;
using Hhs.Peer;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The listener through which a page learns which items of a map are unsaved.</summary>
public sealed class UnsavedKeysTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Added_edited_and_removed_items_are_unsaved_through_a_restart_until_they_are_saved_or_rejected()
    {
        await using var server = await StartAsync();
        foreach (string key in (string[])["Part:1", "Part:2", "Part:3", "Part:4"]) await server.Parts().PutAsync(key, new("pen", Stock: 5));
        var store = new MemoryJournal();
        await using (var before = await UserDevice.LogInAsync(server, "ann", store))
        {
            var parts = await before.MapAsync<Part>(Map);
            await using var keys = await Listener.StartAsync(before.Peer);
            Assert.Equal("", keys.Shown);
            await before.LeaveAsync();
            await parts.AddStockAsync("Part:1", 2);
            await keys.ShowsAsync("Part:1");
            await parts.RemoveAsync("Part:2");
            await parts.PutAsync(new Dictionary<string, Part> { ["Tool:a/b"] = new("bad"), ["Tool:c"] = new("saw") });
            await parts.UpdateAsync("Part:3", part => part with { Note = "worn" });
            await keys.ShowsAsync("Part:1 Part:2 Part:3 Tool:a/b Tool:c");
        }

        await using (var offline = new LoopPeer(store, _ => throw new IOException("no network"), createLogin: PeerLogin.Create))
        {
            await using Listener all = await Listener.StartAsync(offline), tools = await Listener.StartAsync(offline, "Tool");
            Assert.Equal(("Part:1 Part:2 Part:3 Tool:a/b Tool:c", "Tool:a/b Tool:c"), (all.Shown, tools.Shown));
        }

        await using var ann = await UserDevice.LogInAsync(server, "ann", store);
        await using var later = await Listener.StartAsync(ann.Peer);
        await later.ShowsAsync("");
        Assert.Equal("Tool:a/b", Assert.Single((await ann.SavedAsync(Map)).Refused).Key);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_replayed_write_stays_unsaved_and_a_rejected_one_does_not(bool forgetsHistory)
    {
        var repaired = new TaskCompletionSource();
        await using var server = new TeamServer { Collections = hhs => hhs.AddMaps<Part>("parts").Check(Check) };
        server.Rights[("ann", Map)] = Access.Write;
        await server.StartAsync();
        await server.Parts().PutAsync("first", new("pen"));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await using var keys = await Listener.StartAsync(ann.Peer);
        await ann.LeaveAsync();
        await parts.UpdateAsync("first", part => part with { Note = "bad" });
        await parts.PutAsync("second", new("ink"));
        await keys.ShowsAsync("first second");
        if (forgetsHistory)
        {
            await server.Parts().RemoveAsync("first");
            await server.PartMaps().ForgetHistoryAsync("a");
        }

        await ann.ComeBackAsync(server);
        await keys.ShowsAsync("second");
        Assert.Equal("first", Assert.Single((await ann.WhenAsync(state => state.Refused.Count > 0, Map)).Refused).Key);
        Assert.Equal(2, keys.AddedCount);
        repaired.SetResult();
        await keys.ShowsAsync("");
        Assert.NotNull(await server.Parts().GetAsync("second"));

        string? Check(Change<Part> change) => change.Key == "first" ? "No." : repaired.Task.IsCompleted ? null : throw new IOException("not now");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_is_told_each_key_of_a_backlog_once()
    {
        await using var server = await StartAsync(isChecked: false);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        await parts.PutAsync(Enumerable.Range(0, 500).Select(n => KeyValuePair.Create($"{n}", new Part("pen"))));
        await using var keys = await Listener.StartAsync(ann.Peer);
        for (int n = 500; n < 505; n++)
        {
            await parts.AddStockAsync("0", 1);
            await parts.PutAsync($"{n}", new("pen"));
            await keys.ShowsAsync(string.Join(' ', Enumerable.Range(0, n + 1).Select(key => $"{key}").Order(StringComparer.Ordinal)));
        }
        Assert.Equal(505, keys.AddedCount);
    }

    /// <summary>Keeps the set of keys as a page does.</summary>
    private sealed class Listener(IAsyncEnumerator<Literal> messages) : IAsyncDisposable
    {
        private readonly SortedSet<string> _keys = new(StringComparer.Ordinal);

        public string Shown => string.Join(' ', _keys);

        public int AddedCount { get; private set; }

        public static async Task<Listener> StartAsync(LoopPeer peer, string? table = null)
        {
            var cancel = TestContext.Current.CancellationToken;
            var arguments = Literal.Map.Of(("id", $"{(await peer.Login.OpenAsync(Map, cancel)).Id}"), ("isOfServer", true), ("as", "unsaved"));
            if (table is not null) arguments = arguments.With("table", table);
            var listener = new Listener(PageChanges.WatchAsync(peer, arguments, cancel).GetAsyncEnumerator(cancel));
            await listener.ReadAsync();
            return listener;
        }

        public async Task ShowsAsync(string keys)
        {
            while (Shown != keys) await ReadAsync();
        }

        public ValueTask DisposeAsync() => messages.DisposeAsync();

        private async Task ReadAsync()
        {
            Assert.True(await messages.MoveNextAsync());
            Assert.All(KeysIn("removed"), key => Assert.True(_keys.Remove(key)));
            Assert.All(KeysIn("added"), key => Assert.True(_keys.Add(key)));
            AddedCount += KeysIn("added").Length;
        }

        private string[] KeysIn(string name) =>
            [.. ((Literal.Array)((Literal.Map)messages.Current)[name]!).Items.ToArray().Select(key => ((Literal.String)key).Value)];
    }
}
