namespace Hhs.Bench.Company;

/// <summary>A <see cref="CompanyServer"/>, and its devices in processes of their own.</summary>
internal sealed class HhsCompany : ICompany
{
    private readonly int _jobs;
    private readonly CompanyServer _server;
    private readonly CrowdProcess[] _crowds;
    private int _sharedItems = ICompany.ItemsPerSharedMap;

    public HhsCompany(int devices, int jobsPerDevice, CompanyOptions options)
    {
        _jobs = devices * jobsPerDevice;
        _server = new(options, jobsPerDevice);
        Uri[] instances = [.. Enumerable.Range(0, options.Instances).Select(_server.AddressFor)];
        var groups = Enumerable.Range(0, devices).Chunk(CrowdProcess.DevicesMax);
        _crowds = [.. groups.Select(numbers => new CrowdProcess(options, numbers, jobsPerDevice, instances))];
    }

    public IMeasuredServer Server => _server;

    public async Task PrepareAsync()
    {
        await Task.WhenAll(_crowds.Select(crowd => crowd.WhenStartedAsync()));
        await _server.StartAsync();
        await _server.CallAsync($"create-jobs/{_jobs}");
        await _server.CallAsync($"fill/shared/a/{ICompany.ItemsPerSharedMap}");
        await _server.CallAsync($"fill/shared/b/{ICompany.ItemsPerSharedMap}");
        await _server.RestartAsync();
    }

    public Task FirstSyncAsync() => RunAsync(CrowdCommand.FirstSync);

    public async Task ShareChangeAsync(int device)
    {
        await RunAsync(CrowdCommand.AddShared, device);
        await RunAsync(CrowdCommand.WaitForShared, ++_sharedItems);
    }

    public async Task RestartAsync()
    {
        await RunAsync(CrowdCommand.StayOffline);
        await _server.RestartAsync();
    }

    public Task ReconnectAsync() => RunAsync(CrowdCommand.Reconnect);

    public Task WriteOwnAsync(int writers, int writesPerDevice) => RunAsync(CrowdCommand.WriteOwn, writers, writesPerDevice);

    public async Task WriteSharedAsync(int writers, int writesPerDevice)
    {
        await RunAsync(CrowdCommand.WriteShared, writers, writesPerDevice);
        _sharedItems += writers * writesPerDevice;
        await RunAsync(CrowdCommand.WaitForShared, _sharedItems);
    }

    public async ValueTask DisposeAsync()
    {
        using (_server) await Task.WhenAll(_crowds.Select(crowd => crowd.DisposeAsync().AsTask()));
    }

    private Task RunAsync(CrowdCommand command, params int[] arguments) => Task.WhenAll(_crowds.Select(crowd => crowd.RunAsync(command, arguments)));
}
