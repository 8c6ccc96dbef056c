using System.Diagnostics;
using Hhs.Bench.Peers;

namespace Hhs.Bench.Company;

/// <summary>Live changes on a server that has compiled and optimized its code, as in daily operation.</summary>
/// <remarks>
/// <para>
/// All servers run at once, each with devices of its own, and take turns. So a change in the machine's speed affects them alike.
/// A turn repeats its phase for some seconds. A figure is the median of the turns, and the ratio between two builds comes with its range.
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
        var change = new Phase("a change that all read", Aim: "3x", Writes: 1, (company, _) => company.ShareChangeAsync(device: 0)) { Rest = Rest };
        // Each device has only one first write, so the turns and the warm-up share the devices.
        var firstWrite = new Phase("a device's first write", Aim: "4x", Writes: 1, (company, step) => company.ShareChangeAsync(device: 1 + step))
        {
            StepsPerTurnMax = (devices - 1) / (turns + 1),
            Rest = Rest,
        };
        var own = new Phase($"{writers} write to own maps", Aim: "4x", writers * Run, (company, _) => company.WriteOwnAsync(writers, Run));
        var shared = new Phase($"{writers} write to one map", Aim: "1.5x", writers * Run, (company, _) => company.WriteSharedAsync(writers, Run));
        if (writers > 0) yield return own;
        yield return change;
        if (firstWrite.StepsPerTurnMax > 0) yield return firstWrite;
        if (writers > 0) yield return shared;
    }

    private static async Task<Dictionary<ICompany, List<Turn>>> MeasureAsync(Phase phase, List<ICompany> companies, int turns)
    {
        var runners = companies.ToDictionary(company => company, company => new PhaseRunner(phase, company));
        foreach (var runner in runners.Values) await runner.RunTurnAsync();   // The first turn compiles the code.
        var results = companies.ToDictionary(company => company, _ => new List<Turn>());
        for (int turn = 0; turn < turns; turn++)
        {
            // The order alternates, because a turn can inherit some work of the devices from the previous one.
            foreach (var company in turn % 2 == 0 ? companies : companies.AsEnumerable().Reverse()) results[company].Add(await runners[company].RunTurnAsync());
        }
        return results;
    }

    private static void Print(Report report, Phase phase, List<Turn> ours, List<Turn>? theirs)
    {
        report.Row($"{phase.Name}, processor ms each", Median(ours, turn => turn.ProcessorMs), phase.Aim, "Hocuspocus", Theirs(turn => turn.ProcessorMs));
        report.Row($"{phase.Name}, {phase.SpeedUnit}", Median(ours, phase.SpeedOf), aim: "", "Hocuspocus", Theirs(phase.SpeedOf));
        var total = TotalOf(ours);
        double databaseMs = total.Cost.Database.TotalMilliseconds / total.Writes;
        if (databaseMs > 0) report.Row($"{phase.Name}, PostgreSQL's processor ms each", databaseMs);
        report.Work(phase.Name, total.Cost, total.Writes);

        double? Theirs(Func<Turn, double> figure) => theirs is null ? null : Median(theirs, figure);
    }

    private static void PrintOtherBuild(Report report, Phase phase, List<Turn> ours, List<Turn> other)
    {
        List<double> ratios = [.. ours.Zip(other, (mine, theirs) => mine.ProcessorMs / theirs.ProcessorMs)];
        string range = FormattableString.Invariant($"ratios from {ratios.Min():0.00} to {ratios.Max():0.00}");
        var (now, before) = (Median(ours, turn => turn.ProcessorMs), Median(other, turn => turn.ProcessorMs));
        report.Row($"{phase.Name}, processor ms each, {range}", now, aim: "", "other build", before);
        report.Row($"{phase.Name}, {phase.SpeedUnit}", Median(ours, phase.SpeedOf), aim: "", "other build", Median(other, phase.SpeedOf));
        var total = TotalOf(other);
        report.Work($"{phase.Name} in the other build", total.Cost, total.Writes);
    }

    private static Turn TotalOf(List<Turn> turns) => turns.Aggregate((sum, next) => new(sum.Cost + next.Cost, sum.Writes + next.Writes));

    private static double Median(List<Turn> turns, Func<Turn, double> figure)
    {
        var figures = new Figures();
        foreach (var turn in turns) figures.Add(figure(turn));
        return figures.Median;
    }

    /// <summary>Repeatable work. Each step makes <c>Writes</c> writes, and gets its number.</summary>
    private sealed record Phase(string Name, string Aim, int Writes, Func<ICompany, int, Task> StepAsync)
    {
        public int StepsPerTurnMax { get; init; } = int.MaxValue;

        /// <summary>The pause after each step. The server's work in it counts, but the pause is no part of the step's duration.</summary>
        public TimeSpan Rest { get; init; }

        public string SpeedUnit => Writes == 1 ? "ms until all have it" : "in a second";

        public double SpeedOf(Turn turn) => Writes == 1 ? turn.DelayMs : turn.Rate;
    }

    private sealed record Turn(Cost Cost, int Writes)
    {
        public double ProcessorMs => Cost.Processor.TotalMilliseconds / Writes;

        public double Rate => Writes / Cost.Elapsed.TotalSeconds;

        public double DelayMs => Cost.Elapsed.TotalMilliseconds / Writes;
    }

    private sealed class PhaseRunner(Phase phase, ICompany company)
    {
        private int _nextStep;

        public async Task<Turn> RunTurnAsync()
        {
            int steps = 0;
            var busy = new Stopwatch();
            var cost = await Cost.MeasureAsync(company.Server, async () =>
            {
                var clock = Stopwatch.StartNew();
                for (; steps < phase.StepsPerTurnMax && clock.Elapsed < TurnDuration; steps++)
                {
                    busy.Start();
                    await phase.StepAsync(company, _nextStep++);
                    busy.Stop();
                    await Task.Delay(phase.Rest);
                }
            });
            return new(cost with { Elapsed = busy.Elapsed }, steps * phase.Writes);
        }
    }

    private const int Run = 10;   // The writes that a device makes in a row.
    private static readonly TimeSpan TurnDuration = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(1);   // A busy collection joins its changes, and single ones are wanted.
}
