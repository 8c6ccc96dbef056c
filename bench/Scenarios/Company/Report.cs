using Hhs.Bench.Peers;

namespace Hhs.Bench.Company;

/// <summary>Prints the rows of one size. They appear at once, so an interrupted run still shows the sizes that it has finished.</summary>
internal sealed class Report(TextWriter output, string size)
{
    public void Row(string what, double ours, string aim = "", string baseline = "", double? theirs = null) =>
        output.WriteLine(new Comparison($"{size}: {what}", aim, Figures.Of(ours), (baseline, theirs is { } value ? Figures.Of(value) : new())));

    public void BesideHocuspocus(string what, Cost ours, Cost? theirs, Func<Cost, double> figure, string aim = "") =>
        Row(what, figure(ours), aim, "Hocuspocus", theirs is null ? null : figure(theirs));

    /// <summary>Prints the server's processor time, and that of its database if it has one.</summary>
    public void ProcessorTime(string work, string unit, Cost ours, Cost? theirs, Func<TimeSpan, double> figure, string aim = "")
    {
        BesideHocuspocus($"{work}, processor {unit}", ours, theirs, cost => figure(cost.Processor), aim);
        if (ours.Database > TimeSpan.Zero) Row($"{work}, PostgreSQL's processor {unit}", figure(ours.Database));
    }
}
