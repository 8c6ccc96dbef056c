using System.Diagnostics;

namespace Hhs.Bench.Company;

/// <summary>With <c>--pin</c>, gives the servers the first core, and this process with its devices the others.</summary>
/// <remarks>Otherwise a server's processor time includes the waiting of its threads for a core, which varies from run to run.</remarks>
internal static class Cores
{
    private static bool _isDivided;

    public static bool CanDivide => OperatingSystem.IsLinux() && Environment.ProcessorCount >= 2;

    /// <summary>Moves this process, and so its later children, off the servers' core. Returns a description.</summary>
    public static string Divide()
    {
        string others = $"1-{Environment.ProcessorCount - 1}";
        string[] arguments = ["--all-tasks", "--cpu-list", "--pid", others, $"{Environment.ProcessId}"];
        var start = new ProcessStartInfo("taskset", arguments) { RedirectStandardOutput = true };
        using var taskset = Process.Start(start)!;
        taskset.StandardOutput.ReadToEnd();
        taskset.WaitForExit();
        if (taskset.ExitCode != 0) throw new InvalidOperationException($"this process cannot move to the cores {others}");
        _isDivided = true;
        return $"the server has core 0, and the devices have {others}";
    }

    /// <summary>Lets a server start on its core. Its runtime then knows that it has only one.</summary>
    public static ProcessStartInfo ForServer(ProcessStartInfo start)
    {
        if (!_isDivided) return start;
        string[] arguments = ["--cpu-list", "0", start.FileName, .. start.ArgumentList];
        start.FileName = "taskset";
        start.ArgumentList.Clear();
        foreach (string argument in arguments) start.ArgumentList.Add(argument);
        return start;
    }
}
