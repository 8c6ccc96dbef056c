using System.Diagnostics;
using Hhs.CompanyApp;

namespace Hhs.Bench.Company;

/// <summary>The cost of some work for a server.</summary>
/// <param name="Elapsed">The time on the clock. Devices share the server's processors, so it is too long for a crowd.</param>
/// <param name="Processor">The processor time of all instances.</param>
/// <param name="Database">The processor time of PostgreSQL, or zero.</param>
/// <param name="PeakMiB">The sum of the instances' peak memory since their start.</param>
internal sealed record Cost(TimeSpan Elapsed, TimeSpan Processor, TimeSpan Database, double PeakMiB)
{
    /// <summary>The counts of the work, or null if the server has none.</summary>
    public WorkDone? Work { get; init; }

    public static Cost operator +(Cost first, Cost next) =>
        new(first.Elapsed + next.Elapsed, first.Processor + next.Processor, first.Database + next.Database, next.PeakMiB)
        {
            Work = first.Work is null ? null : first.Work + next.Work!,
        };

    public static async Task<Cost> MeasureAsync(IMeasuredServer server, Func<Task> work)
    {
        var before = await ReadTotalAsync(server);
        var clock = Stopwatch.StartNew();
        await work();
        var elapsed = clock.Elapsed;
        return (await ReadTotalAsync(server)).Since(before, elapsed);
    }

    /// <summary>Returns the cost since the server's start, without an elapsed time.</summary>
    public static async Task<Cost> ReadTotalAsync(IMeasuredServer server) =>
        new(TimeSpan.Zero, ProcessorTime(server), server.DatabaseTime, PeakOf(server)) { Work = await server.ReadWorkAsync() };

    /// <summary>Returns the difference between this total and an earlier one.</summary>
    public Cost Since(Cost earlier, TimeSpan elapsed) =>
        new(elapsed, Processor - earlier.Processor, Database - earlier.Database, PeakMiB) { Work = Work is null ? null : Work - earlier.Work! };

    /// <summary>Waits until a phase has no more effects, such as the optimizing of its busiest code. It gives up after half a minute.</summary>
    public static async Task WaitUntilIdleAsync(IMeasuredServer server)
    {
        int idleSamples = 0;
        for (int sample = 0; sample < IdleSamplesMax && idleSamples < IdleSamplesMin; sample++)
        {
            var before = ProcessorTime(server);
            await Task.Delay(IdleSample);
            bool isIdle = ProcessorTime(server) - before < IdleSample / 5;
            idleSamples = isIdle ? idleSamples + 1 : 0;
        }
    }

    public static double PeakOf(IMeasuredServer server) => Refreshed(server).Sum(process => process.PeakWorkingSet64) / (double)(1 << 20);

    public static TimeSpan ProcessorTime(IMeasuredServer server) => new(server.Processes.Sum(process => ProcessorClock.Read(process).Ticks));

    private static IEnumerable<Process> Refreshed(IMeasuredServer server)
    {
        foreach (var process in server.Processes)
        {
            process.Refresh();
            yield return process;
        }
    }

    // Devices and sockets put some work off for two seconds.
    private const int IdleSamplesMin = 5, IdleSamplesMax = 60;
    private static readonly TimeSpan IdleSample = TimeSpan.FromMilliseconds(500);
}

/// <summary>The processes whose cost is measured.</summary>
internal interface IMeasuredServer
{
    IEnumerable<Process> Processes { get; }

    /// <summary>The processor time that a separate database has used so far.</summary>
    TimeSpan DatabaseTime { get; }

    /// <summary>Returns the work since the server's start, or null if the server does not count it.</summary>
    Task<WorkDone?> ReadWorkAsync();
}
