using System.Diagnostics;
using Hhs.Bench.Peers;
using Hhs.CompanyApp;

namespace Hhs.Bench.Company;

/// <summary>Hocuspocus, the usual server for Yjs with a login, in one process of Node.js, and its clients in another.</summary>
/// <remarks>It does less than this library: nothing is signed, its clients store nothing, and it saves a document seconds after confirming a write.</remarks>
internal sealed class HocuspocusCompany(int devices, int jobsPerDevice) : ICompany, IMeasuredServer
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hocuspocus-");
    private readonly Library _clients = new("hocuspocus-clients");
    private Library? _server;
    private int _port;

    public IMeasuredServer Server => this;

    public IEnumerable<Process> Processes => [_server!.Process];

    public TimeSpan DatabaseTime => TimeSpan.Zero;

    public Task<WorkDone?> ReadWorkAsync() => Task.FromResult<WorkDone?>(null);

    public async Task PrepareAsync()
    {
        await _clients.AskAsync("prepare", ("folder", _folder.FullName), ("devices", devices), ("jobsPerDevice", jobsPerDevice),
            ("itemsPerJob", TestRoutes.ItemsPerJob), ("itemsPerSharedMap", ICompany.ItemsPerSharedMap));
        await StartServerAsync();
    }

    public Task FirstSyncAsync() => _clients.AskAsync("connect", ("port", _port));

    public Task ShareChangeAsync(int device) => _clients.AskAsync("shareChange", ("device", device));

    public async Task RestartAsync()
    {
        await _clients.AskAsync("disconnect");
        await _server!.AskAsync("stop");
        _server.Dispose();
        await StartServerAsync();
    }

    // The clients still have their documents.
    public Task ReconnectAsync() => FirstSyncAsync();

    public Task WriteOwnAsync(int writers, int writesPerDevice) => _clients.AskAsync("writeOwn", ("writers", writers), ("count", writesPerDevice));

    public Task WriteSharedAsync(int writers, int writesPerDevice) => _clients.AskAsync("writeShared", ("writers", writers), ("count", writesPerDevice));

    public async ValueTask DisposeAsync()
    {
        _clients.Dispose();
        if (_server is not null)
        {
            _server.Process.Kill();
            await _server.Process.WaitForExitAsync();   // It may still be writing into the folder.
            _server.Dispose();
        }
        _folder.Delete(recursive: true);
    }

    private async Task StartServerAsync()
    {
        _server = new("hocuspocus-server", Cores.ForServer);
        _port = (int)(await _server.AskAsync("start", ("folder", _folder.FullName)))["port"]!;
    }
}
