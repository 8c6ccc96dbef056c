using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Stress;
using Hhs.Peer;

namespace Hhs.Hosting.Tests.Samples.Business;

/// <summary>A user's app, whose connection to the <see cref="BusinessServer"/> a test can cut.</summary>
internal sealed class BusinessDevice : IAsyncDisposable
{
    private readonly DataFolder _folder = new();
    private readonly PortForwarder _network = new();
    private readonly int _serverPort;
    private bool _isOffline;

    public BusinessDevice(string user, int serverPort)
    {
        _serverPort = serverPort;
        _network.ForwardTo(serverPort);
        Peer = new() { Folder = _folder.Path, Server = new($"http://127.0.0.1:{_network.Port}/sync"), Token = _ => Task.FromResult<string?>(user) };
    }

    public HhsPeer Peer { get; }

    /// <summary>Returns a map when it has all items of the server.</summary>
    public async Task<IReplicatedMap<T>> OpenAsync<T>(string name, JsonTypeInfo<T> type) where T : notnull
    {
        var map = Peer.Map(name, type);
        await map.CountAsync();
        await SyncAsync();
        return map;
    }

    public Task GoOfflineAsync()
    {
        _isOffline = true;
        _network.ForwardTo(0);
        return Eventually.Holds(() => !Peer.Connections.Any(connection => connection.IsConnected), "the device is offline");
    }

    /// <summary>Goes online, and returns when each write is saved or rejected.</summary>
    public async Task SyncAsync()
    {
        if (_isOffline) _network.ForwardTo(_serverPort);
        _isOffline = false;
        Assert.True(await Peer.SyncAsync(Hang.Wait));
    }

    /// <summary>Syncs, and returns the reasons of a collection's rejected writes.</summary>
    public async Task<string[]> ReasonsAsync(string name)
    {
        await SyncAsync();
        var state = await Peer.SyncStatesAsync(name).FirstAsync();
        return [.. state.RejectedWrites.Select(write => write.Reason)];
    }

    public async ValueTask DisposeAsync()
    {
        await Peer.DisposeAsync();
        _network.Dispose();
        _folder.Dispose();
    }
}
