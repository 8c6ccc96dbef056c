namespace Hhs.Bench.Company;

/// <summary>An app syncs its own tables through Hhs.EntityFrameworkCore, with the default settings and a connected device in every scope.</summary>
/// <remarks>That is the phase <c>scopes</c>. <see cref="EditCosts"/> and <see cref="BacklogCosts"/> are the other two.</remarks>
internal sealed class EfCoreScenario(CompanyServer server, Carers carers, int scopes, Report report)
{
    public static async Task RunAsync(TextWriter output, int scopes, int rows, TimeSpan idle, CompanyOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(scopes, 2);
        if (options.Includes("scopes")) await MeasureScopesAsync(output, scopes, rows, idle, options);
        bool isFullSize = rows >= LargeScopeRows;
        var (edits, backlogs) = isFullSize ? (Turns.Short, Turns.Long) : (Turns.Trial, Turns.Trial);
        var quiet = (isFullSize ? options.ForWarmServer() : options).With("--Care:CompareEvery=01:00:00");
        if (options.Includes("edit")) await EditCosts.RunAsync(output, Math.Min(rows, LargeScopeRows), edits, quiet);
        if (options.Includes("backlog")) await BacklogCosts.RunAsync(output, Math.Min(rows, BacklogWrites), backlogs, quiet);
    }

    private static async Task MeasureScopesAsync(TextWriter output, int scopes, int rows, TimeSpan idle, CompanyOptions options)
    {
        int groups = Math.Max(1, rows / scopes / Carers.RowsPerGroup);
        foreach (int size in options.Sizes(scopes).Where(size => size >= 2))
        {
            using var server = new CompanyServer(options, care: (size, groups));
            await server.StartAsync();   // The first start fills the tables, which must not count as the server's memory.
            await server.RestartAsync();
            await using var carers = new Carers(server, [.. Enumerable.Repeat(groups, size)]);
            await new EfCoreScenario(server, carers, size, new(output, $"{size} scopes, {size * groups * Carers.RowsPerGroup} rows")).MeasureAsync(idle);
        }
    }

    private async Task MeasureAsync(TimeSpan idle)
    {
        var fill = await Cost.MeasureAsync(server, carers.FillAsync);
        report.Row("first fill, s until all devices are done", fill.Elapsed.TotalSeconds);
        report.ProcessorTime("first fill", "s", fill, null, time => time.TotalSeconds);
        report.Row("first fill, peak MiB", fill.PeakMiB);

        await MeasureChangesAsync();
        List<TimeSpan> passes = idle == TimeSpan.Zero ? [] : await MeasureIdleAsync(idle);
        report.Row("in the end, MiB", server.Processes.Sum(process => process.WorkingSet64) / (double)(1 << 20));
        report.Row("in the end, peak MiB", Cost.PeakOf(server));

        // The baseline comes last, because it holds all rows in memory.
        List<TimeSpan> reads = [];
        for (int i = 0; i < 3; i++) reads.Add(await server.CallAsync<TimeSpan>("care/plain/read"));
        if (passes.Count > 0) report.Row("a regular pass, ms", Median(passes), "", Plain, Median(reads));
    }

    private async Task MeasureChangesAsync()
    {
        List<TimeSpan> plainSaves = [], writes = [];
        List<(TimeSpan Save, TimeSpan Arrival)> edits = [], moves = [];
        int rounds = Math.Min(scopes / 2, RoundsMax);
        for (int round = 0; round < rounds; round++)
        {
            // Each round has two carers of its own.
            int carer = round * (scopes / rounds), visit = await carers.FindVisitAsync(carer);
            writes.Add(await carers.TimeWriteAsync(carer, visit, "device"));
            edits.Add(await carers.TimeChangeAsync($"care/edit/{visit}/office", carer, visit, row => (string?)row["notes"] == "office"));
            moves.Add(await carers.TimeChangeAsync($"care/reassign/{visit}/{carer + 1}", carer + 1, visit, _ => true));
            plainSaves.Add(await server.CallAsync<TimeSpan>($"care/plain/edit/{visit}/plain"));
        }

        foreach (var (name, times) in new[] { ("an edit", edits), ("a reassignment", moves) })
        {
            report.Row($"{name} reaches the device, median ms", Median(times.Select(time => time.Arrival)), "1,000");
            report.Row($"{name} reaches the device, maximum ms", times.Max(time => time.Arrival).TotalMilliseconds, "1,000");
            report.Row($"SaveChanges of {name}, median ms", Median(times.Select(time => time.Save)), "", Plain, Median(plainSaves));
        }
        report.Row("a device's write is saved, median ms", Median(writes), "", Plain, Median(plainSaves));
        report.Row("a device's write is saved, maximum ms", writes.Max().TotalMilliseconds);
    }

    // Returns the durations of the regular passes meanwhile.
    private async Task<List<TimeSpan>> MeasureIdleAsync(TimeSpan idle)
    {
        await Task.Delay(SettlingTime);
        await server.CallAsync("care/take-passes");
        var cost = await Cost.MeasureAsync(server, () => Task.Delay(idle));
        var passes = await server.CallAsync<List<TimeSpan>>("care/take-passes");
        report.ProcessorTime($"idle with {passes.Count} passes", "% of a core", cost, null, time => 100 * time / cost.Elapsed, aim: "10");
        return passes;
    }

    private static double Median(IEnumerable<TimeSpan> times) => times.Order().ElementAt(times.Count() / 2).TotalMilliseconds;

    public static readonly string[] Phases = ["scopes", "edit", "backlog"];

    private const string Plain = "plain EF Core";
    private const int RoundsMax = 25, LargeScopeRows = 20_000, BacklogWrites = 500;

    // Meanwhile a pass finds the baseline's edits, and the runtime finishes optimizing the busiest methods.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(30);
}
