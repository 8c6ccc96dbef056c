using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login.Transactions;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Peer.Tests.Store;
using Microsoft.Extensions.DependencyInjection;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>The server saves two writes, and only a teammate hears of that. After a restore, the check refuses the first one.</summary>
public sealed class LostReceiptTests
{
    private volatile bool _isStrict, _postponesGoodWrites;

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Map), InlineData(Log), InlineData(Shops.Name)]
    public async Task A_reapplied_write_counts_once_if_a_teammate_first_brings_its_original_back_to_a_server_restored_from_backup(string name)
    {
        using DataFolder folder = new(), backup = new();
        MemoryFile ofAnn = new(), ofEve = new();
        byte[] withoutReceipt;
        await using (var first = await StartAsync(folder, name))
        {
            await first.Parts().PutAsync("pen", new("pen"));
            await first.Shop().RestockAsync(10);
            await (await SyncAsync(first, "eve", ofEve, name)).DisposeAsync();
            await using var writer = await SyncAsync(first, "ann", ofAnn, name);
            await writer.LeaveAsync();
            foreach (string text in new[] { "bad", "good" }) await WriteAsync(writer, name, text);
            withoutReceipt = await writer.Peer.Loop.GetAsync<byte[]>(() => [.. ofAnn.Bytes]);
        }
        foreach (string file in Directory.GetFiles(folder.Path)) File.Copy(file, Path.Combine(backup.Path, Path.GetFileName(file)));
        ContentHash head;
        await using (var lost = await StartAsync(folder, name))
        {
            await using var writer = await SyncAsync(lost, "ann", new() { Bytes = [.. withoutReceipt] }, name);
            await using var reader = await SyncAsync(lost, "eve", ofEve, name);
            head = (await (await lost.Node.OpenAsync(writer.IdOf(name))).LogAsync().LastAsync()).Hash;
            await Eventually.Holds(() => reader.Peer.Journal.Contains(reader.IdOf(name), head), "Eve has the writes");
        }

        _isStrict = _postponesGoodWrites = true;
        await using var server = await StartAsync(backup, name);
        await using var ann = await UserDevice.LogInAsync(server, "ann", new FileJournal(new MemoryFile { Bytes = withoutReceipt }));
        await ann.Peer.Login.OpenAsync(name, default);
        await ann.WhenAsync(state => state.Refused.Count > 0, name);
        await ann.LeaveAsync();
        await BringBackAsync();
        _postponesGoodWrites = false;
        Assert.Equal("No.", Assert.Single((await ann.ReturnAsync(server, name)).Refused).Reason);

        Assert.Equal(1, name switch
        {
            Map => (await server.Parts().GetAsync("pen"))!.Stock,
            Log => await server.Events().CountAsync() - 1,
            _ => (await server.Shop().SummaryAsync()).Split("good").Length - 1,
        });

        async Task BringBackAsync()
        {
            await using var eve = await SyncAsync(server, "eve", ofEve, name);
            await Eventually.Holds(() => server.Node.Journal.Contains(eve.IdOf(name), head), "the originals are back");
        }
    }

    private static async Task WriteAsync(UserDevice device, string name, string text)
    {
        if (name == Shops.Name) await device.Shop().SellAsync(text);
        else if (name == Log) await (await device.LogAsync<Part>(Log)).AppendRangeAsync([new(text)]);
        else if (text == "bad") await (await device.MapAsync<Part>(Map)).PutAsync(text, new(text));
        else await (await device.MapAsync<Part>(Map)).AddStockAsync("pen", 1);
    }

    private static async Task<UserDevice> SyncAsync(TeamServer server, string user, MemoryFile file, string name)
    {
        var device = await UserDevice.LogInAsync(server, user, new FileJournal(file));
        await device.Peer.Login.OpenAsync(name, default);
        await device.SavedAsync(name);
        return device;
    }

    private string? Judge(bool isBad)
    {
        if (_postponesGoodWrites && !isBad) throw new IOException("Not now.");
        return _isStrict && isBad ? "No." : null;
    }

    private string? CheckSale(SpaceChange<Shop> change) => Judge(change.AddedTo(change.Members.Sales).Any(sale => sale!.Buyer == "bad"));

    private string? CheckPart(Change<Part> change) => Judge(change.After is { Name: "bad" });

    private Task<TeamServer> StartAsync(DataFolder folder, string name) => new TeamServer
    {
        Rights = { [("ann", name)] = Access.Write, [("eve", name)] = Access.Write },
        Collections = hhs => hhs.AddMaps<Part>("parts").Check(CheckPart).AddLogs<Part>("events").Check(CheckPart).AddSpaces<Shop>("shops").Check(CheckSale),
    }.StartAsync(folder);
}
