using System.Collections.Concurrent;
using System.Diagnostics;

namespace Hhs.Node.Demo.Nodes;

/// <summary>One process of <c>hhs</c> that a demo has started.</summary>
internal sealed class NodeProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly TaskCompletionSource<string?> _firstLine = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<string> _errors = [];
    private readonly Task _reading;

    /// <summary>Starts it.</summary>
    /// <param name="words">The program and its arguments.</param>
    /// <param name="logFile">Gets its standard error.</param>
    /// <param name="isLong">Whether it works hard for long, so that optimizing its code soon pays.</param>
    public NodeProcess(IReadOnlyList<string> words, string logFile, bool isLong)
    {
        var start = new ProcessStartInfo(words[0], words.Skip(1)) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };
        if (!isLong)
        {
            start.Environment["DOTNET_TC_CallCountThreshold"] = "200";   // hexadecimal: methods are compiled a second time after 512 calls
            start.Environment["DOTNET_TC_CallCountingDelayMs"] = "1000";
        }
        start.Environment["DOTNET_EnableDiagnostics"] = "0";   // a killed process would leave the debugger's pipes in the temporary folder
        start.Environment["HHS_LAN"] = "off";   // a demo stays on this machine
        _process = Process.Start(start)!;
        _reading = ReadOutputAsync(ReadErrorsAsync(logFile));
    }

    /// <summary>The words that start the program of this process.</summary>
    public static IReadOnlyList<string> OwnProgram => Path.GetFileNameWithoutExtension(Environment.ProcessPath!) == "dotnet"
        ? [Environment.ProcessPath!, typeof(NodeProcess).Assembly.Location]
        : [Environment.ProcessPath!];

    public int Id => _process.Id;

    /// <summary>The first line of its output; null if it ends without one.</summary>
    public Task<string?> FirstLine => _firstLine.Task;

    /// <summary>The last lines of its standard error.</summary>
    public string Errors => string.Join(" ", _errors);

    /// <summary>Sends SIGTERM, and answers the exit code.</summary>
    public async Task<int> TerminateAsync()
    {
        using var kill = Process.Start("kill", ["-TERM", $"{Id}"]);
        await Task.WhenAll(_process.WaitForExitAsync(), _reading);
        return _process.ExitCode;
    }

    /// <summary>Ends it with SIGKILL, as a power cut would.</summary>
    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await Task.WhenAll(_process.WaitForExitAsync(), _reading);
        _process.Dispose();
    }

    private async Task ReadOutputAsync(Task readingErrors)
    {
        while (await _process.StandardOutput.ReadLineAsync() is { } line) _firstLine.TrySetResult(line);
        await readingErrors;
        _firstLine.TrySetResult(null);
    }

    private async Task ReadErrorsAsync(string logFile)
    {
        await using var log = File.AppendText(logFile);
        while (await _process.StandardError.ReadLineAsync() is { } line)
        {
            await log.WriteLineAsync(line);
            _errors.Enqueue(line);
            if (_errors.Count > ErrorsKept) _errors.TryDequeue(out _);
        }
    }

    private const int ErrorsKept = 20;
}
