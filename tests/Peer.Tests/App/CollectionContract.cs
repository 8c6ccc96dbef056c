using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;

namespace Hhs.Peer.Tests.App;

public enum Shelf { Front, Back }

public sealed record Product(string Name, Shelf Shelf = Shelf.Front, [property: Counter] int Stock = 0, [property: Version] string? Version = null);

[JsonSerializable(typeof(Product))]
public sealed partial class ProductJson : JsonSerializerContext;

/// <summary>Maps, lists and logs, open and private. They behave alike on a node and in an app.</summary>
public abstract class CollectionContract : Apps
{
    protected sealed record Shop(IReplicatedMap<Product> Map, IReplicatedList<Product> List, IReplicatedLog<Product> Log, IAsyncDisposable Device);

    /// <summary>Starts a device. The same name has the same store.</summary>
    protected abstract Task<Shop> OpenAsync(string name, bool isPrivate, HhsNode? relay = null);

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Maps_lists_and_logs_keep_their_writes_after_a_restart_and_ChangesSinceAsync_resumes_from_a_saved_version(bool isPrivate)
    {
        var (map, list, log, device) = await OpenAsync("ann", isPrivate);
        await map.PutAsync([new("pen", new("Pen")), new("ink", new("Ink")), new("cap", new("Cap")), new("pad", new("Pad", Shelf.Back))]);
        await map.UpdateAsync("ink", ink => ink with { Shelf = Shelf.Back });
        Assert.True(await map.RemoveAsync("cap"));
        var keys = await list.AddRangeAsync([new("a"), new("b"), new("c")]);
        await list.MoveAsync(keys[2], 0);
        await list.InsertAsync(1, new("d"));
        Assert.True(await list.RemoveAsync(keys[0]));
        await log.AppendRangeAsync([new("opened"), new("closed")]);
        string version = (await map.ChangesSinceAsync(version: null, Cancel).FirstAsync(Cancel)).Version;
        await device.DisposeAsync();

        (map, list, log, _) = await OpenAsync("ann", isPrivate);
        Assert.Equal(["ink", "pad", "pen"], (await map.ToDictionaryAsync()).Keys.Order(StringComparer.Ordinal));
        Assert.Equal("Pad", (await map.Where(one => one.Shelf == Shelf.Back).OrderByDescending(one => one.Name).FirstOrDefaultAsync())?.Name);
        Assert.Equal(["c", "d", "b"], (await list.ToListAsync()).Select(one => one.Item.Name));
        Assert.Equal(["opened", "closed"], (await log.ReadAsync()).Select(one => one.Item!.Name));
        await map.RemoveAsync("pen");
        Assert.Equal(new("pen", Item: null, IsRemoved: true), Assert.Single((await map.ChangesSinceAsync(version, Cancel).FirstAsync(Cancel)).Changes));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Saved_edits_of_one_item_version_merge_a_conflict_is_resolved_and_a_removal_is_undone_and_redone(bool isPrivate)
    {
        var map = (await OpenAsync("ann", isPrivate)).Map;
        var form = await map.SaveAsync("pen", new("Pen"));
        await map.SaveAsync("pen", form with { Name = "Blue pen", Shelf = Shelf.Back });
        Assert.Equal(Shelf.Back, (await map.SaveAsync("pen", form with { Name = "Red pen" })).Shelf);
        await map.ResolveAsync(Assert.Single(await map.ConflictsAsync()), 0);
        Assert.Empty(await map.ConflictsAsync());

        var writer = new Writer();
        await writer.DoAsync(() => map.RemoveAsync("pen"));
        Assert.True(await writer.UndoAsync());
        Assert.Equal(Shelf.Back, (await map.GetAsync("pen"))?.Shelf);
        Assert.True(await writer.RedoAsync());
        Assert.Null(await map.GetAsync("pen"));
        await Assert.ThrowsAsync<HhsException>(() => map.PutAsync("long", new(new('x', 70_000))));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_guest_receives_all_existing_items_and_concurrent_counter_updates_of_both_devices_add_up(bool isPrivate)
    {
        var relay = await RelayAsync();
        var (ann, bob) = (await OpenAsync("ann", isPrivate, relay), await OpenAsync("bob", isPrivate, relay));
        await Task.WhenAll(ann.Map.PutAsync("pen", new("Pen", Stock: 10)), ann.List.AddAsync(new("first")), ann.Log.AppendAsync(new("opened")));
        await bob.Map.JoinAsync(await InviteAsync((await ann.Map.RecordAsync()).Object));
        await bob.List.JoinAsync(await InviteAsync((await ann.List.Items.RecordAsync()).Object));
        await bob.Log.JoinAsync(await InviteAsync((await ann.Log.LogAsync()).Object));
        Assert.Equal("Pen", (await bob.Map.ChangesAsync(withAll: true, Cancel).FirstAsync(Cancel)).Item?.Name);
        Assert.Equal("first", (await bob.List.ChangesAsync(withAll: true, Cancel).FirstAsync(Cancel)).Item?.Name);
        Assert.Equal("opened", (await bob.Log.ChangesAsync(withAll: true, Cancel).FirstAsync(Cancel)).Item?.Name);

        Shop[] both = [ann, bob];
        await Task.WhenAll(both.Select(one => one.Map.UpdateAsync("pen", pen => pen with { Stock = pen.Stock - 1 })));
        foreach (var one in both) await Eventually.Holds(async () => (await one.Map.GetAsync("pen"))?.Stock == 8, "both sales count");

        Task<string> InviteAsync(ObjectHandle one) => isPrivate ? one.InviteAsync(MemberRight.Write) : one.InviteAsync(Cancel);
    }
}

public sealed class AppCollectionTests : CollectionContract
{
    protected override Task<Shop> OpenAsync(string name, bool isPrivate, HhsNode? relay = null)
    {
        var (app, type) = (Start(name, relay), ProductJson.Default.Product);
        return Task.FromResult(new Shop(app.Map("map", type, isPrivate), app.List("list", type, isPrivate), app.Log("log", type, isPrivate), app));
    }
}

public sealed class NodeCollectionTests : CollectionContract
{
    protected override async Task<Shop> OpenAsync(string name, bool isPrivate, HhsNode? relay = null)
    {
        var node = Ended(await HhsNode.StartAsync(new() { DataDirectory = FolderOf(name), Peers = relay is null ? [] : [relay.Address()] }));
        var type = ProductJson.Default.Product;
        return new(await node.MapAsync("map", isPrivate, type), await node.ListAsync("list", isPrivate, type), await node.LogAsync("log", isPrivate, type), node);
    }
}
