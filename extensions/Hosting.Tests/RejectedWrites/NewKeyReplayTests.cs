using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Peer.Tests.Store;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>The server retires a device's key while its user may still write. Her unsaved work arrives with the next key.</summary>
public sealed class NewKeyReplayTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task The_offline_work_of_an_evicted_device_arrives_in_each_kind_of_collection(bool isChecked)
    {
        await using var server = await StartAsync(isChecked, devicesMax: 1);
        await server.Parts().PutAsync("pen", new("pen", Stock: 5));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var (parts, steps, events) = (await ann.MapAsync<Part>(Map), await ann.ListAsync<Part>(List), await ann.LogAsync<Part>(Log));
        var text = new TextHandle(await ann.Peer.FollowAsync((await ann.Peer.Login.OpenAsync(Text, default)).Id));
        await ann.LeaveAsync();
        await parts.AddStockAsync("pen", 2);
        var photo = await ann.AttachAsync();
        await parts.AddAsync(new("ink", Photo: photo));
        await steps.MoveAsync((await steps.AddRangeAsync([new("b"), new("a")]))[1], 0);
        await events.AppendRangeAsync([new("same"), new("same")]);
        await text.InsertAsync(0, "hello world");
        await text.InsertAsync(6, "big ");
        await text.DeleteAsync(4, 4);
        await server.Parts().AddStockAsync("pen", 10);
        await EvictAsync(server);

        await ann.ComeBackAsync(server);
        foreach (string name in new[] { Map, List, Log, Text }) Assert.True(await ann.SavedAsync(name) is { Rejected: [], Refused: [] }, name);
        Assert.Equal(4, ann.Heard.OfType<LoginMessage.Retired>().Distinct().Count());
        Assert.Equal(17, (await server.Parts().GetAsync("pen"))!.Stock);
        Assert.True(server.Node.Journal.Contains(photo.Id, photo.Id));
        Assert.Equal(["a", "b"], await server.Steps().NamesAsync());
        Assert.Equal(2, await server.Events().CountAsync());
        Assert.Equal("hellg world", await new TextHandle(await server.Node.OpenAsync(text.Object.Id)).TextAsync());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task An_unsaved_increment_in_a_device_backup_counts_once_even_if_the_backup_is_restored_twice(bool isChecked)
    {
        await using var server = await StartAsync(isChecked);
        await server.Parts().PutAsync("pen", new("pen"));
        var file = new MemoryFile();
        await using var phone = await UserDevice.LogInAsync(server, "ann", new FileJournal(file));
        await phone.MapAsync<Part>(Map);
        var backup = new MemoryFile { Bytes = await phone.Peer.Loop.GetAsync(() => file.Bytes) };
        await phone.Peer.Login.SignOutAsync(lose: true);
        await server.AllGoneAsync("ann");
        await using (var offline = new LoopPeer(new FileJournal(backup), _ => throw new IOException("no network"), createLogin: PeerLogin.Create))
            await new ReplicatedMap<Part>(Map, offline.Device, new(ItemOptions.ForWeb<Part>(null))).AddStockAsync("pen", 3);

        for (int restore = 1; restore <= 2; restore++)
        {
            await using var tablet = await UserDevice.LogInAsync(server, "ann", new FileJournal(new MemoryFile { Bytes = backup.Bytes }));
            Assert.True(await tablet.SavedAsync(Map) is { Rejected: [], Refused: [] });
            Assert.Equal(restore, tablet.Heard.OfType<LoginMessage.Retired>().Distinct().Count());
            Assert.Equal(3, (await server.Parts().GetAsync("pen"))!.Stock);
            await tablet.Peer.Login.SignOutAsync(lose: true);
            await server.AllGoneAsync("ann");
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task Writes_made_while_the_device_changes_its_key_succeed_and_count_once(bool isChecked)
    {
        await using var server = await StartAsync(isChecked, devicesMax: 1);
        await server.Parts().PutAsync("pen", new("pen"));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        await EvictAsync(server);

        int added = 0;
        await ann.ComeBackAsync(server);
        var keys = await ann.Peer.Loop.GetAsync(() => ann.Peer.Login.Collections[ann.IdOf(Map)].Keys);
        for (; await ann.Peer.Loop.GetAsync(() => keys.Signing == ann.Peer.Identity); added++) await parts.AddStockAsync("pen", 1);
        await parts.AddStockAsync("pen", 1);
        Assert.True(await ann.SavedAsync(Map) is { Rejected: [], Refused: [] });
        Assert.Equal(added + 1, (await server.Parts().GetAsync("pen"))!.Stock);
    }

    /// <summary>Lets another device take the only place that Ann has.</summary>
    internal static async Task EvictAsync(TeamServer server)
    {
        await server.AllGoneAsync("ann");
        await using (var other = await UserDevice.LogInAsync(server, "ann")) await other.MapAsync<Part>(Map);
        await server.AllGoneAsync("ann");
    }
}
