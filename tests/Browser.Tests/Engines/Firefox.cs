using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Hhs.Actors.Tests;

namespace Hhs.Browser.Tests.Engines;

/// <summary>Debian's Firefox, worked by Marionette: WebDriver's commands over TCP, each as LENGTH:JSON.</summary>
/// <remarks>PuppeteerSharp cannot work it with the version of WebDriverBiDi that Directory.Packages.props pins.</remarks>
internal sealed class Firefox : WebDriver
{
    private TcpClient? _marionette;
    private int _commands;

    /// <summary>Lines of user.js that replace or add to the usual ones.</summary>
    public string MorePreferences { get; init; } = "";

    /// <summary>Starts the browser, always with the same profile, and returns its version.</summary>
    public async Task<string> StartAsync()
    {
        Assert.SkipUnless(File.Exists(Executable), "Debian's package firefox-esr is not installed");
        var profile = Home.CreateSubdirectory("profile");
        await File.WriteAllTextAsync(Path.Combine(profile.FullName, "user.js"), $"{Preferences}\n{MorePreferences}");
        string portFile = Path.Combine(profile.FullName, "MarionetteActivePort");
        File.Delete(portFile);
        var firefox = Start(new(Executable, ["--headless", "--marionette", "--remote-allow-system-access", "--no-remote", "--profile", profile.FullName])
        {
            Environment = { ["MOZ_CRASHREPORTER_DISABLE"] = "1", ["MOZ_HEADLESS_WIDTH"] = "640", ["MOZ_HEADLESS_HEIGHT"] = "480" },
        });
        int port = 0;
        await Eventually.Holds(() => firefox.HasExited || (File.Exists(portFile) && int.TryParse(File.ReadAllText(portFile), out port)), "Firefox listens");
        Assert.False(firefox.HasExited, "Firefox has ended");
        _marionette?.Dispose();
        _marionette = new();
        await _marionette.ConnectAsync(IPAddress.Loopback, port);
        await ReceiveAsync();   // its greeting
        return $"{(await SendAsync("NewSession", "", new { timeouts = Timeouts })).GetProperty("capabilities").GetProperty("browserVersion")}";
    }

    /// <summary>Opens a tab and makes it the current one. Returns a function that closes the tab that was current.</summary>
    public async Task<Func<Task>> NewTabAsync()
    {
        var before = await SendAsync("GetWindowHandle", "", new { });
        var next = (await SendAsync("NewWindow", "", new { type = "tab" })).GetProperty("handle");
        await SendAsync("SwitchToWindow", "", new { handle = next });
        return async () =>
        {
            await SendAsync("SwitchToWindow", "", new { handle = before });
            await SendAsync("CloseWindow", "", new { });
            await SendAsync("SwitchToWindow", "", new { handle = next });
        };
    }

    /// <summary>Runs statements without <c>eval</c>, which a page's content security policy may forbid. They cannot import the page's modules.</summary>
    public async Task<string> ExecuteAsync(string script) => $"{await SendAsync("ExecuteScript", "", new { script, args = Array.Empty<string>() })}";

    /// <summary>Runs statements in the browser's own window, which can reach its tabs and notifications.</summary>
    public async Task<string> ExecuteInBrowserAsync(string script)
    {
        await SendAsync("Marionette:SetContext", "", new { value = "chrome" });
        string result = await ExecuteAsync(script);
        await SendAsync("Marionette:SetContext", "", new { value = "content" });
        return result;
    }

    public override ValueTask DisposeAsync()
    {
        _marionette?.Dispose();
        return base.DisposeAsync();
    }

    protected override async Task<JsonElement> SendAsync(string name, string path, object arguments)
    {
        string fullName = name.Contains(':', StringComparison.Ordinal) ? name : $"WebDriver:{name}";
        string command = JsonSerializer.Serialize<object[]>([0, ++_commands, fullName, arguments]);   // ASCII alone
        await _marionette!.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"{command.Length}:{command}"));
        var answer = await ReceiveAsync();
        var (error, result) = (answer[2], answer[3]);
        Assert.True(error.ValueKind == JsonValueKind.Null, $"{error}");
        return result.ValueKind == JsonValueKind.Object && result.TryGetProperty("value", out var value) ? value : result;
    }

    private async Task<JsonElement> ReceiveAsync()
    {
        string length = "";
        for (byte[] next; (next = await ReadAsync(1))[0] != ':';) length += (char)next[0];
        return JsonElement.Parse(await ReadAsync(int.Parse(length, CultureInfo.InvariantCulture)));
    }

    private async Task<byte[]> ReadAsync(int count)
    {
        byte[] bytes = new byte[count];
        await _marionette!.GetStream().ReadExactlyAsync(bytes, TestContext.Current.CancellationToken);
        return bytes;
    }

    private const string Executable = "/usr/bin/firefox-esr";

    private const string Preferences = """
        user_pref("marionette.port", 0);
        // It visits this machine alone, and says nothing to anybody else. Without DNS, a service that this list lacks finds no host either.
        user_pref("network.dns.disabled", true);
        user_pref("network.trr.mode", 5);
        user_pref("network.proxy.type", 0);
        user_pref("network.captive-portal-service.enabled", false);
        user_pref("network.connectivity-service.enabled", false);
        user_pref("app.update.disabledForTesting", true);
        user_pref("extensions.update.enabled", false);
        user_pref("media.gmp-manager.updateEnabled", false);
        user_pref("app.normandy.enabled", false);
        user_pref("app.shield.optoutstudies.enabled", false);
        user_pref("datareporting.policy.dataSubmissionEnabled", false);
        user_pref("datareporting.healthreport.uploadEnabled", false);
        user_pref("datareporting.usage.uploadEnabled", false);
        user_pref("dom.push.connection.enabled", false);
        // Spare processes would only cost processor time.
        user_pref("dom.ipc.processPrelaunch.enabled", false);
        """;
}
