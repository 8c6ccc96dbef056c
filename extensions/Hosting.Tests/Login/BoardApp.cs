using System.Collections.Concurrent;
using System.Diagnostics;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A process of the server in tests/Support/BoardApp.</summary>
internal sealed class BoardApp : IDisposable
{
    private readonly ConcurrentQueue<string?> _log = new();
    private readonly Process _process;

    private BoardApp(string folder, long? heapBytesMax)
    {
        var start = new ProcessStartInfo(Program, [folder]) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };
        if (heapBytesMax is not null) start.Environment["DOTNET_GCHeapHardLimit"] = $"0x{heapBytesMax:X}";
        _process = Process.Start(start)!;
        _process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data);
        _process.BeginErrorReadLine();
    }

    private static string Program
    {
        get
        {
            var built = new DirectoryInfo(AppContext.BaseDirectory);
            return Path.GetFullPath($"../../../../../tests/Support/BoardApp/bin/{built.Parent!.Name}/{built.Name}/Hhs.BoardApp", built.FullName);
        }
    }

    /// <summary>The server's endpoint.</summary>
    public Uri Address { get; private set; } = null!;

    public string Log => string.Join('\n', _log);

    public static async Task<BoardApp> StartServerAsync(string folder, long? heapBytesMax = null)
    {
        var server = new BoardApp(folder, heapBytesMax);
        server.Address = new(await server.ReadLineAsync());
        return server;
    }

    public async Task<string> AskAsync(string command)
    {
        await _process.StandardInput.WriteLineAsync(command);
        return await ReadLineAsync();
    }

    /// <summary>Sends SIGKILL, and waits until the process has ended.</summary>
    public void Kill()
    {
        _process.Kill();
        _process.WaitForExit();
    }

    public void Dispose()
    {
        Kill();
        _process.Dispose();
        TestContext.Current.TestOutputHelper?.WriteLine(Log);
    }

    private async Task<string> ReadLineAsync() => await _process.StandardOutput.ReadLineAsync().WaitAsync(Hang.Wait)
        ?? throw new InvalidOperationException($"the process has ended: {Log}");
}
