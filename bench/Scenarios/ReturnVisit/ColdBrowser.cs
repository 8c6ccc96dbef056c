using System.Diagnostics;
using System.Net.WebSockets;
using System.Text.Json;
using Hhs.Bench.Tab;

namespace Hhs.Bench.ReturnVisit;

/// <summary>A newly started Chromium. Puppeteer would attach a debugger to each page and worker, which slows them.</summary>
internal sealed class ColdBrowser : IAsyncDisposable
{
    private readonly Process _process;
    private readonly ClientWebSocket _socket = new();
    private readonly TaskCompletionSource<Uri> _address = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ColdBrowser(string profile)
    {
        var start = new ProcessStartInfo(TabScenario.Chromium, [.. Options, $"--user-data-dir={profile}", "about:blank"]) { RedirectStandardError = true };
        _process = Process.Start(start)!;
        _process.ErrorDataReceived += (_, line) => OnError(line.Data);
        _process.BeginErrorReadLine();
        Clock = new(_process.Id);
    }

    public ThreadClock Clock { get; }

    public async Task ConnectAsync() => await _socket.ConnectAsync(await _address.Task, default);

    public Task OpenAsync(string url) => SendAsync("Target.createTarget", new { url });

    public async Task WhenIdleAsync()
    {
        double before = double.NegativeInfinity;
        for (int turn = 0; turn < IdleTurnsMax && Clock.Milliseconds() - before > IdleMilliseconds; turn++)
        {
            before = Clock.Milliseconds();
            await Task.Delay(TimeSpan.FromSeconds(1));
        }
    }

    // Only an orderly end writes all of the profile to the disk.
    public async ValueTask DisposeAsync()
    {
        if (_socket.State == WebSocketState.Open) await SendAsync("Browser.close", new { });
        if (!_process.WaitForExit(TimeSpan.FromSeconds(30))) _process.Kill(entireProcessTree: true);
        _socket.Dispose();
        _process.Dispose();
    }

    private void OnError(string? line)
    {
        if (line is null) _address.TrySetException(new InvalidOperationException("Chromium has ended"));
        else if (line.StartsWith(Listening, StringComparison.Ordinal)) _address.TrySetResult(new(line[Listening.Length..]));
    }

    private Task SendAsync(string method, object parameters) =>
        _socket.SendAsync(JsonSerializer.SerializeToUtf8Bytes(new { id = 1, method, @params = parameters }), WebSocketMessageType.Text, true, default);

    private const string Listening = "DevTools listening on ";
    private const int IdleMilliseconds = 30, IdleTurnsMax = 60;

    private static readonly string[] Options =
    [
        "--headless", "--no-sandbox", "--disable-gpu", "--no-first-run", "--disable-extensions", "--remote-debugging-port=0",
        "--disable-background-networking", "--disable-component-update", "--disable-sync", "--disable-quic", "--no-proxy-server",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    ];
}
