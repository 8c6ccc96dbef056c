using System.Globalization;

namespace Hhs.Bench.Tab;

/// <summary>The processor time and memory of a browser with all its processes, from Linux: the worker of a tab is a thread of one of them.</summary>
internal static class BrowserProcesses
{
    public static double SecondsOf(int browser)
    {
        var all = new Dictionary<int, (int Parent, long Ticks)>();
        foreach (string folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), out int id)) continue;
            try
            {
                // Behind the name, which can have anything in it: state, parent, ..., and the times at the 12th and 13th place.
                string[] fields = File.ReadAllText(Path.Combine(folder, "stat")).Split(") ")[^1].Split(' ');
                all[id] = (Number(fields[1]), Number(fields[11]) + Number(fields[12]));
            }
            catch (IOException)
            {
                // It has ended.
            }
        }
        return all.Where(process => IsOf(process.Key)).Sum(process => process.Value.Ticks) / TicksPerSecond;

        bool IsOf(int id) => id == browser || (all.TryGetValue(id, out var its) && its.Parent > 1 && IsOf(its.Parent));
    }

    /// <summary>Returns the highest peak memory among some processes.</summary>
    public static double PeakMiBOf(IEnumerable<int> processes) => processes.Max(PeakKiBOf) / 1024.0;

    private static int PeakKiBOf(int process)
    {
        try
        {
            // The line is like "VmHWM:   1234 kB". A process that is ending has none.
            string? line = File.ReadLines($"/proc/{process}/status").FirstOrDefault(line => line.StartsWith("VmHWM:", StringComparison.Ordinal));
            return line is null ? 0 : Number(line["VmHWM:".Length..^"kB".Length]);
        }
        catch (IOException)
        {
            return 0;   // The process has ended.
        }
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private const double TicksPerSecond = 100;
}
