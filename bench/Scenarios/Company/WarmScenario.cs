using System.Diagnostics;

namespace Hhs.Bench.Company;

/// <summary>Live changes on a server that has compiled and optimized its code, as in daily operation.</summary>
/// <remarks>
/// <para>
/// All servers run at once, each with devices of its own, and take short turns in rounds. So a change in the machine's speed affects them alike.
/// Single changes come at a fixed interval. A processor time is the mean over all turns and the pauses between them.
/// So it includes the work that is put off or periodic, such as confirmations, pings and saving.
/// </para>
/// <para>
/// Two things would fall into some turns only. Tiered compilation goes on in bursts for minutes, so the server optimizes each method at its first call.
/// That code lacks the gains of dynamic PGO. The regular check of access is put off, and <see cref="RushScenario"/> has its cost, as that of idling.
/// </para>
/// </remarks>
internal static class WarmScenario
{
    public static async Task RunAsync(TextWriter output, int devices, int writers, int turns, CompanyOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(writers, devices);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(turns);
        options = options.ForWarmServer();
        await using var ours = new HhsCompany(devices, jobsPerDevice: 1, options);
        await using var otherBuild = options.OtherBuild is { } other ? new HhsCompany(devices, jobsPerDevice: 1, other) : null;
        await using var theirs = await options.InstallHocuspocusAsync() ? new HocuspocusCompany(devices, jobsPerDevice: 1) : null;
        List<ICompany> companies = [.. new ICompany?[] { ours, otherBuild, theirs }.OfType<ICompany>()];
        foreach (var company in companies)
        {
            await company.PrepareAsync();
            await company.FirstSyncAsync();
        }

        var report = new Report(output, $"{devices} devices");
        foreach (var phase in PhasesFor(devices, writers, turns, options.ChangeInterval).Where(phase => options.Includes(phase.Key)))
        {
            var results = await MeasureAsync(phase, companies, turns);
            Print(report, phase, results[ours], theirs is null ? null : results[theirs]);
            if (otherBuild is not null) PrintOtherBuild(report, phase, results[ours], results[otherBuild]);
        }
    }

    // Single changes come first, because sustained writes use up the rate limit of marks.
    private static IEnumerable<Phase> PhasesFor(int devices, int writers, int turns, TimeSpan interval)
    {
        yield return new("change", "a change that all read", "3x", Writes: 1, (company, _) => company.ShareChangeAsync(device: 0)) { Interval = interval };
        // Each turn needs a device that has not written yet.
        if (devices > WarmUpTurns + turns)
            yield return new("first", "a device's first write", "4x", Writes: 1, (company, turn) => company.ShareChangeAsync(1 + turn)) { Interval = interval };
        if (writers == 0) yield break;
        yield return new("own", $"{writers} write to own maps", "4x", writers * OwnRun, (company, _) => company.WriteOwnAsync(writers, OwnRun));
        yield return new("shared", $"{writers} write to one map", "1.5x", writers * SharedRun, (company, _) => company.WriteSharedAsync(writers, SharedRun));
    }

    private static async Task<Dictionary<ICompany, List<Cost>>> MeasureAsync(Phase phase, List<ICompany> companies, int turns)
    {
        var costs = companies.ToDictionary(company => company, _ => new List<Cost>());
        var before = await ReadTotalsAsync(companies);
        for (int turn = 0; turn < WarmUpTurns + turns; turn++)
        {
            var elapsed = await RunRoundAsync(phase, companies, turn);
            var after = await ReadTotalsAsync(companies);
            if (turn >= WarmUpTurns) companies.ForEach(company => costs[company].Add(after[company].Since(before[company], elapsed[company])));
            before = after;
        }
        return costs;
    }

    // The order changes, because the first server of a round finds the processor's caches cold.
    private static async Task<Dictionary<ICompany, TimeSpan>> RunRoundAsync(Phase phase, List<ICompany> companies, int turn)
    {
        Dictionary<ICompany, TimeSpan> elapsed = [];
        var interval = Task.Delay(phase.Interval);
        int first = turn % companies.Count;
        foreach (var company in companies[first..].Concat(companies[..first]))
        {
            var clock = Stopwatch.StartNew();
            await phase.TurnAsync(company, turn);
            elapsed[company] = clock.Elapsed;
        }
        await interval;
        return elapsed;
    }

    private static async Task<Dictionary<ICompany, Cost>> ReadTotalsAsync(List<ICompany> companies)
    {
        Dictionary<ICompany, Cost> totals = [];
        foreach (var company in companies) totals[company] = await Cost.ReadTotalAsync(company.Server);
        return totals;
    }

    private static void Print(Report report, Phase phase, List<Cost> ours, List<Cost>? theirs)
    {
        PrintTimes(report, phase, phase.Aim, ours, "Hocuspocus", theirs);
        double databaseMs = ours.Average(cost => cost.Database.TotalMilliseconds / phase.Writes);
        if (databaseMs > 0) report.Row($"{phase.Name}, PostgreSQL's processor ms each", databaseMs);
        report.Work(phase.Name, ours.Aggregate((sum, next) => sum + next), ours.Count * phase.Writes);
    }

    private static void PrintOtherBuild(Report report, Phase phase, List<Cost> ours, List<Cost> other)
    {
        PrintTimes(report, phase, aim: "", ours, "other build", other);
        report.Work($"{phase.Name} in the other build", other.Aggregate((sum, next) => sum + next), other.Count * phase.Writes);
    }

    private static void PrintTimes(Report report, Phase phase, string aim, List<Cost> ours, string baseline, List<Cost>? theirs)
    {
        var ratio = theirs is null ? null : PairedRatio.Of(ours, theirs);
        report.Row($"{phase.Name}, processor ms each", ours.Average(phase.ProcessorMs), aim, baseline, theirs?.Average(phase.ProcessorMs), ratio);
        report.Row($"{phase.Name}, {phase.SpeedUnit}", ours.Average(phase.SpeedOf), aim: "", baseline, theirs?.Average(phase.SpeedOf));
    }

    /// <summary>Repeatable work. Each turn makes <c>Writes</c> writes, and gets its number.</summary>
    private sealed record Phase(string Key, string Name, string Aim, int Writes, Func<ICompany, int, Task> TurnAsync)
    {
        /// <summary>The minimum time between two turns of a server.</summary>
        public TimeSpan Interval { get; init; }

        public string SpeedUnit => Writes == 1 ? "ms until all have it" : "in a second";

        public double SpeedOf(Cost turn) => Writes == 1 ? turn.Elapsed.TotalMilliseconds : Writes / turn.Elapsed.TotalSeconds;

        public double ProcessorMs(Cost turn) => turn.Processor.TotalMilliseconds / Writes;
    }

    private const int WarmUpTurns = 4;   // Devices confirm their first few changes at once.
    private const int OwnRun = 10, SharedRun = 4;   // The writes that a device makes in a turn.
}
