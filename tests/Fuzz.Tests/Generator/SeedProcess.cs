using System.Diagnostics;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>A child process that runs a range of seeds with <see cref="SeedRunner.RunHere"/>.</summary>
internal sealed class SeedProcess : IDisposable
{
    private readonly Process _process;
    private readonly Task<string> _errors;

    public SeedProcess(int count, int first, string? fault)
    {
        _process = Process.Start(new ProcessStartInfo("dotnet", [typeof(SeedProcess).Assembly.Location, "generate-node", $"{count}", $"{first}"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["HHS_FAULT"] = fault },
        })!;
        _errors = _process.StandardError.ReadToEndAsync();
    }

    /// <summary>True if the process has died or hangs, so that no further result will come.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Waits for the result of the next seed.</summary>
    public string ReadResult()
    {
        var line = _process.StandardOutput.ReadLineAsync();
        bool hangs = !line.Wait(HangAfter);
        if (!hangs && line.Result is { } result) return result;
        HasFailed = true;
        if (!hangs) _process.WaitForExit();
        if (hangs || _process.ExitCode == TooMuchWork) return $"{Law.Work}: the seed does not end";
        string[] errors = _errors.Result.Split('\n', StringSplitOptions.TrimEntries);
        var frames = errors.Where(error => error.StartsWith("at Hhs.", StringComparison.Ordinal)).CountBy(frame => frame.Split('(')[0]);
        return $"{Law.Crash}: {errors[0]} {frames.OrderByDescending(frame => frame.Value).FirstOrDefault().Key}";
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    /// <summary>The exit code of a process that has given up on a seed.</summary>
    public const int TooMuchWork = 3;

    private static readonly TimeSpan HangAfter = TimeSpan.FromMinutes(10);
}
