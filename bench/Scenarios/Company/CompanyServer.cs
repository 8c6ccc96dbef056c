using System.Diagnostics;
using System.Net.Http.Json;
using Hhs.Browser.Tests.Chromium;
using Hhs.CompanyApp;
using Hhs.Node;

namespace Hhs.Bench.Company;

/// <summary>A deployment of bench/CompanyApp with an empty store: one instance on SQLite, or one or three on PostgreSQL.</summary>
internal sealed class CompanyServer : IMeasuredServer, IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("server-");
    private readonly PostgresServer? _database;
    private readonly PostgresProcesses? _databaseProcesses;
    private readonly ServerInstance[] _instances;

    public CompanyServer(CompanyOptions options, int jobsPerUser = 0, (int Carers, int Groups)? care = null)
    {
        List<string> common = [$"--Jobs={jobsPerUser}", $"--WebFolder={Site.Folder ?? _folder.CreateSubdirectory("web").FullName}"];
        if (options.UsesPostgres)
        {
            _database = PostgresServer.Start();
            _databaseProcesses = new(_database);
            common.AddRange("--Hhs:Journal:Provider=postgresql", $"--Hhs:Journal:PostgreSql:ConnectionString={_database.ConnectionString}");
        }
        if (care is var (carers, groups)) common.AddRange($"--Care:Carers={carers}", $"--Care:Groups={groups}", CareDatabase);
        int seedPort = ServerInstance.FreePort();
        _instances = [.. Enumerable.Range(0, options.Instances).Select(CreateInstance)];

        ServerInstance CreateInstance(int index)
        {
            string[] cluster = options.Instances == 1 ? [] : ClusterSettings(index == 0 ? seedPort : ServerInstance.FreePort(), seedPort);
            return new(options, [.. common, $"--Hhs:DataDirectory={At($"data-{index}")}", .. cluster, .. options.ServerSettings]);
        }
    }

    public IEnumerable<Process> Processes => _instances.Select(instance => instance.Process);

    public TimeSpan DatabaseTime => _databaseProcesses?.ProcessorTime ?? TimeSpan.Zero;

    public async Task<WorkDone?> ReadWorkAsync()
    {
        var counts = await Task.WhenAll(_instances.Select(instance => instance.Http.GetFromJsonAsync<WorkDone>("work")));
        return counts.Aggregate((sum, next) => sum! + next!);
    }

    /// <summary>Returns a device's endpoint. Devices are spread evenly over the instances.</summary>
    public Uri AddressFor(int device) => new(_instances[device % _instances.Length].Http.BaseAddress!, "sync");

    /// <summary>Starts all instances, and returns the time until they are ready.</summary>
    public async Task<TimeSpan> StartAsync()
    {
        var clock = Stopwatch.StartNew();
        await _instances[0].StartAsync();   // The first instance creates the identity, and forms the cluster.
        await Task.WhenAll(_instances.Skip(1).Select(instance => instance.StartAsync()));
        return clock.Elapsed;
    }

    public Task StopAsync()
    {
        // The instances of a cluster would hand their collections to each other, which only takes time here.
        var grace = _instances.Length == 1 ? TimeSpan.FromSeconds(10) : TimeSpan.Zero;
        return Task.WhenAll(_instances.Select(instance => instance.StopAsync(grace)));
    }

    /// <summary>Replaces the processes with new ones, which have loaded and compiled nothing. Returns the time of their start.</summary>
    public async Task<TimeSpan> RestartAsync()
    {
        await StopAsync();
        return await StartAsync();
    }

    /// <summary>Calls one of the app's <see cref="TestRoutes"/>.</summary>
    public Task CallAsync(string route) => _instances[0].Http.GetStringAsync(route);

    /// <summary>Calls a route, and returns its result.</summary>
    public async Task<T> CallAsync<T>(string route) => (await _instances[0].Http.GetFromJsonAsync<T>(route))!;

    public void Dispose()
    {
        foreach (var instance in _instances) instance.Dispose();
        _database?.Dispose();
        _folder.Delete(recursive: true);
    }

    private string CareDatabase =>
        _database is null ? $"--Care:Sqlite=Data Source={At("care.db")}" : $"--Care:PostgreSql={_database.ConnectionString};Database=care;Maximum Pool Size=8";

    private string[] ClusterSettings(int port, int seedPort) =>
        [$"--Hhs:IdentityFile={At("identity.json")}", $"--Hhs:cluster:listen=127.0.0.1:{port}", $"--Hhs:cluster:seeds:0=127.0.0.1:{seedPort}"];

    private string At(string name) => Path.Combine(_folder.FullName, name);
}
