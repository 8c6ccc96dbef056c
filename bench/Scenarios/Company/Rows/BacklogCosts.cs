using System.Net.Http.Json;
using Hhs.CompanyApp;

namespace Hhs.Bench.Company;

/// <summary>The server's work for a device's offline additions, beside that for as many calls of an endpoint in the same app without Hhs.</summary>
internal static class BacklogCosts
{
    public static async Task RunAsync(TextWriter output, int writes, Turns turns, CompanyOptions options)
    {
        // Each turn has a carer of its own.
        using CompanyServer server = new(options, care: (turns.Total, Groups)), plain = new(options.WithoutSync(), care: (turns.Total, Groups));
        await Task.WhenAll(server.StartAsync(), plain.StartAsync());
        await using var carers = new Carers(server, [.. Enumerable.Repeat(Groups, turns.Total)]);
        await carers.FillAsync();
        using var http = new HttpClient { BaseAddress = plain.AddressFor(0), DefaultRequestHeaders = { Authorization = new("Bearer", "ann") } };

        var costs = await turns.TakeAsync(SendBacklogAsync, PostAsync);
        Print(new(output, $"{writes} offline additions"), costs[0], costs[1], writes);

        async Task<Cost> SendBacklogAsync(int carer)
        {
            await carers.AddOfflineAsync(carer, await NewTasksAsync(carer));
            return await turns.MeasureAsync(server, () => carers.SendBacklogAsync(carer));
        }

        // Both databases were filled alike, so they have the same visits.
        async Task<Cost> PostAsync(int carer)
        {
            var tasks = await NewTasksAsync(carer);
            return await turns.MeasureAsync(plain, async () =>
            {
                foreach (var (visitId, text) in tasks)
                {
                    using var answer = await http.PostAsJsonAsync("care/tasks", new { visitId, text, done = false });
                    answer.EnsureSuccessStatusCode();
                }
            });
        }

        // Each task has another visit than the one before, which is the more expensive case.
        async Task<(int Visit, string Text)[]> NewTasksAsync(int carer)
        {
            int[] visits = await carers.FindVisitsAsync(carer);
            return [.. Enumerable.Range(0, writes).Select(number => (visits[number % visits.Length], Item.Of(number).Title))];
        }
    }

    private static void Print(Report report, List<Cost> ours, List<Cost> theirs, int writes)
    {
        Row("processor ms", cost => cost.Processor.TotalMilliseconds, "3x", PairedRatio.Of(ours, theirs));
        if (ours.Exists(cost => cost.Database > TimeSpan.Zero)) Row("PostgreSQL's processor ms", cost => cost.Database.TotalMilliseconds);
        Row("s until the server is idle", cost => cost.Elapsed.TotalSeconds);
        Row("MiB allocated", cost => cost.Work!.AllocatedBytes / (double)(1 << 20));
        report.Work("each addition", ours, writes);

        void Row(string unit, Func<Cost, double> figure, string aim = "", PairedRatio? ratio = null) =>
            report.Row(unit, ours.Average(figure), aim, "a plain endpoint", theirs.Average(figure), ratio);
    }

    private const int Groups = 20;
}
