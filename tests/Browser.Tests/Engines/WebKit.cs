using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Hhs.Actors.Tests;

namespace Hhs.Browser.Tests.Engines;

/// <summary>Debian's WebKitGTK on a screen of its own, worked by WebDriver over HTTP. It has no updates, telemetry or other service that dials out.</summary>
internal sealed class WebKit : WebDriver
{
    private readonly HttpClient _driver = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };
    private string _session = "session";

    /// <summary>Starts the browser, and returns its version.</summary>
    public async Task<string> StartAsync()
    {
        string display = await StartScreenAsync();
        int port = FreePort();
        var driver = StartOn(display, Driver, $"--host=127.0.0.1 --port={port}");
        _driver.BaseAddress = new($"http://127.0.0.1:{port}");
        await Eventually.Holds(async () => driver.HasExited || await IsListeningAsync(), "WebKitWebDriver listens");
        Assert.False(driver.HasExited, "WebKitWebDriver has ended");
        var session = await SendAsync("NewSession", "", new { capabilities = new { alwaysMatch = new { timeouts = Timeouts } } });
        _session += $"/{session.GetProperty("sessionId")}";
        return $"{session.GetProperty("capabilities").GetProperty("browserVersion")}";
    }

    /// <summary>Opens a page as a user does. The browser then stores data in its home folder, but takes no commands.</summary>
    public async Task StartWithoutDriverAsync(Uri page)
    {
        string display = await StartScreenAsync();
        string browser = Directory.GetDirectories("/usr/lib", "*-linux-*")
            .SelectMany(libraries => Directory.GetDirectories(libraries, "webkit*gtk-*"))
            .Select(folder => Path.Combine(folder, "MiniBrowser"))
            .First(File.Exists);
        StartOn(display, browser, page.AbsoluteUri);
    }

    // Without eval, which a page's policy can forbid.
    public override Task<string> RunAsync(string function, params string[] arguments) => ExecuteAsync($"return ({function})(...arguments);", arguments);

    public override ValueTask DisposeAsync()
    {
        _driver.Dispose();
        return base.DisposeAsync();
    }

    protected override async Task<JsonElement> SendAsync(string name, string path, object arguments)
    {
        using var content = new StringContent(JsonSerializer.Serialize(arguments), Encoding.UTF8, "application/json");
        using var response = await _driver.PostAsync(_session + path, content, TestContext.Current.CancellationToken);
        string answer = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, answer);
        return JsonElement.Parse(answer).GetProperty("value");
    }

    private async Task<string> StartScreenAsync()
    {
        Assert.SkipUnless(File.Exists(Driver) && File.Exists(Screen), "Debian's packages webkit2gtk-driver and xvfb are not installed");
        // Its abstract socket is enough, and leaves no file behind.
        var screen = Start(new(Screen, "-displayfd 1 -nolisten tcp -nolisten unix -screen 0 640x480x24") { RedirectStandardOutput = true });
        return await screen.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("Xvfb has ended");
    }

    private Process StartOn(string display, string program, string arguments) => Start(new(program, arguments)
    {
        Environment =
        {
            ["DISPLAY"] = $":{display}", ["GDK_BACKEND"] = "x11", ["GIO_USE_PROXY_RESOLVER"] = "dummy", ["NO_AT_BRIDGE"] = "1",
            ["WEBKIT_DISABLE_COMPOSITING_MODE"] = "1",   // there is no graphics card
        },
    });

    private async Task<bool> IsListeningAsync()
    {
        try
        {
            using var status = await _driver.GetAsync("status");
            return true;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private const string Driver = "/usr/bin/WebKitWebDriver", Screen = "/usr/bin/Xvfb";
}
