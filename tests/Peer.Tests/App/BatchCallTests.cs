using System.Security.Cryptography;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Identity;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Peer.Tests.App;

/// <summary>The calls that write many items to a map, a list or a log.</summary>
public sealed class BatchCallTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_item_that_cannot_be_stored_stops_the_call_before_its_first_write()
    {
        var ann = Start("ann");
        var (map, list, log) = (ann.Map("map", TodoJson.Default.Todo), ann.List("list", TodoJson.Default.Todo), ann.Log("log", TodoJson.Default.Todo));
        Todo[] todos = [.. Enumerable.Range(0, 1500).Select(n => new Todo(n == 1400 ? new('x', 70_000) : $"{n}"))];

        var refusal = await Assert.ThrowsAsync<HhsException>(() => map.PutAsync(todos.Select((todo, n) => KeyValuePair.Create($"t{n}", todo)), Cancel));
        await Assert.ThrowsAsync<HhsException>(() => list.AddRangeAsync(todos, Cancel));
        await Assert.ThrowsAsync<HhsException>(() => log.AppendRangeAsync(todos, Cancel));

        Assert.Equal((0, 0, 0), (await map.CountAsync(Cancel), await list.Items.CountAsync(Cancel), await log.CountAsync(Cancel)));
        Assert.Contains("'t1400'", refusal.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_private_map_takes_items_that_together_exceed_one_encrypted_entry()
    {
        var map = Start("ann").Map("map", TodoJson.Default.Todo, isPrivate: true);
        var todos = Enumerable.Range(0, 40).ToDictionary(n => $"t{n}", n => new Todo(new('x', 50_000)));

        Assert.Equal(40, await map.PutAsync(todos, Cancel));

        Assert.Equal(40, await map.CountAsync(Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_call_that_fills_the_store_halfway_lists_exactly_the_written_items_and_names_a_refused_one()
    {
        using var store = SqliteJournal.Open(FolderOf("store.db"), bytesMax: 8 << 20);
        await using var node = await HhsNode.StartAsync(new() { Store = store, Identity = SecretKey.Generate(SystemRandom.Instance), IsOffline = true });
        var map = node.Map<string>("map");
        var items = Enumerable.Range(0, 600).Select(n => KeyValuePair.Create($"{n}", RandomNumberGenerator.GetHexString(50_000)));

        var failure = await Assert.ThrowsAsync<PartlyWrittenException>(() => map.PutAsync(items, Cancel));

        Assert.Equal((await map.ToDictionaryAsync(Cancel)).Keys.Select(int.Parse).Order(), failure.WrittenIndexes);
        Assert.Contains($"The call stopped at the item '{Enumerable.Range(0, 600).Except(failure.WrittenIndexes).First()}'", failure.Message);
    }
}
