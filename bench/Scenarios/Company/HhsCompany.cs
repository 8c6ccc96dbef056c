using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Bench.Runner;
using Hhs.CompanyApp;
using Hhs.Peer;

namespace Hhs.Bench.Company;

/// <summary>A <see cref="CompanyServer"/>, and a crowd of <see cref="HhsPeer"/> in this process.</summary>
internal sealed class HhsCompany : ICompany
{
    private readonly int _jobsPerDevice;
    private readonly CompanyServer _server;
    private readonly DirectoryInfo _stores;
    private readonly HhsPeer[] _devices;
    private readonly HashSet<string> _warnings = [];
    private volatile TaskCompletionSource _mayConnect = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _failedCalls, _itemsWritten, _sharedItems = ICompany.ItemsPerSharedMap;

    public HhsCompany(int devices, int jobsPerDevice, CompanyOptions options)
    {
        _jobsPerDevice = jobsPerDevice;
        _server = new(options, jobsPerDevice);
        // Real devices have their own disks. Here, their flushes would delay those of the server.
        _stores = RamDisk.CreateFolder(bytesNeeded: devices * StoreBytes);
        _devices = [.. Enumerable.Range(0, devices).Select(CreateDevice)];
    }

    public IMeasuredServer Server => _server;

    public async Task PrepareAsync()
    {
        await _server.StartAsync();
        await _server.CallAsync($"create-jobs/{_devices.Length * _jobsPerDevice}");
        await _server.CallAsync($"fill/shared/a/{ICompany.ItemsPerSharedMap}");
        await _server.CallAsync($"fill/shared/b/{ICompany.ItemsPerSharedMap}");
        await _server.RestartAsync();
    }

    public async Task FirstSyncAsync()
    {
        _mayConnect.SetResult();
        await OnEachAsync(_devices, (device, _) => Task.WhenAll(WhenLoadedAsync(device, "jobs"), WhenLoadedAsync(device, "shared")));
        await WhenAllHaveAsync(_ => SharedMap, _sharedItems);
        await WhenAllHaveAsync(FirstJob, TestRoutes.ItemsPerJob);
        if (_failedCalls > 0) Console.WriteLine($"WARNING: {_failedCalls} calls of devices failed, and were repeated");
    }

    public async Task ShareChangeAsync(int device)
    {
        await MapOf(_devices[device], SharedMap).AddAsync(NextItem());
        await WhenAllHaveAsync(_ => SharedMap, ++_sharedItems);
    }

    public Task RestartAsync()
    {
        _mayConnect = new(TaskCreationOptions.RunContinuationsAsynchronously);
        return _server.RestartAsync();
    }

    public Task ReconnectAsync()
    {
        _mayConnect.SetResult();
        return OnEachAsync(_devices, async (device, _) =>
        {
            if (!await device.SyncAsync(SyncTimeout)) throw new TimeoutException("a device did not sync after the restart");
        });
    }

    public Task WriteOwnAsync(int writers, int writesPerDevice) =>
        OnEachAsync(_devices[..writers], (device, number) => WriteAsync(device, FirstJob(number), writesPerDevice));

    public async Task WriteSharedAsync(int writers, int writesPerDevice)
    {
        await OnEachAsync(_devices[..writers], (device, _) => WriteAsync(device, SharedMap, writesPerDevice));
        _sharedItems += writers * writesPerDevice;
        await WhenAllHaveAsync(_ => SharedMap, _sharedItems);
    }

    public async ValueTask DisposeAsync()
    {
        await Parallel.ForEachAsync(_devices, new ParallelOptions { MaxDegreeOfParallelism = 32 }, (device, _) => device.DisposeAsync());
        _server.Dispose();
        _stores.Delete(recursive: true);
    }

    private HhsPeer CreateDevice(int number) => new()
    {
        Folder = Path.Combine(_stores.FullName, $"{number}"),
        Server = _server.AddressFor(number),
        // A device needs its token to connect. So no device reaches a new server before the measurement begins.
        Token = async cancel =>
        {
            await _mayConnect.Task.WaitAsync(cancel);
            return $"{number}";
        },
        Warn = PrintOnce,
    };

    private void PrintOnce(string warning)
    {
        lock (_warnings)
        {
            if (_mayConnect.Task.IsCompleted && _warnings.Count < 5 && _warnings.Add(warning)) Console.Error.WriteLine($"a device warns: {warning}");
        }
    }

    // A crowd in one process can miss its own timeouts on a small machine. An app would then try again, too.
    private async Task WhenLoadedAsync(HhsPeer device, string family)
    {
        while (true)
        {
            try
            {
                await device.Maps(family, CompanyJson.Default.Item).WhenLoadedAsync();
                return;
            }
            catch (HhsException failure)
            {
                Interlocked.Increment(ref _failedCalls);
                PrintOnce(failure.Message);
                await Task.Delay(TimeSpan.FromSeconds(1));
            }
        }
    }

    private async Task WriteAsync(HhsPeer device, string name, int count)
    {
        var map = MapOf(device, name);
        for (int i = 0; i < count; i++)
        {
            await map.AddAsync(NextItem());
            await device.SyncStatesAsync(name).FirstAsync(state => state.Unsaved == 0);
        }
    }

    private static async Task OnEachAsync(HhsPeer[] devices, Func<HhsPeer, int, Task> work)
    {
        Task[] tasks = [.. devices.Select((device, number) => Task.Run(() => work(device, number)))];
        var all = Task.WhenAll(tasks);
        while (await Task.WhenAny(all, Task.Delay(ProgressInterval)) != all)
            await Console.Error.WriteLineAsync($"{tasks.Count(task => task.IsCompletedSuccessfully)} of {tasks.Length} devices are done");
        await all;
    }

    // Only one device is polled at a time, so the polling takes almost no processor time from the server.
    private async Task WhenAllHaveAsync(Func<int, string> nameForDevice, int items)
    {
        foreach (var (number, device) in _devices.Index())
        {
            var map = MapOf(device, nameForDevice(number));
            while (await map.CountAsync() < items) await Task.Delay(PollInterval);
        }
    }

    private string FirstJob(int device) => $"jobs/{device * _jobsPerDevice}";

    private Item NextItem() => Item.Of(Interlocked.Increment(ref _itemsWritten));

    private static IReplicatedMap<Item> MapOf(HhsPeer device, string name) => device.Map(name, CompanyJson.Default.Item);

    private const string SharedMap = "shared/a";
    private const long StoreBytes = 8 << 20;
    private static readonly TimeSpan SyncTimeout = TimeSpan.FromMinutes(10), ProgressInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);
}
