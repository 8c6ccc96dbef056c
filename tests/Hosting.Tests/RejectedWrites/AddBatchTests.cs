using Hhs.Actors.Collections;
using Hhs.Model.Json;
using Hhs.Peer.Calls;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>A page's consecutive adds share signed entries, but the user sees each as a write of its own.</summary>
public sealed class AddBatchTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Adds_share_entries_and_count_singly_and_a_check_rejects_only_the_bad_ones()
    {
        await using var server = await PartsServer.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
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
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.MapAsync<Part>(PartsServer.Map);
        await ann.LeaveAsync();
        string[] keys = await AddAsync(ann, ["""{"name":"pump"}""", """{"name":"valve"}"""]);
        await server.GiveAsync("ann", Access.Read, PartsServer.Map);

        await ann.ComeBackAsync(server);

        var state = await ann.WhenAsync(state => state is { Access: Access.Read, Unsaved: 0, RejectedWrites.Count: > 0 }, PartsServer.Map);
        Assert.Equal(keys, state.RejectedWrites.Select(write => write.Key));
    }

    private static async Task<string[]> AddAsync(UserDevice page, string[] items)
    {
        string[] lines = [$$"""{"id":"{{page.IdOf(PartsServer.Map)}}"}""", .. items.Select(item => $$"""{"item":{{item}} }""")];
        var results = (Literal.Array)await AddBatch.InvokeAsync(page.Peer, string.Join('\n', lines));
        return [.. results.Items.ToArray().Select(key => ((Literal.String)key).Value)];
    }
}
