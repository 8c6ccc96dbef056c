using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Hhs.Hosting.Tests.InAkkaCluster;

/// <summary>A process of a web app that ends at SIGTERM. Its output goes to the test's output.</summary>
internal sealed class AppProcess : IAsyncDisposable
{
    // Below the ports that the system hands out, so that no other test gets one while an app restarts.
    private static int _lastPort = 30_100 + (Environment.ProcessId % 25 * 100);
    private readonly ConcurrentQueue<string> _lines = new();
    private readonly Process _process;

    public AppProcess(string program, string[] arguments, params (string Name, string Value)[] environment)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        foreach (var (name, value) in environment) start.Environment[name] = value;
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => _lines.Enqueue(line.Data ?? "");
        _process.ErrorDataReceived += (_, line) => _lines.Enqueue(line.Data ?? "");
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public static HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Hang.Wait };

    public IEnumerable<string> Lines => _lines;

    /// <summary>Returns the first of a row of free ports.</summary>
    public static int FreePorts(int count)
    {
        while (true)
        {
            int first = Interlocked.Add(ref _lastPort, count) - count;
            if (Enumerable.Range(first, count).All(IsFree)) return first;
        }
    }

    /// <summary>Returns the answer's text, or null if the call has failed.</summary>
    public static async Task<string?> TrySendAsync(HttpMethod method, string url, HttpContent? content = null)
    {
        try
        {
            using var request = new HttpRequestMessage(method, url) { Content = content };
            using var response = await Http.SendAsync(request);
            return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync() : null;
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException)
        {
            return null;
        }
    }

    public Task WhenHealthyAsync(string url) => Eventually.Holds(async () =>
    {
        Assert.False(_process.HasExited, $"the process of {url} has ended");
        return await TrySendAsync(HttpMethod.Get, $"{url}/ready") == "Healthy";
    }, $"{url} is healthy");

    /// <summary>Sends SIGTERM, and returns the exit code.</summary>
    public async Task<int> StopAsync()
    {
        if (!_process.HasExited)
        {
            using var signal = Process.Start("/bin/sh", ["-c", $"kill -TERM {_process.Id}"]);
            await signal.WaitForExitAsync();
        }
        await _process.WaitForExitAsync().WaitAsync(Hang.Wait);
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', _lines.TakeLast(300)));
    }

    private static bool IsFree(int port)
    {
        using var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return true;
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }
}
