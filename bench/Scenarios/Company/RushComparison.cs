namespace Hhs.Bench.Company;

/// <summary>The work of <see cref="RushScenario"/> in two builds, often enough to show a difference of a few percent.</summary>
/// <remarks>Both builds work at the same time, because the speed of a virtual machine changes from second to second.</remarks>
internal sealed class RushComparison(Report report, int devices, int jobsPerDevice, CompanyOptions options)
{
    public static readonly string[] Phases = ["first-sync", "reconnect"];

    public async Task RunAsync()
    {
        if (options.Includes("first-sync")) await CompareFirstSyncsAsync();
        if (options.Includes("reconnect")) await CompareReconnectsAsync();
    }

    private async Task CompareFirstSyncsAsync()
    {
        List<Cost[]> firstSyncs = [];
        for (int turn = 0; turn < FirstSyncTurns; turn++)
        {
            await using var pair = CreatePair();
            await pair.RunAsync(company => company.PrepareAsync());
            firstSyncs.Add(await pair.MeasureAsync(company => company.FirstSyncAsync()));
        }
        Print("first sync", firstSyncs);
    }

    private async Task CompareReconnectsAsync()
    {
        await using var pair = CreatePair();
        await pair.RunAsync(company => company.PrepareAsync());
        await pair.RunAsync(company => company.FirstSyncAsync());
        List<Cost[]> reconnects = [], changes = [];
        for (int turn = 0; turn < ReconnectTurns; turn++)
        {
            await pair.RunAsync(company => company.RestartAsync());
            reconnects.Add(await pair.MeasureAsync(company => company.ReconnectAsync()));
            await pair.RunAsync(company => Cost.WaitUntilIdleAsync(company.Server));
            changes.Add(await pair.MeasureAsync(company => company.ShareChangeAsync(device: turn % devices)));
        }
        Print("reconnect", reconnects);
        Print("the first shared change", changes);
    }

    private Pair CreatePair() => new([new(devices, jobsPerDevice, options), new(devices, jobsPerDevice, options.OtherBuild!)]);

    private void Print(string phase, List<Cost[]> turns)
    {
        var (ours, other) = (turns.ConvertAll(turn => turn[0]), turns.ConvertAll(turn => turn[1]));
        report.Row($"{phase}, processor s", Seconds(ours), aim: "", "other build", Seconds(other), PairedRatio.Of(ours, other));
        report.Work(phase, ours, operationsPerTurn: 1);
        report.Work($"{phase} in the other build", other, operationsPerTurn: 1);

        static double Seconds(List<Cost> costs) => costs.Average(cost => cost.Processor.TotalSeconds);
    }

    private sealed class Pair(HhsCompany[] companies) : IAsyncDisposable
    {
        public Task RunAsync(Func<HhsCompany, Task> step) => Task.WhenAll(companies.Select(step));

        public Task<Cost[]> MeasureAsync(Func<HhsCompany, Task> step) =>
            Task.WhenAll(companies.Select(company => Cost.MeasureAsync(company.Server, () => step(company))));

        public async ValueTask DisposeAsync() => await RunAsync(company => company.DisposeAsync().AsTask());
    }

    private const int FirstSyncTurns = 5, ReconnectTurns = 10;
}
