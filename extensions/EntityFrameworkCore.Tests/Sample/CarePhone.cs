using Hhs.Hosting.Tests.Stress;
using HomeCare.Device;

namespace Hhs.EntityFrameworkCore.Tests.Sample;

/// <summary>The client of samples/HomeCare, with a network connection of its own. Its app restarts whenever it goes offline or online.</summary>
internal sealed class CarePhone : IAsyncDisposable
{
    private readonly PortForwarder _network = new();
    private readonly string _folder, _carer;

    /// <summary>Creates a phone that is offline.</summary>
    public CarePhone(string folder, string carer)
    {
        (_folder, _carer) = (folder, carer);
        App = Open();
    }

    public Phone App { get; private set; }

    public Task GoOfflineAsync() => RestartAsync(port: 0);

    /// <summary>Begins to sync, and does not wait.</summary>
    public Task ConnectAsync(CareServer server) => RestartAsync(server.Port);

    public async Task SyncAsync(CareServer server)
    {
        await ConnectAsync(server);
        await App.Visits.CountAsync();
        await SyncAsync();
    }

    public async Task SyncAsync() =>
        Assert.True(await App.Peer.SyncAsync(Hang.Wait), $"carer {_carer} has not synced: {await App.Rows.SyncStatesAsync().FirstAsync()}");

    /// <summary>Returns the keys of all rows, by table and then in order.</summary>
    public async Task<string[]> KeysAsync() =>
    [
        .. (await App.Clients.ToDictionaryAsync()).Keys.Order(StringComparer.Ordinal),
        .. (await App.Visits.ToDictionaryAsync()).Keys.Order(StringComparer.Ordinal),
        .. (await App.Tasks.ToDictionaryAsync()).Keys.Order(StringComparer.Ordinal),
    ];

    /// <summary>Returns the reasons of the rejected writes, and dismisses them.</summary>
    public async Task<string[]> TakeReasonsAsync()
    {
        var rejected = await App.Rows.RejectedAsync();
        await App.Rows.DismissRejectedAsync();
        return [.. rejected.Select(write => write.Reason)];
    }

    public async ValueTask DisposeAsync()
    {
        await App.DisposeAsync();
        _network.Dispose();
    }

    private async Task RestartAsync(int port)
    {
        await App.DisposeAsync();
        _network.ForwardTo(port);
        App = Open();
        await App.Peer.OpenAsync();
    }

    private Phone Open() => new(_folder, new($"http://127.0.0.1:{_network.Port}"), _carer, CareServer.Password);
}
