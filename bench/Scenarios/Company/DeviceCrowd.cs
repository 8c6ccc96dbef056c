using System.Globalization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Bench.Runner;
using Hhs.CompanyApp;
using Hhs.Peer;

namespace Hhs.Bench.Company;

/// <summary>Some devices of an <see cref="HhsCompany"/>, each an <see cref="HhsPeer"/>. They run in a <see cref="CrowdProcess"/>.</summary>
internal sealed class DeviceCrowd : IAsyncDisposable
{
    private readonly int _jobsPerDevice;
    private readonly DirectoryInfo _stores;
    private readonly OrderedDictionary<int, HhsPeer> _devices = [];   // By their numbers in the company.
    private readonly HashSet<string> _warnings = [];
    private volatile TaskCompletionSource _mayConnect = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _failedCalls, _itemsWritten;

    private DeviceCrowd(int first, int count, int jobsPerDevice, Uri[] servers)
    {
        _jobsPerDevice = jobsPerDevice;
        // Real devices have their own disks. Here, their flushes would delay those of the server.
        _stores = RamDisk.CreateFolder(bytesNeeded: count * StoreBytes);
        foreach (int number in Enumerable.Range(first, count)) _devices[number] = CreateDevice(number, servers[number % servers.Length]);
    }

    /// <summary>Carries out one command for each line of the input, and answers each with an empty line.</summary>
    public static async Task ServeAsync(int first, int count, int jobsPerDevice, Uri[] servers)
    {
        await using var crowd = new DeviceCrowd(first, count, jobsPerDevice, servers);
        Console.WriteLine();
        var nextLine = ReadLineAsync();
        while (await nextLine is { } line)
        {
            string[] words = line.Split(' ');
            int[] arguments = [.. words[1..].Select(word => int.Parse(word, CultureInfo.InvariantCulture))];
            var command = crowd.RunAsync(Enum.Parse<CrowdCommand>(words[0]), arguments);
            nextLine = ReadLineAsync();
            // The input ends during a command only if the benchmark was killed. The command might then wait forever.
            if (await Task.WhenAny(command, nextLine) != command) return;
            await command;
            Console.WriteLine();
        }

        static Task<string?> ReadLineAsync() => Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning);
    }

    public async ValueTask DisposeAsync()
    {
        await Parallel.ForEachAsync(_devices.Values, new ParallelOptions { MaxDegreeOfParallelism = 32 }, (device, _) => device.DisposeAsync());
        _stores.Delete(recursive: true);
    }

    private Task RunAsync(CrowdCommand command, int[] arguments) => (command, arguments) switch
    {
        (CrowdCommand.FirstSync, []) => FirstSyncAsync(),
        (CrowdCommand.StayOffline, []) => StayOfflineAsync(),
        (CrowdCommand.Reconnect, []) => ReconnectAsync(),
        (CrowdCommand.AddShared, [var device]) => AddSharedAsync(device),
        (CrowdCommand.WriteOwn, [var writers, var count]) => WriteAsync(writers, FirstJob, count),
        (CrowdCommand.WriteShared, [var writers, var count]) => WriteAsync(writers, _ => SharedMap, count),
        (CrowdCommand.WaitForShared, [var items]) => WhenAllHaveAsync(_ => SharedMap, items),
        _ => throw new ArgumentException($"{command} has the wrong number of arguments", nameof(arguments)),
    };

    private async Task FirstSyncAsync()
    {
        _mayConnect.SetResult();
        await OnEachAsync(_devices, (device, _) => Task.WhenAll(WhenLoadedAsync(device, "jobs"), WhenLoadedAsync(device, "shared")));
        await WhenAllHaveAsync(_ => SharedMap, ICompany.ItemsPerSharedMap);
        await WhenAllHaveAsync(FirstJob, TestRoutes.ItemsPerJob);
        if (_failedCalls > 0) await Console.Error.WriteLineAsync($"WARNING: {_failedCalls} calls of devices failed, and were repeated");
    }

    private Task StayOfflineAsync()
    {
        _mayConnect = new(TaskCreationOptions.RunContinuationsAsynchronously);
        return Task.CompletedTask;
    }

    private Task ReconnectAsync()
    {
        _mayConnect.SetResult();
        return OnEachAsync(_devices, async (device, _) =>
        {
            if (!await device.SyncAsync(SyncTimeout)) throw new TimeoutException("a device did not sync after the restart");
        });
    }

    private async Task AddSharedAsync(int number)
    {
        if (_devices.TryGetValue(number, out var device)) await MapOf(device, SharedMap).AddAsync(NextItem());
    }

    private Task WriteAsync(int writers, Func<int, string> nameForDevice, int count) =>
        OnEachAsync(_devices.Where(device => device.Key < writers), async (device, number) =>
        {
            string name = nameForDevice(number);
            var map = MapOf(device, name);
            for (int i = 0; i < count; i++)
            {
                await map.AddAsync(NextItem());
                await device.SyncStatesAsync(name).FirstAsync(state => state.Unsaved == 0);
            }
        });

    private HhsPeer CreateDevice(int number, Uri server) => new()
    {
        Folder = Path.Combine(_stores.FullName, $"{number}"),
        Server = server,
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

    private static async Task OnEachAsync(IEnumerable<KeyValuePair<int, HhsPeer>> devices, Func<HhsPeer, int, Task> work)
    {
        Task[] tasks = [.. devices.Select(device => Task.Run(() => work(device.Value, device.Key)))];
        var all = Task.WhenAll(tasks);
        while (await Task.WhenAny(all, Task.Delay(ProgressInterval)) != all)
            await Console.Error.WriteLineAsync($"{tasks.Count(task => task.IsCompletedSuccessfully)} of {tasks.Length} devices are done");
        await all;
    }

    // Only one device is polled at a time, so the polling takes almost no processor time from the server.
    private async Task WhenAllHaveAsync(Func<int, string> nameForDevice, int items)
    {
        foreach (var (number, device) in _devices)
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

/// <summary>The steps of <see cref="ICompany"/> that devices take. A crowd ignores the devices that it does not have.</summary>
internal enum CrowdCommand { FirstSync, StayOffline, Reconnect, AddShared, WriteOwn, WriteShared, WaitForShared }
