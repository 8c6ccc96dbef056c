using System.Diagnostics;

namespace Hhs.Bench.Company;

/// <summary>Live changes on a server that has compiled and optimized its code, as in daily operation.</summary>
/// <remarks>
/// <para>
/// The speed of a virtual machine changes from second to second. So this library and Hocuspocus take short turns, and two builds work at the same time.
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
    public static readonly string[] Phases = ["change", "first", "own", "shared"];

    public static async Task RunAsync(TextWriter output, int devices, int writers, int turns, CompanyOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(writers, devices);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(turns);
        options = options.ForWarmServer();
        await using var ours = new HhsCompany(devices, jobsPerDevice: 1, options);
        await using var theirs = await CreateBaselineAsync(devices, options);
        List<ICompany> companies = theirs is null ? [ours] : [ours, theirs];
        // Timers start at the first sync, so two builds must have it at the same time.
        await RunOnAllAsync(companies, company => company.PrepareAsync());
        await RunOnAllAsync(companies, company => company.FirstSyncAsync());

        var report = new Report(output, $"{devices} devices");
        foreach (var phase in PhasesFor(devices, writers, turns, options.ChangeInterval).Where(phase => options.Includes(phase.Key)))
        {
            var results = await MeasureAsync(phase, companies, turns);
            if (theirs is HhsCompany) PrintOtherBuild(report, phase, results[ours], results[theirs]);
            else Print(report, phase, results[ours], theirs is null ? null : results[theirs]);
        }
    }

    private static async Task<ICompany?> CreateBaselineAsync(int devices, CompanyOptions options)
    {
        if (options.OtherBuild is { } other) return new HhsCompany(devices, jobsPerDevice: 1, other);
        return await options.InstallHocuspocusAsync() ? new HocuspocusCompany(devices, jobsPerDevice: 1) : null;
    }

    // Single changes come first, because sustained writes use up the rate limit of marks.
    private static IEnumerable<Phase> PhasesFor(int devices, int writers, int turns, TimeSpan interval)
    {
        yield return new("change", "a change that all read", "3x", Writes: 1, (company, _) => company.ShareChangeAsync(device: 0), interval);
        // Each turn needs a device that has not written yet.
        if (devices > WarmUpTurns + turns)
            yield return new("first", "a device's first write", "4x", Writes: 1, (company, turn) => company.ShareChangeAsync(1 + turn), interval);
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
        List<ICompany> order = turn % 2 == 0 ? companies : [.. Enumerable.Reverse(companies)];
        await RunOnAllAsync(order, RunTurnAsync);
        await interval;
        return elapsed;

        async Task RunTurnAsync(ICompany company)
        {
            var clock = Stopwatch.StartNew();
            await phase.TurnAsync(company, turn);
            lock (elapsed) elapsed[company] = clock.Elapsed;
        }
    }

    private static async Task RunOnAllAsync(List<ICompany> companies, Func<ICompany, Task> step)
    {
        if (companies.TrueForAll(company => company is HhsCompany)) await Task.WhenAll(companies.Select(step));
        else foreach (var company in companies) await step(company);
    }

    private static async Task<Dictionary<ICompany, Cost>> ReadTotalsAsync(List<ICompany> companies)
    {
        Dictionary<ICompany, Cost> totals = [];
        foreach (var company in companies) totals[company] = await Cost.ReadTotalAsync(company.Server);
        return totals;
    }

    private static void Print(Report report, Phase phase, List<Cost> ours, List<Cost>? theirs)
    {
        PrintProcessorTime(report, phase, phase.Aim, ours, "Hocuspocus", theirs);
        report.Row($"{phase.Name}, {phase.SpeedUnit}", phase.SpeedOf(ours), aim: "", "Hocuspocus", theirs is null ? null : phase.SpeedOf(theirs));
        double databaseMs = ours.Average(cost => cost.Database.TotalMilliseconds / phase.Writes);
        if (databaseMs > 0) report.Row($"{phase.Name}, PostgreSQL's processor ms each", databaseMs);
        report.Work(phase.Name, ours, phase.Writes);
    }

    private static void PrintOtherBuild(Report report, Phase phase, List<Cost> ours, List<Cost> other)
    {
        PrintProcessorTime(report, phase, aim: "", ours, "other build", other);
        report.Work(phase.Name, ours, phase.Writes);
        report.Work($"{phase.Name} in the other build", other, phase.Writes);
    }

    private static void PrintProcessorTime(Report report, Phase phase, string aim, List<Cost> ours, string baseline, List<Cost>? theirs)
    {
        var ratio = theirs is null ? null : PairedRatio.Of(ours, theirs);
        report.Row($"{phase.Name}, processor ms each", ours.Average(phase.ProcessorMs), aim, baseline, theirs?.Average(phase.ProcessorMs), ratio);
    }

    /// <summary>Repeatable work. Each turn makes <c>Writes</c> writes, and gets its number. A server's turns are at least <c>Interval</c> apart.</summary>
    private sealed record Phase(string Key, string Name, string Aim, int Writes, Func<ICompany, int, Task> TurnAsync, TimeSpan Interval = default)
    {
        public string SpeedUnit => Writes == 1 ? "ms until all have it" : "in a second";

        public double SpeedOf(List<Cost> turns)
        {
            double seconds = turns.Average(turn => turn.Elapsed.TotalSeconds);
            return Writes == 1 ? 1000 * seconds : Writes / seconds;
        }

        public double ProcessorMs(Cost turn) => turn.Processor.TotalMilliseconds / Writes;
    }

    private const int WarmUpTurns = 4;   // Devices confirm their first few changes singly.
    private const int OwnRun = 10, SharedRun = 4;   // The writes that a device makes in a turn.
}
