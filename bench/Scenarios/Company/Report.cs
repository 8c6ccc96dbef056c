using Hhs.Bench.Peers;

namespace Hhs.Bench.Company;

/// <summary>Prints the rows of one size. They appear at once, so an interrupted run still shows the sizes that it has finished.</summary>
internal sealed class Report(TextWriter output, string size)
{
    public void Row(string what, double ours, string aim = "", string baseline = "", double? theirs = null, PairedRatio? ratio = null)
    {
        var others = theirs is { } value ? Figures.Of(value) : new();
        output.WriteLine(new Comparison($"{size}: {what}", aim, Figures.Of(ours), (baseline, others)) { Ratio = ratio?.ToString() });
    }

    public void BesideHocuspocus(string what, Cost ours, Cost? theirs, Func<Cost, double> figure, string aim = "") =>
        Row(what, figure(ours), aim, "Hocuspocus", theirs is null ? null : figure(theirs));

    /// <summary>Prints the server's processor time, and that of its database if it has one.</summary>
    public void ProcessorTime(string work, string unit, Cost ours, Cost? theirs, Func<TimeSpan, double> figure, string aim = "")
    {
        BesideHocuspocus($"{work}, processor {unit}", ours, theirs, cost => figure(cost.Processor), aim);
        if (ours.Database > TimeSpan.Zero) Row($"{work}, PostgreSQL's processor {unit}", figure(ours.Database));
    }

    /// <inheritdoc cref="Work(string, Cost, int)"/>
    public void Work(string phase, List<Cost> turns, int operationsPerTurn) =>
        Work(phase, turns.Aggregate((sum, next) => sum + next), turns.Count * operationsPerTurn);

    /// <summary>Prints the counts of the server's work, for one of the operations.</summary>
    public void Work(string phase, Cost cost, int operations)
    {
        if (cost.Work is not { } work) return;
        string counts = FormattableString.Invariant(
            $"{Each(work.MessagesSent):0.#} WebSocket messages down, {Each(work.MessagesReceived):0.#} up, {Each(work.ActorMessages):0.#} actor messages");
        string costs = FormattableString.Invariant(
            $"{Each(work.Commits):0.##} commits, {Each(work.AllocatedBytes) / 1024:0} KiB allocated, {work.Compiling / cost.Processor:0 %} compiling");
        output.WriteLine($"| {size}: {phase}, work | | | | | {counts}, {costs} |");

        double Each(long count) => (double)count / operations;
    }
}
