using System.Diagnostics;
using Microsoft.AspNetCore.Http;

namespace Hhs.Bench.ReturnVisit;

/// <summary>A published group's app of another commit. It serves its own page and relay, because the parts of two releases do not fit together.</summary>
internal sealed class OtherBuild(string folder) : IDisposable
{
    private readonly HttpClient _http = new();
    private Process? _server;

    public string AppFiles => Path.Combine(folder, "wwwroot");

    public string WebFolder => Path.GetFullPath(Path.Combine(folder, "hhs-web"));

    public async Task StartAsync(string address, string webRoot, IEnumerable<KeyValuePair<string, string?>> settings)
    {
        string program = Path.GetFileName(Directory.GetFiles(folder, $"*{RuntimeConfig}").Single())[..^RuntimeConfig.Length];
        string[] arguments = [$"{program}.dll", $"--urls={address}", $"--webroot={webRoot}", Quiet, .. settings.Select(one => $"--{one.Key}={one.Value}")];
        _server = Process.Start(new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = folder })!;
        _http.BaseAddress = new(address);
        while (true)
        {
            try
            {
                await _http.GetStringAsync("relay.js");
                return;
            }
            catch (HttpRequestException failure) when (failure.StatusCode is null && !_server.HasExited)
            {
                await Task.Delay(TimeSpan.FromSeconds(1));
            }
        }
    }

    /// <summary>Answers a browser's request for a file with the answer of this build's server.</summary>
    public async Task ForwardAsync(HttpContext http)
    {
        using var request = new HttpRequestMessage(new(http.Request.Method), http.Request.Path.ToUriComponent());
        foreach (var (name, values) in http.Request.Headers) request.Headers.TryAddWithoutValidation(name, values.AsEnumerable());
        using var answer = await _http.SendAsync(request);
        http.Response.StatusCode = (int)answer.StatusCode;
        foreach (var (name, values) in answer.Headers.NonValidated.Concat(answer.Content.Headers.NonValidated)) http.Response.Headers[name] = $"{values}";
        await answer.Content.CopyToAsync(http.Response.Body);
    }

    public void Dispose()
    {
        _server?.Kill();
        _server?.Dispose();
        _http.Dispose();
    }

    private const string RuntimeConfig = ".runtimeconfig.json", Quiet = "--Logging:LogLevel:Microsoft.Hosting.Lifetime=Error";
}
