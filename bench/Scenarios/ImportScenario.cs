using System.Diagnostics;
using System.Globalization;
using Hhs.Actors.Node;
using Hhs.Files;

namespace Hhs.Bench;

/// <summary>A table of five columns into a map, a set and a log on disk, and again; each in a process of its own, for its peak of memory.</summary>
internal static class ImportScenario
{
    public static async Task RunAsync(TextWriter output, int rows)
    {
        output.WriteLine("into      rows      seconds  processor seconds  peak MiB  again, seconds");
        foreach (string kind in (string[])["nothing", "map", "set", "log"])
        {
            foreach (int count in (int[])[rows / 10, rows])
            {
                var start = new ProcessStartInfo(Environment.ProcessPath!);
                if (Path.GetFileNameWithoutExtension(start.FileName) == "dotnet") start.ArgumentList.Add(typeof(ImportScenario).Assembly.Location);
                foreach (string argument in (string[])["import-node", kind, $"{count}"]) start.ArgumentList.Add(argument);
                using var node = Process.Start(start)!;
                await node.WaitForExitAsync();
            }
        }
    }

    /// <summary>The process of one row of the table.</summary>
    public static async Task MeasureAsync(TextWriter output, string kind, int rows)
    {
        string directory = Directory.CreateTempSubdirectory("hhs-bench-import-").FullName;
        try
        {
            string file = Path.Combine(directory, "rows.csv");
            var lines = Enumerable.Range(0, rows).Select(i => string.Create(CultureInfo.InvariantCulture,
                $"{i},Person {i},{Towns[i % Towns.Length]},{i % 1000 / 8.0},{2000 + (i % 25)}-{1 + (i % 12):00}-{1 + (i % 28):00}"));
            File.WriteAllLines(file, lines.Prepend("id,name,town,price,due"));
            await using var node = await HhsNode.StartAsync(new() { DataDirectory = directory });
            var into = kind switch
            {
                "set" => (await node.CreateSetAsync()).Object,
                "log" => (await node.CreateLogAsync()).Object,
                _ => (await node.CreateRecordAsync()).Object,
            };
            var options = new ImportOptions { DryRun = kind == "nothing" };
            using var self = Process.GetCurrentProcess();
            var (clock, before) = (Stopwatch.StartNew(), self.TotalProcessorTime);
            if ((await into.ImportAsync(file, options)).Added != rows) throw new InvalidOperationException("rows are missing");
            double seconds = clock.Elapsed.TotalSeconds;
            self.Refresh();
            double processor = (self.TotalProcessorTime - before).TotalSeconds, peak = self.PeakWorkingSet64 / 1048576.0;
            clock.Restart();
            if (!options.DryRun && (await into.ImportAsync(file, options)).Unchanged != rows)
                throw new InvalidOperationException("the second import is not the first");
            output.WriteLine(string.Create(CultureInfo.InvariantCulture,
                $"{kind,-8}{rows,8}{seconds,11:F2}{processor,19:F2}{peak,10:F0}{clock.Elapsed.TotalSeconds,16:F2}"));
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private static readonly string[] Towns = ["Berlin", "Graz", "Kyoto", "Lima", "Lyon", "Oslo", "Rome"];
}
