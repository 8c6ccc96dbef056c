using System.Diagnostics;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Bench.Runner;
using Hhs.Peer;

namespace Hhs.Bench.Company;

/// <summary>One logged-in device for each scope of bench/CompanyApp/Care, all in this process.</summary>
internal sealed class Carers : IAsyncDisposable
{
    private readonly CompanyServer _server;
    private readonly int[] _groups;
    private readonly DirectoryInfo _stores;
    private readonly HhsPeer[] _devices;
    private readonly ReplicatedRows[] _rows;

    /// <param name="server">The server, whose tables are filled.</param>
    /// <param name="groups">The number of each carer's groups of rows.</param>
    public Carers(CompanyServer server, int[] groups)
    {
        (_server, _groups) = (server, groups);
        _stores = RamDisk.CreateFolder(bytesNeeded: groups.Length * StoreBytes);
        _devices = [.. Enumerable.Range(0, groups.Length).Select(carer => CreateDevice(carer, server.AddressFor(carer)))];
        _rows = [.. _devices.Select((device, carer) => device.Rows($"carers/{carer}"))];
    }

    /// <summary>Connects all devices at once, and waits until each has its rows.</summary>
    public async Task FillAsync()
    {
        await Task.WhenAll(_rows.Select(rows => Task.Run(() => OpenAsync(rows))));
        foreach (var (rows, groups) in _rows.Zip(_groups))
        {
            foreach (var (table, rowsPerGroup) in Tables)
            {
                while (await rows.Table<JsonObject>(table).CountAsync() < rowsPerGroup * groups) await Task.Delay(10);
            }
        }
    }

    /// <summary>Returns the id of one of a carer's visits.</summary>
    public async Task<int> FindVisitAsync(int carer) => (await FindVisitsAsync(carer))[^1];

    /// <summary>Returns the ids of a carer's visits, in ascending order.</summary>
    public async Task<int[]> FindVisitsAsync(int carer) =>
        [.. (await VisitsOf(carer).ToDictionaryAsync()).Keys.Select(key => int.Parse(key["Visit:".Length..])).Order()];

    /// <summary>Calls a route that changes a visit. Returns the duration of its SaveChanges, and the time until a carer's device shows the change.</summary>
    public async Task<(TimeSpan Save, TimeSpan Arrival)> TimeChangeAsync(string route, int carer, int visit, Func<JsonObject, bool> isChanged)
    {
        var clock = Stopwatch.StartNew();
        var save = await _server.CallAsync<TimeSpan>(route);
        while (await VisitsOf(carer).GetAsync($"Visit:{visit}") is not { } row || !isChanged(row)) await Task.Delay(2);
        return (save, clock.Elapsed);
    }

    /// <summary>Edits a visit on a carer's device, and returns the time until the write is saved.</summary>
    public async Task<TimeSpan> TimeWriteAsync(int carer, int visit, string notes)
    {
        var clock = Stopwatch.StartNew();
        await VisitsOf(carer).UpdateAsync($"Visit:{visit}", row =>
        {
            row["notes"] = notes;
            return row;
        });
        await WhenSavedAsync(carer);
        return clock.Elapsed;
    }

    /// <summary>Takes a carer's device offline, and adds tasks there, each in a write of its own.</summary>
    public async Task AddOfflineAsync(int carer, IEnumerable<(int Visit, string Text)> tasks)
    {
        await RestartAsync(carer, new(_server.AddressFor(carer), "nowhere"));
        foreach (var (visit, text) in tasks) await TasksOf(carer).AddAsync(new() { ["visitId"] = $"Visit:{visit}", ["text"] = text, ["done"] = false });
    }

    /// <summary>Lets a carer's device connect again, and waits until each of its tasks has an id.</summary>
    public async Task SendBacklogAsync(int carer)
    {
        await RestartAsync(carer, _server.AddressFor(carer));
        await WhenSavedAsync(carer);
        while ((await TasksOf(carer).ToDictionaryAsync()).Values.Any(task => task["id"] is null)) await Task.Delay(50);
    }

    public async ValueTask DisposeAsync()
    {
        await Parallel.ForEachAsync(_devices, new ParallelOptions { MaxDegreeOfParallelism = 32 }, (device, _) => device.DisposeAsync());
        _stores.Delete(recursive: true);
    }

    private IReplicatedMap<JsonObject> VisitsOf(int carer) => _rows[carer].Table<JsonObject>("Visit");

    private IReplicatedMap<JsonObject> TasksOf(int carer) => _rows[carer].Table<JsonObject>("VisitTask");

    private async Task WhenSavedAsync(int carer)
    {
        var state = await _rows[carer].SyncStatesAsync().FirstAsync(state => state is { Unsaved: 0, Status: SyncStatus.Online });
        if (state.RejectedWrites is [var write, ..]) throw new InvalidOperationException($"a write was rejected: {write.Reason}");
    }

    private HhsPeer CreateDevice(int carer, Uri server) =>
        new() { Folder = Path.Combine(_stores.FullName, $"{carer}"), Server = server, Token = _ => Task.FromResult<string?>($"{carer}c") };

    private async Task RestartAsync(int carer, Uri server)
    {
        await _devices[carer].DisposeAsync();
        _devices[carer] = CreateDevice(carer, server);
        _rows[carer] = _devices[carer].Rows($"carers/{carer}");
    }

    // A crowd in one process can miss its own timeouts on a small machine. An app would then try again, too.
    private static async Task OpenAsync(ReplicatedRows rows)
    {
        while (true)
        {
            try
            {
                await rows.Table<JsonObject>("Visit").CountAsync();
                return;
            }
            catch (HhsException)
            {
                await Task.Delay(TimeSpan.FromSeconds(1));
            }
        }
    }

    /// <summary>The tables are filled in groups of a client, its visits and their tasks.</summary>
    public const int RowsPerGroup = 10;

    private const long StoreBytes = 8 << 20;
    private static readonly (string Name, int RowsPerGroup)[] Tables = [("Client", 1), ("Visit", 3), ("VisitTask", 6)];
}
