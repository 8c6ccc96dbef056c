namespace Hhs.Bench.Company;

/// <summary>The server's work for one ordinary edit in a large scope, beside that in a scope with a hundredth of the rows.</summary>
internal sealed class EditCosts(CompanyServer server, Carers carers, int[] visits, Turns turns)
{
    public static async Task RunAsync(TextWriter output, int rows, Turns turns, CompanyOptions options)
    {
        int[] groups = [Math.Max(1, rows / 100 / Carers.RowsPerGroup), Math.Max(1, rows / Carers.RowsPerGroup)];
        using var server = new CompanyServer(options, care: (1, groups[Small]));
        await server.StartAsync();
        await server.CallAsync($"care/fill/{Large}/{groups[Large]}");
        await using var carers = new Carers(server, groups);
        await carers.FillAsync();

        var edits = new EditCosts(server, carers, [await carers.FindVisitAsync(Small), await carers.FindVisitAsync(Large)], turns);
        var report = new Report(output, $"a scope of {groups[Large] * Carers.RowsPerGroup} rows");
        string baseline = $"{groups[Small] * Carers.RowsPerGroup} rows";
        await edits.CompareAsync(report, "an edit by SaveChanges", baseline, edits.SaveAsync);
        await edits.CompareAsync(report, "an edit by a device", baseline, edits.WriteAsync);
    }

    private async Task CompareAsync(Report report, string what, string baseline, Func<int, string, Task> edit)
    {
        var costs = await turns.TakeAsync(_ => MeasureAsync(Small), _ => MeasureAsync(Large));
        Row("processor ms", cost => cost.Processor.TotalMilliseconds, PairedRatio.Of(costs[Large], costs[Small]));
        Row("KiB allocated", cost => cost.Work!.AllocatedBytes / 1024.0);
        if (costs[Large].Exists(cost => cost.Database > TimeSpan.Zero)) Row("PostgreSQL's processor ms", cost => cost.Database.TotalMilliseconds, aim: "");
        report.Work(what, costs[Large], operationsPerTurn: 1);

        Task<Cost> MeasureAsync(int carer) => turns.MeasureAsync(server, () => edit(carer, $"{Guid.NewGuid():N}"));

        void Row(string unit, Func<Cost, double> figure, PairedRatio? ratio = null, string aim = "2x") =>
            report.Row($"{what}, {unit}", costs[Large].Average(figure), aim, baseline, costs[Small].Average(figure), ratio);
    }

    private Task SaveAsync(int carer, string notes) =>
        carers.TimeChangeAsync($"care/edit/{visits[carer]}/{notes}", carer, visits[carer], row => (string?)row["notes"] == notes);

    private Task WriteAsync(int carer, string notes) => carers.TimeWriteAsync(carer, visits[carer], notes);

    // The carers of the two scopes.
    private const int Small = 0, Large = 1;
}
