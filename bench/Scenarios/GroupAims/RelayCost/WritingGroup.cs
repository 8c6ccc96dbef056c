using System.Diagnostics;
using System.Security.Cryptography;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Bench.Peers;
using Hhs.Groups;
using Hhs.Peer;

namespace Hhs.Bench.GroupAims;

/// <summary>Devices in this process that share one group. Its relay has a process of its own. All stores are on disk.</summary>
internal sealed class WritingGroup(OwnRelay relay) : IAsyncDisposable
{
    private readonly List<HhsPeer> _peers = [];
    private readonly List<IGroup<Maps>> _copies = [];
    private int _itemCount;

    public Process Relay => relay.Process;

    public static async Task<WritingGroup> StartAsync(string folder, int devices)
    {
        string settings = $"hhs.transport.inbound-per-address-max = {devices + 1}";
        var group = new WritingGroup(await OwnRelay.StartAsync(Directory.CreateDirectory(folder).FullName, settings));
        group._copies.Add(await group.AddPeer(folder).Groups.OpenAsync<Maps>(Name, Rules));
        string invitation = await group._copies[0].InviteAsync(MemberRight.Write, uses: devices);
        while (group._copies.Count < devices) group._copies.Add(await group.AddPeer(folder).Groups.JoinAsync<Maps>(Name, invitation));
        return group;
    }

    /// <summary>Lets all devices write at once. Each awaits its verdict before its next write. It ends when all have all items.</summary>
    public async Task WriteAsync(int writesPerDevice)
    {
        await Task.WhenAll(_copies.Select(copy => WriteAsync(copy, writesPerDevice)));
        foreach (var items in _copies.Select(copy => copy.Map(maps => maps.Items)))
        {
            while (await items.CountAsync() < _itemCount) await Task.Delay(10);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var peer in _peers) await peer.DisposeAsync();
        relay.Dispose();
    }

    private HhsPeer AddPeer(string folder)
    {
        _peers.Add(new() { Folder = Path.Combine(folder, $"device-{_peers.Count}"), Peers = [$"{relay.Address}"] });
        return _peers[^1];
    }

    private async Task WriteAsync(IGroup<Maps> copy, int count)
    {
        for (int i = 0; i < count; i++)
        {
            string key = $"k{Interlocked.Increment(ref _itemCount)}";
            var item = new Item(copy.Me, RandomNumberGenerator.GetHexString(TextLength));
            var outcome = await copy.TransactAsync((maps, change) => change.Put(maps.Items, key, item));
            if (!await outcome.WhenFinalAsync()) throw new InvalidOperationException($"the item {key} was rolled back");
        }
    }

    // An item then has about 400 bytes of JSON, like those of hocuspocus-clients.mjs.
    private const int TextLength = 340;

    private const string Name = "items", Rules = """{ "maps": { "Items": { "add": { "Write in your own name.": "after.by == author" } } } }""";

    private sealed record Item(string By, string Text);

    private sealed record Maps(MapMember<Item> Items);
}
