using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;

namespace Hhs.EntityFrameworkCore.Tests.Sample;

/// <summary>One process of samples/HomeCare: the unchanged executable, into which tests/Support/HomeCareProbe is loaded.</summary>
internal sealed class CareServer : IDisposable
{
    public const string Password = "Test-pass1";

    private readonly TaskCompletionSource<Uri> _address = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<string?> _log = new();
    private readonly Process _process;

    private CareServer(string folder, IEnumerable<string> settings)
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        string built = Path.GetFullPath($"../../../../../tests/Support/HomeCareProbe/bin/{output.Parent!.Name}/{output.Name}", output.FullName);
        File.Copy(Path.Combine(built, "appsettings.json"), Path.Combine(folder, "appsettings.json"), overwrite: true);
        _process = Process.Start(new ProcessStartInfo(Path.Combine(built, "Hhs.Samples.HomeCare"), ["urls=http://127.0.0.1:0", .. settings])
        {
            WorkingDirectory = folder, RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
            Environment =
            {
                ["DOTNET_STARTUP_HOOKS"] = Path.Combine(built, "Hhs.HomeCareProbe.dll"),
                ["ASPNETCORE_HOSTINGSTARTUPASSEMBLIES"] = "Hhs.HomeCareProbe",
                // The process lives for seconds only, so these save processor time.
                ["DOTNET_TieredPGO"] = "0",
                ["DOTNET_TC_CallCountThreshold"] = "400",
                ["DOTNET_EnableWriteXorExecute"] = "0",
                ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
                ["DOTNET_gcServer"] = "0",
            },
        })!;
        _process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data);
        _process.OutputDataReceived += (_, line) =>
        {
            _log.Enqueue(line.Data);
            if (line.Data is null) _address.TrySetCanceled();
            else if (line.Data.Split("Now listening on: ") is [_, var url]) _address.TrySetResult(new(url));
        };
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public HttpClient Http { get; } = new() { Timeout = Hang.Wait };

    public int Port => Http.BaseAddress!.Port;

    /// <summary>Starts the app in a folder, with settings such as <c>DemoPassword=...</c>, and returns when it listens.</summary>
    public static async Task<CareServer> StartAsync(string folder, params IEnumerable<string> settings)
    {
        var server = new CareServer(folder, settings);
        try
        {
            server.Http.BaseAddress = await server._address.Task.WaitAsync(Hang.Wait);
            return server;
        }
        catch
        {
            server.Dispose();
            throw;
        }
    }

    public async Task LogInAsync(string user)
    {
        var answer = JsonElement.Parse(await SendAsync(HttpMethod.Post, "/login", new { user, Password }));
        Http.DefaultRequestHeaders.Authorization = new("Bearer", answer.GetProperty("accessToken").GetString());
    }

    /// <summary>Sends a request that must succeed, and returns the answer's body.</summary>
    public async Task<string> SendAsync(HttpMethod method, string path, object? body = null)
    {
        using var request = new HttpRequestMessage(method, path) { Content = body is null ? null : JsonContent.Create(body) };
        using var response = await Http.SendAsync(request);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    public Task ProbeAsync(string command) => SendAsync(HttpMethod.Post, $"/probe/{command}");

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
        Http.Dispose();
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', _log));
    }
}
