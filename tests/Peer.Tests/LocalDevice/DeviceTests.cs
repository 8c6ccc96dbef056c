using Hhs.Actors.Audiences;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model.Identity;
using Hhs.Replicas;
using Hhs.Tests.Contracts;

namespace Hhs.Peer.Tests.LocalDevice;

public sealed class NodeDeviceTests : DeviceContract
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-device").FullName;

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private protected override async Task<Running> StartAsync(KeyId? cutOffFrom)
    {
        var node = await HhsNode.StartAsync(new() { DataDirectory = _folder });
        foreach (var key in await node.Peers.BlockedAsync()) node.Peers.Unblock(key);
        if (cutOffFrom is { } peer) node.Peers.Block(peer);
        return new(node.Device, node.Journal, node, (id, to) => node.Peers.OfferToAsync(id, new Audience.Keys([to])));
    }
}

public sealed class LoopDeviceTests : DeviceContract
{
    private readonly MemoryJournal _store = new();

    private protected override Task<Running> StartAsync(KeyId? cutOffFrom)
    {
        var peer = new LoopPeer(_store, address => cutOffFrom is null ? WebSocketFrames.ConnectAsync(address) : throw new IOException("nobody is there"));
        return Task.FromResult(new Running(peer.Device, _store, peer, (id, to) => peer.SetAllowListAsync(id, [to])));
    }
}

public sealed class AppDeviceTests : DeviceContract
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-device").FullName;

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private protected override Task<Running> StartAsync(KeyId? cutOffFrom)
    {
        var app = new HhsPeer { Folder = _folder, Connect = cutOffFrom is null ? WebSocketFrames.ConnectAsync : _ => throw new IOException("nobody is there") };
        return Task.FromResult(new Running(app.Opened.Device, app.Opened.Journal, app, (id, to) => app.Opened.SetAllowListAsync(id, [to])));
    }
}
