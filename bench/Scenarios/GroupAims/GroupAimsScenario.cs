using System.Diagnostics;
using Hhs.Bench.Peers;

namespace Hhs.Bench.GroupAims;

/// <summary>Measures a group's writes, queries and visits. See bench/README.md#a-group.</summary>
internal static class GroupAimsScenario
{
    public static async Task<int> RunAsync(TextWriter output, GroupAimsOptions options)
    {
        if (options.FindError() is { } error)
        {
            Console.Error.WriteLine(error);
            return 2;
        }

        if (!options.IsTiered) OwnProcess.OptimizeAtOnce();

        var temporary = Directory.CreateTempSubdirectory("hhs-bench-");
        var (folder, lines) = (temporary.FullName, new List<Comparison>());
        var histories = new ClubHistories(output, options.Histories ?? folder);
        var pages = new PageRows(output, options, histories);
        try
        {
            foreach (string row in options.Rows)
            {
                lines.AddRange(await (row switch
                {
                    "final" => RelayRows.MeasureFinalAsync(options, folder),
                    "relay" => RelayRows.MeasureWorkAsync(options, folder),
                    "write" => AppRows.MeasureAsync(options, histories, folder),
                    "visit" => pages.MeasureVisitsAsync(),
                    "removal" => pages.MeasureRemovalsAsync(),
                    "sync" => pages.MeasureFirstSyncsAsync(),
                    _ => throw new UnreachableException(row),
                }));
            }
            return 0;
        }
        finally
        {
            Comparison.PrintTo(output, lines);   // The finished rows are of use after a failure too.
            await pages.DisposeAsync();
            temporary.Delete(recursive: true);
        }
    }
}
