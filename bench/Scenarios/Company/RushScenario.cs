namespace Hhs.Bench.Company;

/// <summary>All devices of a company connect at once, get one change, reconnect after a restart of the server, and then stay idle.</summary>
/// <remarks>Each phase meets code that its process has never run, so its cost includes compiling. <see cref="WarmScenario"/> leaves that out.</remarks>
internal static class RushScenario
{
    public static async Task RunAsync(TextWriter output, int devices, int collections, TimeSpan idle, CompanyOptions options)
    {
        int jobs = collections - ICompany.SharedMaps;
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(collections, ICompany.SharedMaps);
        if (options.OtherBuild is not null)
        {
            await new RushComparison(new(output, $"{devices} x {collections}"), devices, jobs, options.ForColdComparison()).RunAsync();
            return;
        }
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
            await Cost.WaitUntilIdleAsync(company.Server);
            var change = await Cost.MeasureAsync(company.Server, () => company.ShareChangeAsync(device: 0));
            await company.RestartAsync();
            var reconnect = await Cost.MeasureAsync(company.Server, company.ReconnectAsync);
            return new(firstSync, change, reconnect, idle == TimeSpan.Zero ? null : await MeasureIdleAsync(company.Server, idle));
        }
    }

    private static async Task<Cost> MeasureIdleAsync(IMeasuredServer server, TimeSpan idle)
    {
        await Cost.WaitUntilIdleAsync(server);
        return await Cost.MeasureAsync(server, () => Task.Delay(idle));
    }

    private static void Print(Report report, Costs ours, Costs? theirs)
    {
        PrintPhase(report, "first sync", ours.FirstSync, theirs?.FirstSync, aim: "3x");
        report.BesideHocuspocus("first sync, peak MiB", ours.FirstSync, theirs?.FirstSync, cost => cost.PeakMiB, aim: "1,536");
        PrintPhase(report, "the first shared change", ours.Change, theirs?.Change, aim: "4x");
        PrintPhase(report, "reconnect", ours.Reconnect, theirs?.Reconnect, aim: "1.5x");
        report.BesideHocuspocus("reconnect, peak MiB", ours.Reconnect, theirs?.Reconnect, cost => cost.PeakMiB);
        if (ours.Idle is { } idle) report.ProcessorTime("idle", "% of a core", idle, null, time => 100 * time / idle.Elapsed, aim: "5");
    }

    private static void PrintPhase(Report report, string phase, Cost ours, Cost? theirs, string aim)
    {
        report.ProcessorTime(phase, "s", ours, theirs, time => time.TotalSeconds, aim);
        report.BesideHocuspocus($"{phase}, s until all devices are done", ours, theirs, cost => cost.Elapsed.TotalSeconds);
        report.Work(phase, ours, operations: 1);
    }

    private sealed record Costs(Cost FirstSync, Cost Change, Cost Reconnect, Cost? Idle);
}
