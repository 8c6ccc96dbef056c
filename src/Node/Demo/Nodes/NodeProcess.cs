using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Hhs.Node;

/// <summary>A child process of <c>hhs</c> that a demo has started.</summary>
internal sealed class NodeProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly TaskCompletionSource<string?> _firstLine = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<string> _errors = [];
    private readonly Task _reading;

    /// <summary>Starts the process.</summary>
    /// <param name="words">The program and its arguments.</param>
    /// <param name="logFile">The file to which the process's standard error is appended.</param>
    /// <param name="isLongRunning">Whether the process has a long, heavy workload, so that early JIT optimization pays off.</param>
    public NodeProcess(IReadOnlyList<string> words, string logFile, bool isLongRunning)
    {
        var start = new ProcessStartInfo(words[0], words.Skip(1)) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };
        if (!isLongRunning)
        {
            start.Environment["DOTNET_TC_CallCountThreshold"] = "200";   // The value is hexadecimal: methods are recompiled after 512 calls.
            start.Environment["DOTNET_TC_CallCountingDelayMs"] = "1000";
        }
        // Turn off .NET diagnostics, because a killed process would leave their pipes in the temporary folder.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        start.Environment["HHS_LAN"] = "off";   // A demo must not contact other machines on the local network.
        _process = Process.Start(start)!;
        _reading = ReadOutputAsync(ReadErrorsAsync(logFile));
    }

    public int Id => _process.Id;

    /// <summary>The first line of the process's standard output, or null if the process ends without output.</summary>
    public Task<string?> FirstLine => _firstLine.Task;

    /// <summary>The last lines of the process's standard error.</summary>
    public string Errors => string.Join(" ", _errors);

    /// <summary>Sends SIGTERM, waits for the process to end, and returns its exit code.</summary>
    public async Task<int> TerminateAsync()
    {
        _process.Signal(PosixSignal.SIGTERM);
        await Task.WhenAll(_process.WaitForExitAsync(), _reading);
        return _process.ExitCode;
    }

    /// <summary>Ends the process with SIGKILL, to simulate a crash.</summary>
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
            if (_errors.Count > ErrorLinesMax) _errors.TryDequeue(out _);
        }
    }

    private const int ErrorLinesMax = 20;
}
