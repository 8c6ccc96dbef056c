using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;
using Hhs.Peer;

namespace Hhs.Hosting.Tests.Feed;

/// <summary>A process of tests/Support/InvoiceApp.</summary>
internal sealed class InvoiceApp : IDisposable
{
    private readonly TaskCompletionSource<Uri> _address = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<string?> _log = new();
    private readonly HttpClient _http = new() { Timeout = Hang.Wait };
    private readonly Process _process;

    public InvoiceApp(string folder, IEnumerable<string> settings)
    {
        var built = new DirectoryInfo(AppContext.BaseDirectory);
        string program = Path.GetFullPath($"../../../../../tests/Support/InvoiceApp/bin/{built.Parent!.Name}/{built.Name}/Hhs.InvoiceApp", built.FullName);
        string[] common = ["urls=http://127.0.0.1:0", "Logging:LogLevel:Default=Warning", "Logging:LogLevel:Microsoft=None"];
        _process = Process.Start(new ProcessStartInfo(program, [.. common, .. settings])
        {
            WorkingDirectory = folder, RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
        })!;
        _process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data);
        _process.OutputDataReceived += (_, line) =>
        {
            _log.Enqueue(line.Data);
            if (line.Data is null) _address.TrySetCanceled();
            else if (line.Data.Split(' ') is ["address", var url]) _address.TrySetResult(new(url));
        };
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public Task ReadyAsync() => Eventually.Holds(async () =>
    {
        using var health = await _http.GetAsync(await AddressAsync("ready"));
        return health.IsSuccessStatusCode;
    }, "the instance is ready");

    public async Task<string> GetAsync(string path) => await _http.GetStringAsync(await AddressAsync(path));

    /// <summary>Starts an app on a device, logged in at this instance.</summary>
    public async Task<HhsPeer> LogInAsync(string user, string folder)
    {
        string? token = (await _http.GetFromJsonAsync<JsonElement>(await AddressAsync($"login/{user}"))).GetProperty("accessToken").GetString();
        return new HhsPeer { Folder = folder, Server = await AddressAsync("sync"), Token = _ => Task.FromResult(token) };
    }

    /// <summary>Sends SIGKILL.</summary>
    public void Kill() => _process.Kill();

    /// <summary>Waits until SIGKILL has ended the process.</summary>
    public async Task KilledAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(Hang.Wait);
        Assert.Equal(128 + 9, _process.ExitCode);
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        _http.Dispose();
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', _log));
    }

    private async Task<Uri> AddressAsync(string path) => new(await _address.Task.WaitAsync(Hang.Wait), path);
}
