using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>The office and three devices write at random, between outages and crashes. Then the faults end, and the <see cref="Oracle"/> judges.</summary>
/// <remarks>Steps overlap with the sync, so two runs of a seed differ. The short waits only vary that overlap: no verdict depends on them.</remarks>
internal sealed class SeededRun : IAsyncDisposable
{
    private readonly Script _script;
    private readonly Deployment _deployment;
    private readonly Office _office;
    private readonly Device[] _devices;
    private readonly Scenes _scenes;
    private readonly Waits _waits;
    private string[] _differences = [];

    public SeededRun(Provider provider, int instances, int seed)
    {
        _script = new(seed);
        bool forgetsOften = seed % 3 == 0;
        _deployment = new(provider, instances) { ForgetHistoryEvery = forgetsOften ? TimeSpan.FromSeconds(2) : TimeSpan.FromDays(7) };
        _office = new(_deployment, _script);
        _devices = [new("Ann's phone", 1, _script), new("Ann's tablet", 1, _script), new("Bob's phone", 2, _script)];
        foreach (var device in _devices) device.IsHistoryForgotten = forgetsOften;
        (_scenes, _waits) = (new(_deployment, _office, _devices, _script), new(_deployment));
    }

    private Random Random => _script.Steps;

    /// <summary>Runs rounds of some writes and one fault. The first fault is a crash between the database's commit and the store's.</summary>
    /// <remarks>The rounds after the second also have a scene, so a short run stays short.</remarks>
    public Task RunAsync(int rounds) => PlayAndJudgeAsync(async () =>
    {
        for (int round = 0; round < rounds; round++)
        {
            await WorkAsync(steps: 15);
            if (round >= 2) await _scenes.PlayAsync(_script.Seed + round);
            await (round == 0 ? StrikeAsync(new(Moment.AfterReceiptCommits, 0, isCrash: true)) : AnyFaultAsync());
            await Oracle.AssertOrdersHaveLinesAsync(_deployment);
        }
        await WorkAsync(steps: 10);
        await SettleAsync();
        await Oracle.AssertOrdersHaveLinesAsync(_deployment);
    });

    /// <summary>Runs no faults, and only transactions that try to take over another user's rows. Each is decided before the next.</summary>
    public Task RunTakeoversAsync(int count) => PlayAndJudgeAsync(async () =>
    {
        // Without this, a server that refuses everything would pass.
        var (ann, free) = (_devices[0], $"{ProjectTables.Free}1");
        await new ProjectWriter(ann, _script).ReplaceAsync(free);
        await _waits.ForSyncAsync([ann]);
        Assert.Equal(ann.Worker, (await Oracle.ReadAsync(_deployment)).Projects.OwnerOf(free));
        for (int i = 0; i < count; i++)
        {
            var device = AnyDevice();
            await new ProjectWriter(device, _script).WriteAsync();
            await _waits.ForSyncAsync([device]);
        }
        await SyncAllAsync();
    });

    public async ValueTask DisposeAsync()
    {
        foreach (var device in _devices) await device.DisposeAsync();
        await _deployment.DisposeAsync();
    }

    private async Task PlayAndJudgeAsync(Func<Task> play)
    {
        try
        {
            await StartAsync();
            await play();
            var faults = await (await Oracle.ReadAsync(_deployment)).JudgeAsync(_devices, _office, _script);
            Assert.True(faults.Count == 0, string.Join('\n', faults));
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"seed {_script.Seed}: {failure.Message}\n{await DescribeAsync()}", failure);
        }
    }

    private async Task StartAsync()
    {
        await _office.FillAsync(_devices);
        await _deployment.StartAsync();
        foreach (var device in _devices)
        {
            device.ConnectTo(AnyInstance());
            await device.RestartAsync();
        }
        await SyncAllAsync();
    }

    private async Task WorkAsync(int steps)
    {
        for (int i = 0; i < steps; i++)
        {
            var device = AnyDevice();
            await (Random.Next(20) switch
            {
                < 9 => device.ActAsync(),
                < 14 => _office.ActAsync(AnyInstance()),
                < 16 => ConnectAsync(device, null),
                < 19 => ConnectAsync(device, AnyInstance()),
                _ => RestartAsync(device),
            });
        }
    }

    private Task AnyFaultAsync()
    {
        var moment = Random.GetItems(Enum.GetValues<Moment>(), 1)[0];
        int skipped = Random.Next(moment == Moment.BeforeCommand ? 60 : 3);
        return Random.Next(8) switch
        {
            < 3 => StrikeAsync(new(moment, skipped, isCrash: true)),
            < 5 => StrikeAsync(new(moment, skipped, isCrash: false)),
            5 => OutageAsync(),
            _ => ForgetAsync(),
        };
    }

    private async Task ConnectAsync(Device device, Instance? instance)
    {
        _script.Note($"{device} {(instance is null ? "goes offline" : "syncs")}");
        if (instance != device.Instance) device.ConnectTo(instance);
        if (instance is not null) await device.SyncAsync(ShortWait);
    }

    private Task RestartAsync(Device device)
    {
        _script.Note($"{device} restarts");
        return device.RestartAsync();
    }

    // A device writes until the trap strikes. It may be offline afterwards, with a write that only the tables have.
    private async Task StrikeAsync(Trap trap)
    {
        var (device, instance, goesOffline, forgets) = (AnyDevice(), AnyInstance(), Random.Next(2) == 0, Random.Next(3) == 0);
        bool transacts = Random.Next(2) == 0;
        _script.Note($"next fault: {trap}");
        _deployment.Trap = trap;
        device.ConnectTo(instance);
        while (!trap.Struck.Task.IsCompleted)
        {
            await (transacts ? device.TransactAsync() : device.AddOwnStepAsync());
            await (transacts ? device.TransactAsync() : device.EditOwnJobAsync(_script.Pick(["notes", "remarks"])!));
            await _waits.ForAsync(Task.WhenAny(trap.Struck.Task, device.SyncAsync(Hang.Wait * 2)), $"{device} syncs");
        }
        _script.Note("the fault has struck");
        _deployment.Trap = null;
        if (goesOffline) await ConnectAsync(device, null);
        if (trap.IsCrash) await ReplaceCrashedAsync();
        await _deployment.ExpireLeasesAsync();
        if (forgets) await ForgetAsync(device.Worker);
    }

    private async Task ReplaceCrashedAsync()
    {
        string folder = await _deployment.RemoveCrashedAsync();
        _script.Note("the crashed instance is gone");
        for (int i = 0; i < 3; i++) await AnyDevice().ActAsync();
        await _deployment.AddAsync(folder);
        _script.Note("a new instance has started");
        foreach (var device in _devices.Where(device => device.Instance is { HasCrashed: true })) device.ConnectTo(_deployment.Instances[^1]);
    }

    private async Task OutageAsync()
    {
        _script.Note("the database goes down");
        _deployment.SetDatabaseDown(true);
        await WorkAsync(steps: 8);
        _deployment.SetDatabaseDown(false);
        _script.Note("the database is back");
        await _deployment.ExpireLeasesAsync();
    }

    private Task ForgetAsync() => ForgetAsync(AnyDevice().Worker);

    private Task ForgetAsync(int worker)
    {
        _script.Note($"the history of worker {worker} is forgotten");
        foreach (var device in _devices.Where(device => device.Worker == worker)) device.IsHistoryForgotten = true;
        var maps = AnyInstance().Server.Services.GetRequiredKeyedService<IReplicatedMaps<JsonObject>>("workers");
        // In a cluster, a call can be lost with the crashed instance, and must then be repeated.
        return Eventually.Holds(async () => await Record.ExceptionAsync(() => maps.ForgetHistoryAsync($"{worker}")) is null, "the history is forgotten");
    }

    private async Task SettleAsync()
    {
        _script.Note("the faults end");
        foreach (var device in _devices) device.ConnectTo(AnyInstance());
        await SyncAllAsync();
        foreach (var device in _devices) await device.EditOwnJobAsync("notes");
        await SyncAllAsync();

        // A sync reconnects, which causes a comparison. The package must find this change by itself.
        _script.Note("the office renames all customers");
        await _office.RenameCustomersAsync();
        await WhenDevicesEqualQueriesAsync();
    }

    private async Task SyncAllAsync()
    {
        await _waits.ForSyncAsync(_devices);
        await WhenDevicesEqualQueriesAsync();
    }

    private Task WhenDevicesEqualQueriesAsync() => Eventually.Holds(async () =>
    {
        var oracle = await Oracle.ReadAsync(_deployment);
        _differences = [.. (await Task.WhenAll(_devices.Select(oracle.DifferencesAsync))).SelectMany(lines => lines)];
        await _waits.AssertNotPausedAsync();
        Assert.Empty(oracle.Projects.Judge());
        return _differences.Length == 0;
    }, "each device equals its queries");

    private async Task<string> DescribeAsync()
    {
        if (_deployment.IsDatabaseDown) _deployment.SetDatabaseDown(false);
        List<string> lines = [.. _differences, "Steps:", $"{_script}", "Tables:", .. (await Oracle.ReadAsync(_deployment)).Audits.Select(audit => $"{audit}")];
        foreach (var device in _devices)
        {
            lines.AddRange(device.Warnings.TakeLast(10).Select(warning => $"{device} has logged: {warning}"));
            await Record.ExceptionAsync(async () =>
            {
                var state = await device.Rows.SyncStatesAsync().FirstAsync();
                lines.Add($"{device} is {state.Status} with {state.Unsaved} unsaved writes. {state.Trouble}");
                lines.AddRange((await device.Rows.RejectedAsync()).Select(row => $"{row}"));
            });
        }
        var warnings = _deployment.Log.Lines.Where(line => line.Level >= LogLevel.Warning && !line.Text.Contains(Faults.Message, StringComparison.Ordinal));
        return string.Join('\n', [.. lines, "Log:", .. warnings.Select(line => line.Text.Split('\n')[0]).Distinct().TakeLast(30)]);
    }

    private Device AnyDevice() => _devices[Random.Next(_devices.Length)];

    private Instance AnyInstance() => _deployment.Instances[Random.Next(_deployment.Instances.Count)];

    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(300);
}
