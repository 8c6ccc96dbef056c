using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Hhs.Bench.GroupAims;

/// <summary>Runs the row <c>page</c> in the benchmark of another commit. Only that program can write a group that its page reads, and sync with it.</summary>
internal static partial class OtherNewcomers
{
    /// <summary>Makes one round, and returns the seconds of its first syncs, in the order in which <see cref="NewcomerScenario"/> makes them.</summary>
    public static async Task<double[]> MeasureAsync(TextWriter output, NewcomerOptions options, string histories)
    {
        string[] arguments = ["group-newcomer", $"{options.Posts}", $"{options.Members}", $"{options.Since}", "1", "page", ClubHistories.Option + histories];
        var start = new ProcessStartInfo("dotnet", [Path.Combine(options.Other!, "Hhs.Bench.dll"), .. arguments]) { RedirectStandardOutput = true };
        using var process = Process.Start(start)!;
        string printed = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        if (process.ExitCode != 0) throw new InvalidOperationException($"the other benchmark has failed: {printed}");
        var visits = Visit().Matches(printed);
        foreach (Match visit in visits) output.WriteLine($"other build's {visit.Value}");
        return [.. visits.Select(visit => double.Parse(visit.Groups[1].Value, CultureInfo.CurrentCulture))];
    }

    [GeneratedRegex(@"page with .*, Join: (\S+) s.*")]
    private static partial Regex Visit();
}
