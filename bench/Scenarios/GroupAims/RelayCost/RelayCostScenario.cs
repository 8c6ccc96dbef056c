using System.Diagnostics;
using Hhs.Bench.Company;
using Hhs.Bench.Peers;

namespace Hhs.Bench.GroupAims;

/// <summary>Compares a write's processor time on a group's relay with that on Hocuspocus, and with its floor. See bench/README.md#a-groups-relay.</summary>
internal static class RelayCostScenario
{
    public static async Task<int> RunAsync(TextWriter output, RelayCostOptions options)
    {
        if ((options.FindError() ?? (options.IsAlone ? null : await Library.InstallAsync(Console.Error))) is { } error)
        {
            Console.Error.WriteLine(error);
            return 2;
        }

        // The relay optimizes each method at its first call. Tiered compilation would go on in bursts for minutes.
        Environment.SetEnvironmentVariable("DOTNET_TieredCompilation", "0");
        var temporary = Directory.CreateTempSubdirectory("hhs-bench-");
        try
        {
            var crowd = await MeasureAsync(options, Path.Combine(temporary.FullName, "crowd"), options.Devices, options.Writes);
            var lone = await MeasureAsync(options, Path.Combine(temporary.FullName, "lone"), devices: 1, options.LoneWrites);
            Comparison.PrintTo(output,
            [
                new($"a write on the relay while {options.Devices} devices write, ms", "0.5 x", crowd.Relay, ("Hocuspocus", crowd.Hocuspocus)),
                new("a lone final write on the relay, ms", "4 x", lone.Relay, ("floor", lone.RelayFloor), ("Hocuspocus", lone.Hocuspocus)),
                new("a lone final write on its device, ms", "4 x", lone.Devices, ("floor", lone.DeviceFloor)),
            ]);
            return 0;
        }
        finally
        {
            temporary.Delete(recursive: true);
        }
    }

    // The sides take turns, because a machine's speed drifts.
    private static async Task<Costs> MeasureAsync(RelayCostOptions options, string folder, int devices, int writesPerDevice)
    {
        await using var group = await WritingGroup.StartAsync(folder, devices);
        await using var hocuspocus = options.IsAlone ? null : await StartHocuspocusAsync(devices);
        var (costs, writes) = (new Costs(), devices * writesPerDevice);
        for (int round = -WarmUpRounds; round < options.Rounds; round++)
        {
            var counted = round < 0 ? new Costs() : costs;
            var floor = WriteFloor.Measure(folder);
            counted.RelayFloor.Add(floor.OfRelay);
            counted.DeviceFloor.Add(floor.OfDevice);

            var before = Environment.CpuUsage.TotalTime;
            counted.Relay.Add(await TimeOfAsync(group.Relay, () => group.WriteAsync(writesPerDevice)) / writes);
            counted.Devices.Add((Environment.CpuUsage.TotalTime - before).TotalMilliseconds / writes);
            if (hocuspocus is null) continue;
            counted.Hocuspocus.Add(await TimeOfAsync(hocuspocus.Processes.Single(), () => hocuspocus.WriteSharedAsync(devices, writesPerDevice)) / writes);
        }
        return costs;
    }

    private static async Task<HocuspocusCompany> StartHocuspocusAsync(int devices)
    {
        var hocuspocus = new HocuspocusCompany(devices, jobsPerDevice: 0);
        await hocuspocus.PrepareAsync();
        await hocuspocus.FirstSyncAsync();
        return hocuspocus;
    }

    private static async Task<double> TimeOfAsync(Process server, Func<Task> work)
    {
        server.Refresh();
        var before = server.TotalProcessorTime;
        await work();
        server.Refresh();
        return (server.TotalProcessorTime - before).TotalMilliseconds;
    }

    private const int WarmUpRounds = 2;

    /// <summary>The milliseconds for one write, in each round.</summary>
    private sealed class Costs
    {
        public Figures Relay { get; } = new();

        public Figures Devices { get; } = new();

        public Figures Hocuspocus { get; } = new();

        public Figures RelayFloor { get; } = new();

        public Figures DeviceFloor { get; } = new();
    }
}
