using System.ComponentModel;
using System.Diagnostics;
using System.Reflection;
using System.Reflection.PortableExecutable;
using System.Runtime;
using System.Runtime.InteropServices;
using Hhs.Bench.Peers;

namespace Hhs.Bench.Runner;

/// <summary>Prints the conditions of a measurement: the commit, the hardware, the runtime's settings and the machine's load.</summary>
internal static class Conditions
{
    /// <summary>The names of the environment variables that change how the runtime compiles, collects garbage or runs threads.</summary>
    public static IEnumerable<string> RuntimeVariables => Environment.GetEnvironmentVariables().Keys.Cast<string>()
        .Where(name => VariablePrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)));

    public static bool IsReadyToRun(string assemblyPath)
    {
        using var reader = new PEReader(File.OpenRead(assemblyPath));
        return reader.PEHeaders.CorHeader!.ManagedNativeHeaderDirectory.Size > 0;
    }

    public static void PrintSetup(TextWriter output)
    {
        var program = typeof(Conditions).Assembly;
        string? configuration = program.GetCustomAttribute<AssemblyConfigurationAttribute>()?.Configuration;
        double gibibytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / (double)(1 << 30);
        output.WriteLine($"commit:   {Commit() ?? "unknown"}, built {File.GetLastWriteTimeUtc(program.Location):u}");
        output.WriteLine($"hardware: {ProcessorName()}, {Environment.ProcessorCount} logical processors, {gibibytes:0} GiB");
        output.WriteLine($"disk:     a flush in {Path.GetTempPath()} takes {FlushMilliseconds():0.00} ms");
        output.WriteLine($"system:   {RuntimeInformation.OSDescription}, {RuntimeInformation.FrameworkDescription}");
        output.WriteLine($"build:    {configuration}, {(IsReadyToRun(program.Location) ? "ReadyToRun" : "not compiled ahead")}");
        output.WriteLine($"settings: {(GCSettings.IsServerGC ? "server" : "workstation")} GC, {string.Join(", ", RuntimeSettings())}");
    }

    /// <summary>Samples the processors' use, and warns if it is high. The load average would still count the previous scenario.</summary>
    public static async Task PrintLoadAsync(TextWriter output)
    {
        if (!File.Exists("/proc/stat"))
        {
            output.WriteLine("load: not measured on this system. Close other programs.");
            return;
        }
        var before = ProcessorTicks();
        await Task.Delay(LoadSample);
        var after = ProcessorTicks();
        long percent = 100 * (after.Busy - before.Busy) / Math.Max(1, after.Total - before.Total);
        output.WriteLine($"load: {percent} % of the processors before the start");
        if (percent > BusyPercent) output.WriteLine("WARNING: the machine is busy, so the times below are too long and their ratios unreliable.");
    }

    // The first line is: cpu user nice system idle iowait irq softirq steal ...
    private static (long Busy, long Total) ProcessorTicks()
    {
        long[] ticks = [.. File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1).Take(8).Select(long.Parse)];
        return (ticks.Sum() - ticks[3], ticks.Sum());
    }

    // Assemblies name no commit, so this is the commit of the checkout that contains the program.
    private static string? Commit()
    {
        try
        {
            using var git = Process.Start(new ProcessStartInfo("git", ["describe", "--always", "--dirty", "--abbrev=8", "--exclude=*"])
            {
                WorkingDirectory = AppContext.BaseDirectory, RedirectStandardOutput = true, RedirectStandardError = true,
            })!;
            return git.StandardOutput.ReadLine();
        }
        catch (Win32Exception)
        {
            return null;   // Git is not installed.
        }
    }

    private static string ProcessorName()
    {
        var lines = File.Exists("/proc/cpuinfo") ? File.ReadLines("/proc/cpuinfo") : [];
        string? model = lines.FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal));
        return model?.Split(':')[^1].Trim() ?? $"{RuntimeInformation.ProcessArchitecture}";
    }

    private static double FlushMilliseconds()
    {
        using var file = File.Create(Path.GetTempFileName(), bufferSize: 1, FileOptions.DeleteOnClose);
        var times = new Figures();
        for (int i = 0; i < 15; i++)
        {
            var clock = Stopwatch.StartNew();
            file.Write(new byte[4096]);
            file.Flush(flushToDisk: true);
            times.Add(clock.Elapsed.TotalMilliseconds);
        }
        return times.Median;
    }

    private static IEnumerable<string> RuntimeSettings() => Switches.Select(name => $"{name.Split('.')[^1]}={AppContext.GetData(name)}")
        .Concat(RuntimeVariables.Order().Select(name => $"{name}={Environment.GetEnvironmentVariable(name)}"));

    private const int BusyPercent = 20;
    private static readonly TimeSpan LoadSample = TimeSpan.FromMilliseconds(200);
    private static readonly string[] VariablePrefixes = ["DOTNET_GC", "DOTNET_Tiered", "DOTNET_TC_", "DOTNET_ReadyToRun", "DOTNET_ThreadPool"];

    /// <summary>The runtime settings that the project file changes.</summary>
    public static readonly string[] Switches =
    [
        "System.GC.Concurrent", "System.GC.Gen0MaxBudget", "System.Runtime.TieredPGO", "System.Runtime.TieredCompilation.CallCountingDelayMs",
        "System.Threading.ThreadPool.MinThreads", "System.Threading.ThreadPool.UnfairSemaphoreSpinLimit",
    ];
}
