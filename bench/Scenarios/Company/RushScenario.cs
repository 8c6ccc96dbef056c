namespace Hhs.Bench.Company;

/// <summary>All devices of a company connect at once, get one change, reconnect after a restart of the server, and then stay idle.</summary>
/// <remarks>Both syncs meet a new process, so their cost includes loading and compiling its code.</remarks>
internal static class RushScenario
{
    public static async Task RunAsync(TextWriter output, int devices, int collections, TimeSpan idle, CompanyOptions options)
    {
        int jobs = collections - ICompany.SharedMaps;
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(collections, ICompany.SharedMaps);
        bool hasHocuspocus = await options.InstallHocuspocusAsync();
        double? costOfTenth = null;
        foreach (int size in options.Sizes(devices))
        {
            var ours = await MeasureAsync(new HhsCompany(size, jobs, options), idle);
            var theirs = hasHocuspocus ? await MeasureAsync(new HocuspocusCompany(size, jobs), TimeSpan.Zero) : null;
            var report = new Report(output, $"{size} x {collections}");
            Print(report, ours, theirs);

            double costPerDevice = ours.FirstSync.Processor.TotalMilliseconds / size;
            report.Row("first sync, processor ms for each device", costPerDevice, costOfTenth is null ? "" : "1.3x", "a tenth", costOfTenth);
            costOfTenth = costPerDevice;
        }
    }

    private static async Task<Costs> MeasureAsync(ICompany company, TimeSpan idle)
    {
        await using (company)
        {
            await company.PrepareAsync();
            var firstSync = await Cost.MeasureAsync(company.Server, company.FirstSyncAsync);
            var change = await Cost.MeasureAsync(company.Server, company.ShareChangeAsync);
            await company.RestartAsync();
            var reconnect = await Cost.MeasureAsync(company.Server, company.ReconnectAsync);
            return new(firstSync, change, reconnect, idle == TimeSpan.Zero ? null : await MeasureIdleAsync(company.Server, idle));
        }
    }

    // After a rush, the runtime goes on optimizing its busiest methods for some seconds. That is no cost of idle devices.
    private static async Task<Cost> MeasureIdleAsync(IMeasuredServer server, TimeSpan idle)
    {
        await Task.Delay(SettlingTime);
        return await Cost.MeasureAsync(server, () => Task.Delay(idle));
    }

    private static void Print(Report report, Costs ours, Costs? theirs)
    {
        PrintPhase(report, "first sync", ours.FirstSync, theirs?.FirstSync, aim: "2x");
        report.BesideHocuspocus("first sync, peak MiB", ours.FirstSync, theirs?.FirstSync, cost => cost.PeakMiB, aim: "1,536");
        PrintPhase(report, "one shared change", ours.Change, theirs?.Change, aim: "");
        PrintPhase(report, "reconnect", ours.Reconnect, theirs?.Reconnect, aim: "0.5x");
        report.BesideHocuspocus("reconnect, peak MiB", ours.Reconnect, theirs?.Reconnect, cost => cost.PeakMiB);
        if (ours.Idle is { } idle) report.ProcessorTime("idle", "% of a core", idle, null, time => 100 * time / idle.Elapsed, aim: "5");
    }

    private static void PrintPhase(Report report, string phase, Cost ours, Cost? theirs, string aim)
    {
        report.ProcessorTime(phase, "s", ours, theirs, time => time.TotalSeconds, aim);
        report.BesideHocuspocus($"{phase}, s until all devices are done", ours, theirs, cost => cost.Elapsed.TotalSeconds);
    }

    private sealed record Costs(Cost FirstSync, Cost Change, Cost Reconnect, Cost? Idle);

    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(15);
}
