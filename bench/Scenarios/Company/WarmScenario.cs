using System.Diagnostics;
using Hhs.Bench.Peers;

namespace Hhs.Bench.Company;

/// <summary>Live changes on a server that has compiled and optimized its code, as in daily operation.</summary>
/// <remarks>
/// <para>
/// All servers run at once, each with devices of its own, and take short turns. So a change in the machine's speed affects them alike.
/// A turn's cost lasts until the same server's next turn, so it includes the work that the server or its devices put off.
/// A figure is the median of the turns, and the ratio between two builds comes with its spread.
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
        foreach (var phase in PhasesFor(devices, writers, turns))
        {
            var results = await MeasureAsync(phase, companies, turns);
            Print(report, phase, results[ours], theirs is null ? null : results[theirs]);
            if (otherBuild is not null) PrintOtherBuild(report, phase, results[ours], results[otherBuild]);
        }
    }

    private static IEnumerable<Phase> PhasesFor(int devices, int writers, int turns)
    {
        if (writers > 0) yield return new($"{writers} write to own maps", "4x", writers * OwnRun, (company, _) => company.WriteOwnAsync(writers, OwnRun));
        yield return new("a change that all read", "3x", Writes: 1, (company, _) => company.ShareChangeAsync(device: 0));
        // Each turn needs a device that has not written yet.
        if (devices > WarmUpTurns + turns) yield return new("a device's first write", "4x", Writes: 1, (company, turn) => company.ShareChangeAsync(1 + turn));
        if (writers == 0) yield break;
        yield return new($"{writers} write to one map", "1.5x", writers * SharedRun, (company, _) => company.WriteSharedAsync(writers, SharedRun));
    }

    private static async Task<Dictionary<ICompany, List<Cost>>> MeasureAsync(Phase phase, List<ICompany> companies, int turns)
    {
        var series = companies.ToDictionary(company => company, company => new TurnSeries(company.Server));
        for (int turn = 0; turn < WarmUpTurns + turns; turn++)
        {
            var rest = Task.Delay(RoundMin);
            foreach (var company in companies) await series[company].RunTurnAsync(() => phase.TurnAsync(company, turn));
            await rest;
        }
        foreach (var each in series.Values) await each.EndTurnAsync();
        return companies.ToDictionary(company => company, company => series[company].Costs[WarmUpTurns..]);
    }

    private static void Print(Report report, Phase phase, List<Cost> ours, List<Cost>? theirs)
    {
        report.Row($"{phase.Name}, processor ms each", Median(ours, phase.ProcessorMs), phase.Aim, "Hocuspocus", Theirs(phase.ProcessorMs));
        report.Row($"{phase.Name}, {phase.SpeedUnit}", Median(ours, phase.SpeedOf), aim: "", "Hocuspocus", Theirs(phase.SpeedOf));
        double databaseMs = Median(ours, cost => cost.Database.TotalMilliseconds / phase.Writes);
        if (databaseMs > 0) report.Row($"{phase.Name}, PostgreSQL's processor ms each", databaseMs);
        report.Work(phase.Name, ours.Aggregate((sum, next) => sum + next), ours.Count * phase.Writes);

        double? Theirs(Func<Cost, double> figure) => theirs is null ? null : Median(theirs, figure);
    }

    private static void PrintOtherBuild(Report report, Phase phase, List<Cost> ours, List<Cost> other)
    {
        var ratios = new Figures();
        foreach (var (mine, theirs) in ours.Zip(other)) ratios.Add(mine.Processor / theirs.Processor);
        string spread = FormattableString.Invariant($"half of the ratios from {ratios.Percentile(25).Median:0.00} to {ratios.Percentile(75).Median:0.00}");
        report.Row($"{phase.Name}, processor ms each, {spread}", Median(ours, phase.ProcessorMs), aim: "", "other build", Median(other, phase.ProcessorMs));
        report.Row($"{phase.Name}, {phase.SpeedUnit}", Median(ours, phase.SpeedOf), aim: "", "other build", Median(other, phase.SpeedOf));
        report.Work($"{phase.Name} in the other build", other.Aggregate((sum, next) => sum + next), other.Count * phase.Writes);
    }

    private static double Median(List<Cost> turns, Func<Cost, double> figure)
    {
        var figures = new Figures();
        foreach (var turn in turns) figures.Add(figure(turn));
        return figures.Median;
    }

    /// <summary>Repeatable work. Each turn makes <c>Writes</c> writes, and gets its number.</summary>
    private sealed record Phase(string Name, string Aim, int Writes, Func<ICompany, int, Task> TurnAsync)
    {
        public string SpeedUnit => Writes == 1 ? "ms until all have it" : "in a second";

        public double SpeedOf(Cost turn) => Writes == 1 ? turn.Elapsed.TotalMilliseconds : Writes / turn.Elapsed.TotalSeconds;

        public double ProcessorMs(Cost turn) => turn.Processor.TotalMilliseconds / Writes;
    }

    /// <summary>The turns of one server. A turn's elapsed time is that of its work alone.</summary>
    private sealed class TurnSeries(IMeasuredServer server)
    {
        private Cost? _atStart;
        private TimeSpan _elapsed;

        public List<Cost> Costs { get; } = [];

        public async Task RunTurnAsync(Func<Task> work)
        {
            await EndTurnAsync();
            var clock = Stopwatch.StartNew();
            await work();
            _elapsed = clock.Elapsed;
        }

        public async Task EndTurnAsync()
        {
            var now = await Cost.ReadTotalAsync(server);
            if (_atStart is not null) Costs.Add(now.Since(_atStart, _elapsed));
            _atStart = now;
        }
    }

    private const int WarmUpTurns = 2;
    private const int OwnRun = 10, SharedRun = 4;   // The writes that a device makes in a turn.
    private static readonly TimeSpan RoundMin = TimeSpan.FromSeconds(1);   // A busy collection joins its changes, and single ones are wanted.
}
