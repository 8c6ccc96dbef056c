using System.Collections.Concurrent;
using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using static Hhs.Hosting.Tests.Login.Previews.PreviewedRecord;

namespace Hhs.Hosting.Tests.Login.Previews;

/// <summary>Honest and forged writes against a real server. The forger signs raw record operations, which skip the checks of maps and lists.</summary>
public sealed class CheckedItemTests
{
    private const string Name = "boards/a";
    private readonly ConcurrentQueue<Change<Part>> _changes = [];

    [Fact(Timeout = Hang.Test)]
    public async Task Forged_operations_are_refused_with_a_reason_and_never_stored()
    {
        (Literal.Map Operation, string Reason)[] forgeries =
        [
            (Set("{'banner':'x'}"), "belongs to no item"),
            (RecordPayloads.Add("pen/title", RecordPayloads.Create("nested")), "Only the items"),
            (RecordPayloads.Add("order", SequencePayloads.Create("order")), "Only the items"),
            (RecordPayloads.Remove("pen/title"), "'title' is missing"),
            (Set("{'pen/Title':'x'}"), "must be spelled"),
            (Set("{'pen/admin':true}"), "not a known property"),
            (Set("{'pen/stock':'many'}"), "not a valid Int32"),
            (Set("{'pen/':{'title':'pen'},'pen/stock':99,'pen/stock/+':'-1'}"), "false sum"),
            (Set("{'pen/stock/+':'-1'}"), "without an item"),
            (Set("{'future/title':'x'}"), "without an item"),
            (Set("{'new/':{'title':'hidden'},'new/title':'shown'}"), "two values"),
            (Set("{'new/':{'title':'x','a/b':1}}"), "cannot be the name"),
            (Set("{'locked/':{'title':'mine'}}"), "Locked."),
        ];
        await using var server = await StartAsync(hhs => hhs.AddMaps<Part>("boards"));
        var stored = server.Services.GetRequiredService<IReplicatedMaps<Part>>()["a"];
        await stored.PutAsync("pen", new("pen", 5));
        await stored.PutAsync("locked", new("locked"));
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        var parts = await eve.MapAsync<Part>(Name);
        await Eventually.Holds(async () => await parts.CountAsync() == 2, "the parts have arrived");

        foreach (var (operation, reason) in forgeries)
        {
            var record = await ((ReplicatedMap<Part>)parts).Stored.OpenAsync(default);
            var entry = await record.ApplyAsync(new ObjectMessages.Operation(operation));
            await Eventually.Holds(() => RefusalsOf(eve).Any(refusal => refusal.Entry == entry), $"{operation} is refused");
            Assert.Contains(reason, RefusalsOf(eve).First(refusal => refusal.Entry == entry).Reason);
            await Eventually.Holds(() => !eve.Peer.Journal.Contains(eve.IdOf(Name), entry), "the device has removed the entry");
            await eve.SavedAsync();
            Assert.False(server.Node.Journal.Contains(record.Id, entry));
        }
        Assert.Equal([("locked", 0), ("pen", 5)], (await stored.ToDictionaryAsync()).Values.Select(part => (part.Title, part.Stock)).Order());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Offline_batches_increments_edits_of_outdated_items_resolved_conflicts_and_undo_all_pass_the_server_check()
    {
        await using var server = await StartAsync(hhs => hhs.AddMaps<Part>("boards"));
        var stored = server.Services.GetRequiredService<IReplicatedMaps<Part>>()["a"];
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Name);
        await parts.PutAsync("pen", new("pen", 5));
        await ann.SavedAsync();
        await ann.LeaveAsync();
        await stored.UpdateAsync("pen", part => part with { Stock = part.Stock + 100 });

        await parts.PutAsync(Enumerable.Range(0, 70).Select(i => KeyValuePair.Create($"{i}", new Part(new('x', i * 30)))));
        var form = (await parts.GetAsync("pen"))!;
        await parts.UpdateAsync("pen", part => part with { Title = "blue pen", Stock = part.Stock - 1 });
        await parts.SaveAsync("pen", form with { Title = "red pen" });
        await parts.ResolveAsync(Assert.Single(await parts.ConflictsAsync()), 0);
        var record = await ((ReplicatedMap<Part>)parts).Stored.OpenAsync(default);
        await record.ApplyAsync(new PatchMessages.Undo([await record.ApplyAsync(new MapMessages.Remove("69"))]));
        string title = (await parts.GetAsync("pen"))!.Title;
        await ann.ComeBackAsync(server);
        await ann.SavedAsync();

        Assert.Empty(RefusalsOf(ann));
        var items = await stored.ToDictionaryAsync();
        Assert.Equal((71, title, 104), (items.Count, items["pen"].Title, items["pen"].Stock));
        Assert.All(items, item => Assert.Equal(item.Value with { Version = null }, _changes.Last(change => change.Key == item.Key).After));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_server_check_sees_IsMerged_on_a_change_that_includes_a_concurrent_value_of_the_server()
    {
        await using var server = await StartAsync(hhs => hhs.AddMaps<Part>("boards"));
        var stored = server.Services.GetRequiredService<IReplicatedMaps<Part>>()["a"];
        await stored.PutAsync("pen", new("pen"));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Name);
        await Eventually.Holds(async () => await parts.CountAsync() == 1, "the pen has arrived");
        await ann.LeaveAsync();
        await parts.RemoveAsync("pen");
        await stored.PutAsync("pen", new("blue pen"));
        await ann.ComeBackAsync(server);
        await ann.SavedAsync();

        (string?, string?, bool)[] expected = [("ann", null, false), ("ann", "blue pen", true)];
        Assert.Equal(expected, _changes.Select(change => (change.UserId, change.After?.Title, change.IsMerged)));
    }

    // The winner of a conflict depends on hashes, so the test has many items, each with an entry of its own.
    [Fact(Timeout = Hang.Test)]
    public async Task An_offline_edit_is_saved_although_the_merged_item_has_an_outdated_computed_collection()
    {
        await using var server = await new TeamServer { Collections = hhs => hhs.AddMaps<Kit>("boards").Check(string? (Change<Kit> _) => null) }.StartAsync();
        var stored = server.Services.GetRequiredService<IReplicatedMaps<Kit>>()["a"];
        string[] keys = [.. Enumerable.Range(0, 30).Select(i => $"{i}")];
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var kits = await ann.MapAsync<Kit>(Name);
        await kits.PutAsync(keys.ToDictionary(key => key, _ => new Kit(["pen"])));
        await ann.SavedAsync();
        await ann.LeaveAsync();
        foreach (string key in keys) await kits.PutAsync(key, new(["book"]));
        foreach (string key in keys) await stored.PutAsync(key, new(["ink"]));
        await ann.ComeBackAsync(server);
        await ann.SavedAsync();

        Assert.Empty(RefusalsOf(ann));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task No_list_operation_can_move_an_item_that_the_server_check_has_locked()
    {
        await using var server = await StartAsync(hhs => hhs.AddLists<Part>("boards"));
        var stored = server.Services.GetRequiredService<IReplicatedLists<Part>>()["a"];
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        var parts = await eve.ListAsync<Part>(Name);
        var keys = await parts.AddRangeAsync([new("first"), new("locked"), new("last")]);
        await eve.SavedAsync();
        IObjectCommand[] moves =
        [
            new ListMessages.Move(keys[1], 0),
            new ListMessages.Insert(0, [keys[1]]),
            new ListMessages.Forget(keys[1]),
            new ObjectMessages.Operation(RecordPayloads.Add("order", SequencePayloads.Create("order"))),
        ];

        foreach (var move in moves)
        {
            var entry = await (await ((ReplicatedMap<Part>)parts.Items).Stored.OpenAsync(default)).ApplyAsync(move);
            await Eventually.Holds(() => RefusalsOf(eve).Any(refusal => refusal.Entry == entry && refusal.Reason == "Locked."), $"{move} is refused");
            await Eventually.Holds(() => !eve.Peer.Journal.Contains(eve.IdOf(Name), entry), "the device has removed the entry");
            await eve.SavedAsync();
        }
        await parts.MoveAsync(keys[2], 0);
        await eve.SavedAsync();

        Assert.Equal(["last", "first", "locked"], (await stored.ToListAsync()).Select(each => each.Item.Title));
        Assert.Equal((new Part("last"), new Part("last")), (_changes.Last().Before, _changes.Last().After));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_uniqueness_check_refuses_duplicates_within_one_batch_and_across_offline_writes()
    {
        await using var server = await new TeamServer { Collections = AddUniqueParts }.StartAsync();
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        var parts = await eve.MapAsync<Part>(Name);
        await eve.SavedAsync();
        await eve.LeaveAsync();
        await parts.PutAsync(new Dictionary<string, Part> { ["a"] = new("pen"), ["b"] = new("pen"), ["c"] = new("ink") });
        await parts.PutAsync("d", new("ink"));
        await eve.ComeBackAsync(server);

        Assert.Equal(["b", "d"], (await eve.WhenAsync(state => state is { Unsaved: 0, Refused.Count: > 0 })).Refused.Select(write => write.Key));
        Assert.Equal(["a", "c"], (await server.Services.GetRequiredService<IReplicatedMaps<Part>>()["a"].ToDictionaryAsync()).Keys.Order());
    }

    private static void AddUniqueParts(HhsBuilder hhs) =>
        hhs.AddMaps<Part>("boards").Check(async (Change<Part> change, IReplicatedMaps<Part> boards) =>
        {
            if (change.After is not { Title: var title } || title == change.Before?.Title) return null;
            var saved = await boards[change.Name["boards/".Length..]].WhereAsync(part => part.Title, title);
            bool isTaken = saved.Count > 0 || change.Pending.Any(other => other.After?.Title == title);
            return isTaken ? "This title is taken." : null;
        });

    private static IEnumerable<LoginMessage.Refused> RefusalsOf(UserDevice device) => device.Heard.OfType<LoginMessage.Refused>();

    private Task<TeamServer> StartAsync(Func<HhsBuilder, HhsBuilder> add) => new TeamServer { Collections = hhs => add(hhs).Check(Check) }.StartAsync();

    private string? Check(Change<Part> change)
    {
        _changes.Enqueue(change);
        return change.Before?.Title == "locked" ? "Locked." : null;
    }

    internal sealed record Part(string Title, [Counter] int Stock = 0, [Version] string? Version = null);

    internal sealed record Kit(string[] Titles)
    {
        public IEnumerable<int> Lengths => Titles.Select(title => title.Length);
    }
}
