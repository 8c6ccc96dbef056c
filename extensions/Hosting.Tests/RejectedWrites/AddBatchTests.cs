using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Model.Json;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>A page's consecutive adds share signed entries, but the user sees each as a write of its own.</summary>
public sealed class AddBatchTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Adds_share_entries_and_count_singly_and_a_check_rejects_only_the_bad_ones()
    {
        await using var server = await PartsServer.StartAsync();
        await using var ann = await LogInAsync(server);
        var parts = await ann.MapAsync<Part>(PartsServer.Map);
        await ann.LeaveAsync();
        // The bad items are the first and the last of an entry, all of another entry, and one that does not fit the class.
        string[] names = [.. Enumerable.Range(0, 200).Select(i => i is 0 or 63 or (>= 128 and < 192) ? "bad" : $"part {i}")];
        string[] items = [.. names.Select(name => $$"""{"name":"{{name}}"}"""), """{"name":"odd","stock":"many"}"""];

        string[] keys = await AddAsync(ann, items);

        Assert.InRange(ann.Peer.Journal.ReadIndex(ann.IdOf(PartsServer.Map)).Count(), 4, 8);
        Assert.Equal(items.Length, (await ann.WhenAsync(state => state.Unsaved > 0, PartsServer.Map)).Unsaved);
        var rejected = (await ann.ReturnAsync(server)).RejectedWrites;
        Assert.Equal(keys.Where((_, i) => i == names.Length || names[i] == "bad"), rejected.Select(write => write.Key));
        Assert.All(rejected.SkipLast(1), write => Assert.Equal("Bad word.", write.Reason));
        foreach (var copy in new[] { parts, server.Parts() })
            Assert.Equal(names.Where(name => name != "bad"), (await copy.ToDictionaryAsync()).Values.Select(part => part.Name));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Each_add_of_a_shared_entry_is_rejected_singly_after_its_user_has_lost_the_right_to_write()
    {
        await using var server = await PartsServer.StartAsync();
        await using var ann = await LogInAsync(server);
        await ann.MapAsync<Part>(PartsServer.Map);
        await ann.LeaveAsync();
        string[] keys = await AddAsync(ann, ["""{"name":"pump"}""", """{"name":"valve"}"""]);
        await server.GiveAsync("ann", Access.Read, PartsServer.Map);

        await ann.ComeBackAsync(server);

        var state = await ann.WhenAsync(state => state is { Access: Access.Read, Unsaved: 0, RejectedWrites.Count: > 0 }, PartsServer.Map);
        Assert.Equal(keys, state.RejectedWrites.Select(write => write.Key));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_check_that_reads_its_own_map_sees_each_earlier_add_of_a_batch()
    {
        await using var server = new TeamServer { Collections = hhs => hhs.AddMaps<Part>("parts").Check(AtMostTwoAsync) };
        server.Rights[("ann", PartsServer.Map)] = Access.Write;
        await using var ann = await LogInAsync(await server.StartAsync());
        await ann.MapAsync<Part>(PartsServer.Map);
        await ann.LeaveAsync();

        string[] keys = await AddAsync(ann, [.. Enumerable.Repeat("""{"name":"pump"}""", 4)]);

        await ann.WhenAsync(state => state.Unsaved > 0, PartsServer.Map);
        Assert.Equal(keys[2..], (await ann.ReturnAsync(server)).RejectedWrites.Select(write => write.Key));
        Assert.Equal(keys[..2], (await server.Parts().ToDictionaryAsync()).Keys);

        static async Task<string?> AtMostTwoAsync(Change<Part> change, IReplicatedMaps<Part> parts) =>
            change.IsAdded && (await parts["a"].ToDictionaryAsync()).Count >= 2 ? "It is full." : null;
    }

    [Fact]
    public void The_permission_to_share_entries_is_stored_until_the_server_leaves_it_out()
    {
        var journal = new MemoryJournal();
        var schema = new LoginMessage.Schema("parts/", "[{}]");
        new StoredSchemas(journal).Add(schema with { AllowsSharedEntries = true });
        var restarted = new StoredSchemas(journal);
        Assert.True(restarted.AllowsSharedEntries(PartsServer.Map));
        Assert.False(restarted.AllowsSharedEntries("boards/a"));

        restarted.Add(schema);

        Assert.False(restarted.AllowsSharedEntries(PartsServer.Map));
    }

    private static Task<UserDevice> LogInAsync(TeamServer server) =>
        UserDevice.LogInAsync(server, "ann", configure: page => page.Peer.Login.Schemas.AreWanted = true);

    private static async Task<string[]> AddAsync(UserDevice page, string[] items)
    {
        string[] lines = [$$"""{"id":"{{page.IdOf(PartsServer.Map)}}"}""", .. items.Select(item => $$"""{"item":{{item}} }""")];
        var results = (Literal.Array)await AddBatch.InvokeAsync(page.Peer, string.Join('\n', lines));
        return [.. results.Items.ToArray().Select(key => ((Literal.String)key).Value)];
    }
}
