using System.Diagnostics;

namespace Hhs.Bench.Company;

/// <summary>The cost of some work for a server.</summary>
/// <param name="Elapsed">The time on the clock. Devices share the server's processors, so it is too long for a crowd.</param>
/// <param name="Processor">The processor time of all instances.</param>
/// <param name="Database">The processor time of PostgreSQL, or zero.</param>
/// <param name="PeakMiB">The sum of the instances' peak memory since their start.</param>
internal sealed record Cost(TimeSpan Elapsed, TimeSpan Processor, TimeSpan Database, double PeakMiB)
{
    public static async Task<Cost> MeasureAsync(IMeasuredServer server, Func<Task> work)
    {
        var (processor, database) = (ProcessorTime(server), server.DatabaseTime);
        var clock = Stopwatch.StartNew();
        await work();
        return new(clock.Elapsed, ProcessorTime(server) - processor, server.DatabaseTime - database, PeakOf(server));
    }

    public static double PeakOf(IMeasuredServer server) => Refreshed(server).Sum(process => process.PeakWorkingSet64) / (double)(1 << 20);

    private static TimeSpan ProcessorTime(IMeasuredServer server) => new(Refreshed(server).Sum(process => process.TotalProcessorTime.Ticks));

    private static IEnumerable<Process> Refreshed(IMeasuredServer server)
    {
        foreach (var process in server.Processes)
        {
            process.Refresh();
            yield return process;
        }
    }
}

/// <summary>The processes whose cost is measured.</summary>
internal interface IMeasuredServer
{
    IEnumerable<Process> Processes { get; }

    /// <summary>The processor time that a separate database has used so far.</summary>
    TimeSpan DatabaseTime { get; }
}
