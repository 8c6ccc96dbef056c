using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Hosting.Tests.Login.Previews;
using Hhs.Hosting.Tests.Login.Replay;
using Hhs.Login;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;
using static Hhs.Hosting.Tests.Login.Replay.PartsTable;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A check that takes whole entries gets all rows of a transaction in one call, with its steps.</summary>
public sealed class CheckedTransactionTests
{
    private readonly ConcurrentQueue<CheckedEntry> _calls = [];

    [Theory(Timeout = Hang.Test)]
    [InlineData("none"), InlineData("refusal"), InlineData("forgotten")]
    public async Task The_check_gets_the_steps_in_the_order_of_the_device_also_after_a_replay(string cause)
    {
        await using var server = await StartAsync();
        await using var ann = await LeaveAsync(server);
        var parts = TableOf(ann);
        if (cause == "refusal") await parts.PutAsync("Part:bad", new("bad"));
        await ann.TransactAsync(tx =>
        {
            tx.Put(parts, "Part:new", new("draft"));
            tx.Update(parts, "Part:b", part => part with { Name = "spare", Stock = 2 });
            tx.Update(parts, "Part:c", part => part with { Name = "for a moment" });
            tx.Update(parts, "Part:a", part => part with { Name = "b" });
            tx.Remove(parts, "Part:d");
            tx.Update(parts, "Part:c", part => part with { Name = "c" });
            tx.Update(parts, "Part:b", part => part with { Name = "a" });
            tx.Update(parts, "Part:new", part => part with { Name = "final" });
            tx.Update(parts, "Part:a", part => part);
        });
        await server.AllGoneAsync("ann");
        if (cause == "forgotten") await server.PartMaps().ForgetHistoryAsync("a");
        await ann.ComeBackAsync(server);
        await Eventually.Holds(async () => await server.Parts().GetAsync("Part:new") is not null, "the transaction is saved");

        string[] expected = ["new {name:draft,note:,photo:null,stock:0}", "b {name:spare,stock:2}", "a", "d", "b", "new"];
        Assert.Equal(expected, StepsOf(_calls.Single(call => call.Changes.Count > 1)));
        Assert.Equal(["a", "b", "c", "final"], (await server.Parts().ToDictionaryAsync()).Values.Select(part => part.Name).Order());
        await ann.SavedAsync(Map);
        await server.PartMaps().ForgetHistoryAsync("a");
        var log = await (await server.Parts().RecordAsync()).Object.LogAsync().ToListAsync();
        Assert.DoesNotContain(log, entry => $"{entry.Payload}".Contains("spare", StringComparison.Ordinal));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_undo_passes_through_the_same_states_in_the_reverse_order()
    {
        await using var server = await StartAsync();
        await using var ann = await LeaveAsync(server);
        var (parts, writer) = (TableOf(ann), new Writer());
        await writer.DoAsync(async () =>
        {
            await ann.TransactAsync(tx =>
            {
                tx.Put(parts, "Part:new", new("draft"));
                tx.Update(parts, "Part:b", part => part with { Name = "spare" });
                tx.Update(parts, "Part:d", part => part with { Note = "free" });
                tx.Update(parts, "Part:a", part => part with { Name = "b" });
                tx.Remove(parts, "Part:d");
                tx.Update(parts, "Part:b", part => part with { Name = "a" });
                tx.Update(parts, "Part:new", part => part with { Name = "final" });
            });
            await parts.RemoveAsync("Part:c");
        });
        await writer.UndoAsync();
        await ann.ReturnAsync(server);

        Assert.Equal(["c", "new {name:draft}", "b {name:spare}", "d {name:d,note:free,photo:null,stock:0}", "a", "d", "b", "new"], StepsOf(_calls.Last()));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_thousand_rows_are_added_edited_and_removed_whole_and_the_feed_gives_them_one_id()
    {
        await using var server = await StartAsync();
        await using UserDevice ann = await LeaveAsync(server), eve = await LeaveAsync(server, "eve");
        await eve.ReturnAsync(server);
        var (parts, writer) = (TableOf(ann), new Writer());
        string[] keys = [.. Enumerable.Range(0, 1_000).Select(number => $"Part:{9_999 - number}")];

        await SaveAsync(() => TransactAsync((tx, key) => tx.Put(parts, key, new("new", new('x', 200)))), "new", 1_000);
        await SaveAsync(() => TransactAsync((tx, key) => tx.Update(parts, key, _ => new("edited", "a note", Stock: 3))), "edited", 1_000);
        await SaveAsync(() => writer.DoAsync(() => TransactAsync((tx, key) => tx.Remove(parts, key))), "edited", 0);
        await SaveAsync(() => writer.UndoAsync(), "edited", 1_000);

        Assert.Equal([1_000, 1_000, 1_000, 1_000], _calls.Select(call => call.Changes.Count));
        Assert.All(_calls.Take(3), call => Assert.Equal(keys, call.Steps.Select(step => step.Key)));
        Assert.Equal(keys.Reverse(), _calls.Last().Steps.Select(step => step.Key));
        var checkedIds = _calls.SelectMany(call => call.Changes.Cast<Change<Part>>()).Select(change => change.WriteId).ToList();
        Assert.Equal(4, checkedIds.Distinct().Count());
        Assert.Equal(checkedIds, await WriteIdsInFeedAsync(server));

        Task TransactAsync(Action<Peer.RowTransaction, string> change) => ann.TransactAsync(tx => Array.ForEach(keys, key => change(tx, key)));

        async Task SaveAsync(Func<Task> write, string name, int count)
        {
            await write();
            await ann.ComeBackAsync(server);
            await Eventually.Holds(async () =>
            {
                int shown = (await TableOf(eve).ToDictionaryAsync()).Values.Count(part => part.Name == name);
                Assert.Contains(shown, (int[])[0, 1_000]);
                return shown == count;
            }, "Eve has the transaction");
            await ann.SavedAsync(Map);
            await ann.LeaveAsync();
        }
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task An_upload_that_breaks_off_saves_no_row_until_the_rest_has_arrived()
    {
        await using var server = await StartAsync();
        await using var ann = await LeaveAsync(server);
        var parts = TableOf(ann);
        // A device's first write waits for its grant, and its successors are then uploaded twice.
        await parts.RemoveAsync("Part:a");
        await ann.ReturnAsync(server);
        await ann.LeaveAsync();
        await parts.PutAsync("Part:first", new("first"));
        await ann.TransactAsync(tx => Enumerable.Range(0, 1_000).Select(_ => tx.Add(parts, new("new", RandomText()))).ToList());

        ann.FrameBytesLeft = 400_000;
        await ann.ComeBackAsync(server);
        await Eventually.Holds(async () => ann.FrameBytesLeft < 0 && await server.Parts().GetAsync("Part:first") is not null, "the line is silent");
        await ann.LeaveAsync();
        await server.AllGoneAsync("ann");
        Assert.Equal(4, await server.Parts().CountAsync());

        ann.FrameBytesLeft = long.MaxValue;
        await ann.ReturnAsync(server);
        Assert.Equal([1, 1, 1_000], _calls.Select(call => call.Changes.Count));
        Assert.Equal(1_004, await server.Parts().CountAsync());

        static string RandomText() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(750));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_daily_quota_does_not_split_a_transaction_in_a_map_without_a_check()
    {
        var server = new TeamServer { Collections = hhs => hhs.AddMaps<Part>("parts"), Rights = { [("ann", Map)] = Access.Write } };
        await using var running = await server.StartAsync(options => options.DailyBytesMax = 20_000);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.MapAsync<Part>(Map);
        await ann.TransactAsync(tx => Enumerable.Range(0, 200).Select(_ => tx.Add(TableOf(ann), new("new", new('x', 500)))).ToList());
        await Eventually.Holds(async () => await server.Parts().CountAsync() == 200, "all rows are saved");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("incomplete", "'Part:x/':{'name':'x'},'~hhs-part':[1,2]", "'Part:y/':{'name':'y'},'~hhs-part':[2,3]")]
    [InlineData("incomplete", "'Part:x/':{'name':'x'},'~hhs-part':[2,3]", "'Part:y/':{'name':'y'},'~hhs-part':[3,3]")]
    [InlineData("several parts", "'Part:x/':{'name':'bad'},'~hhs-part':[1,2]", "'Part:x/name':'x','~hhs-part':[2,2]")]
    public async Task Parts_that_form_no_transaction_are_refused(string reason, string first, string second)
    {
        await using var server = await StartAsync();
        await using var ann = await LeaveAsync(server);
        var map = await TableOf(ann).Stored.OpenAsync(default);
        foreach (string fields in (string[])[first, second])
            await map.ApplyAsync(new ObjectMessages.Operation(PreviewedRecord.Set($"{{{fields},'~hhs-transaction':true}}")));
        await TableOf(ann).PutAsync("Part:last", new("last"));

        Assert.Contains(reason, (await ann.ReturnAsync(server)).Refused[0].Reason);
        Assert.Null(await server.Parts().GetAsync("Part:x"));
        Assert.NotNull(await server.Parts().GetAsync("Part:last"));
    }

    private async Task<TeamServer> StartAsync()
    {
        var server = new TeamServer { Collections = hhs => hhs.AddMaps<Part>("parts").CheckEntries(CheckAsync) };
        server.Rights[("ann", Map)] = server.Rights[("eve", Map)] = Access.Write;
        await server.StartAsync();
        await server.Parts().PutAsync("abcd".ToDictionary(name => $"Part:{name}", name => new Part($"{name}")));
        return server;
    }

    private Task<IReadOnlyList<ItemRefusal>> CheckAsync(CheckedEntry entry)
    {
        _calls.Enqueue(entry);
        var bad = entry.Changes.Cast<Change<Part>>().Where(change => change.After?.Name == "bad");
        return Task.FromResult<IReadOnlyList<ItemRefusal>>([.. bad.Select(change => new ItemRefusal(change.Key, "Bad word."))]);
    }

    private static async Task<UserDevice> LeaveAsync(TeamServer server, string user = "ann")
    {
        var device = await UserDevice.LogInAsync(server, user);
        var parts = await device.MapAsync<Part>(Map);
        await Eventually.Holds(async () => await parts.CountAsync() == 4, "the rows have arrived");
        await device.LeaveAsync();
        return device;
    }

    private static async Task<List<string?>> WriteIdsInFeedAsync(TeamServer server)
    {
        var map = (await server.Parts().RecordAsync()).Object;
        var (ids, page) = (new List<string?>(), (FeedMessages.Page?)null);
        while (page?.HasMore != false)
        {
            page = await map.AskAsync<FeedMessages.Page>(new FeedMessages.ReadWrites($"{page?.To}"), null, default);
            ids.AddRange(page.Changes.OfType<FeedMessages.TransactionItem>().Select(item => item.Write.Id));
        }
        return ids;
    }

    private static IEnumerable<string> StepsOf(CheckedEntry entry) => entry.Steps.Select(step =>
        step.Key["Part:".Length..] + (step.Values.ValueKind == JsonValueKind.Undefined ? "" : $" {step.Values}".Replace("\"", "")));
}
