using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Hosting.Tests;
using Hhs.Hosting.Tests.Stress;
using Hhs.Peer;

namespace Hhs.EntityFrameworkCore.Tests;

/// <summary>A user's app with one scope open, whose connection a test can cut. It writes plain JSON, so it can also cheat.</summary>
internal sealed class RowsDevice : IAsyncDisposable
{
    private readonly DataFolder _folder = new();
    private readonly PortForwarder _network = new();
    private int _serverPort;
    private bool _isOffline;

    public RowsDevice(string user, string name, int serverPort)
    {
        Name = name;
        MoveTo(serverPort);
        Peer = new() { Folder = _folder.Path, Server = new($"http://127.0.0.1:{_network.Port}/sync"), Token = _ => Task.FromResult<string?>(user) };
        Map = Peer.Map(name, ItemJsonContext.Default.JsonObject);
    }

    /// <summary>The map's whole name.</summary>
    public string Name { get; }

    public HhsPeer Peer { get; }

    public IReplicatedMap<JsonObject> Map { get; }

    /// <summary>Adds a row, and returns its key.</summary>
    public async Task<string> AddAsync(string table, JsonObject item)
    {
        string key = $"{table}:n{Guid.NewGuid():N}";
        await Map.PutAsync(key, item);
        return key;
    }

    /// <summary>Changes one property of an item that the device has.</summary>
    public async Task SetAsync(string key, string property, JsonNode? value) => Assert.NotNull(await Map.UpdateAsync(key, item =>
    {
        var changed = item.DeepClone().AsObject();
        changed[property] = value?.DeepClone();
        return changed;
    }));

    /// <summary>Returns the keys of the rows, in ordinal order.</summary>
    public async Task<string[]> KeysAsync() => [.. (await Map.ToDictionaryAsync()).Keys.Where(key => key != VersionMarker.Key).Order(StringComparer.Ordinal)];

    /// <summary>Waits until a property has a value, given as text. Null also stands for a missing item.</summary>
    public Task SeesAsync(string key, string property, string? value) =>
        Eventually.Holds(async () => (await Map.GetAsync(key))?[property]?.ToString() == value, $"{key}.{property} is {value ?? "null"}");

    public Task GoOfflineAsync()
    {
        _isOffline = true;
        _network.ForwardTo(0);
        return Eventually.Holds(() => !Peer.Connections.Any(connection => connection.IsConnected), "the device is offline");
    }

    /// <summary>Lets the device connect again, without waiting for that.</summary>
    public void GoOnline()
    {
        if (_isOffline) MoveTo(_serverPort);
    }

    /// <summary>Ends the connection, and leads new ones to this port, such as that of another instance.</summary>
    public void MoveTo(int serverPort)
    {
        (_serverPort, _isOffline) = (serverPort, false);
        _network.ForwardTo(serverPort);
    }

    /// <summary>Goes online, and returns when each write is saved or rejected.</summary>
    public async Task SyncAsync()
    {
        GoOnline();
        Assert.True(await Peer.SyncAsync(Hang.Wait));
    }

    /// <summary>Syncs, and returns the reasons of all rejected writes.</summary>
    public async Task<string[]> ReasonsAsync()
    {
        await SyncAsync();
        return [.. (await Peer.RejectedAsync(Name, ItemJsonContext.Default.JsonObject)).Select(write => write.Reason ?? "")];
    }

    public async ValueTask DisposeAsync()
    {
        await Peer.DisposeAsync();
        _network.Dispose();
        _folder.Dispose();
    }
}

[JsonSerializable(typeof(JsonObject))]
internal sealed partial class ItemJsonContext : JsonSerializerContext;
