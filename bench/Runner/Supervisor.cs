using System.Diagnostics;
using System.Runtime.InteropServices;
using Hhs.Bench.Peers;

namespace Hhs.Bench.Runner;

/// <summary>Runs scenarios in child processes, so that Ctrl-C, SIGTERM or a timeout can end one at any point.</summary>
/// <remarks>
/// Scenarios start servers and browsers, and fill temporary folders. The supervisor kills the child's whole process tree, and deletes the
/// temporary folder that it gave to the child. So the measured code needs no cancellation.
/// </remarks>
internal sealed class Supervisor : IDisposable
{
    private readonly TaskCompletionSource<int> _interrupted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PosixSignalRegistration[] _signals;

    public Supervisor() => _signals = [Handle(PosixSignal.SIGINT, exitCode: 130), Handle(PosixSignal.SIGTERM, exitCode: 143)];

    public bool IsInterrupted => _interrupted.Task.IsCompleted;

    /// <summary>Returns the scenario's exit code, or the code that shells use for the signal or the timeout.</summary>
    public async Task<int> RunAsync(string[] scenario, TimeSpan timeout)
    {
        var folder = Directory.CreateTempSubdirectory("hhs-");   // The name is short, because the path of a Unix socket is limited.
        // If root runs the benchmark, PostgreSQL runs as another user and must reach its own subfolder.
        if (!OperatingSystem.IsWindows()) folder.UnixFileMode |= UnixFileMode.OtherExecute;
        var clock = Stopwatch.StartNew();
        using var child = Start(scenario, folder.FullName);
        try
        {
            await Task.WhenAny(child.WaitForExitAsync(), _interrupted.Task).WaitAsync(timeout);
            Console.WriteLine($"{(IsInterrupted ? "interrupted" : "ended")} after {clock.Elapsed.TotalSeconds:0.0} s");
            return IsInterrupted ? await _interrupted.Task : child.ExitCode;
        }
        catch (TimeoutException)
        {
            Console.Error.WriteLine($"timed out after {timeout.TotalSeconds:0} s");
            return 124;
        }
        finally
        {
            child.Kill(entireProcessTree: true);
            await child.WaitForExitAsync();
            await DeleteAsync(folder);
            if (RamDisk.CounterpartOf(folder) is { Exists: true } inMemory) await DeleteAsync(inMemory);
        }
    }

    public void Dispose()
    {
        foreach (var signal in _signals) signal.Dispose();
    }

    private PosixSignalRegistration Handle(PosixSignal signal, int exitCode) => PosixSignalRegistration.Create(signal, context =>
    {
        context.Cancel = true;
        _interrupted.TrySetResult(exitCode);
    });

    private static Process Start(string[] scenario, string temporaryFolder)
    {
        var start = OwnProcess.Of("Hhs.Bench", [ScenarioRunner.InProcess, .. scenario]);
        start.RedirectStandardOutput = false;
        start.Environment[OperatingSystem.IsWindows() ? "TMP" : "TMPDIR"] = temporaryFolder;
        start.Environment["HHS_LAN"] = "off";
        // Some tools build the sources. A build server would outlive its temporary folder.
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        start.Environment["UseSharedCompilation"] = "false";
        return Process.Start(start)!;
    }

    // The child's own children may still be ending, with their files open.
    private static async Task DeleteAsync(DirectoryInfo folder)
    {
        for (int attempt = 0; attempt < 20; attempt++)
        {
            try
            {
                folder.Delete(recursive: true);
                return;
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                await Task.Delay(100);
            }
        }
        Console.Error.WriteLine($"could not delete {folder.FullName}");
    }
}
