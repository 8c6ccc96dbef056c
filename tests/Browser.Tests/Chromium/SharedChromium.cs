using Hhs.Browser.Tests.Chromium;
using PuppeteerSharp;

[assembly: AssemblyFixture(typeof(SharedChromium))]

namespace Hhs.Browser.Tests.Chromium;

/// <summary>One Chromium for all tests, started by the first that needs it: its start alone takes a third of what a test does there.</summary>
public sealed class SharedChromium : IAsyncDisposable
{
    private readonly Lazy<Task<IBrowser>> _browser = new(LaunchSharedAsync);

    internal static string? Executable { get; } = new[] { "/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome" }.FirstOrDefault(File.Exists);

    /// <summary>Pages with data of their own.</summary>
    public async Task<IBrowserContext> NewContextAsync() => await (await _browser.Value).CreateBrowserContextAsync();

    /// <summary>Starts a Chromium.</summary>
    /// <param name="profile">Folder of its data; null for one that goes with it.</param>
    /// <param name="more">Further arguments.</param>
    internal static Task<IBrowser> LaunchAsync(string? profile, params string[] more) => Puppeteer.LaunchAsync(new LaunchOptions
    {
        ExecutablePath = Executable, UserDataDir = profile, Timeout = (int)Hang.Wait.TotalMilliseconds, ProtocolTimeout = Hang.Test,
        Args =
        [
            // It visits this machine alone, and says nothing to anybody else.
            "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
            "--disable-sync", "--host-resolver-rules=\"MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost\"", "--js-flags=--expose-gc",
            // A page lives for seconds here. A large window and a spare process would only cost processor time.
            "--window-size=400,300", $"--disable-features=SpareRendererForSitePerProcess,{WebUiFeatures}",
            .. more,
        ],
    });

    public async ValueTask DisposeAsync()
    {
        if (_browser.IsValueCreated) await (await _browser.Value).DisposeAsync();
    }

    // Puppeteer numbers the requests of the browser and of each worker separately. Chromium's error for a worker that has ended names only the number,
    // so it can fail another test's request to the browser. These harmless requests use up the browser's low numbers.
    private static async Task<IBrowser> LaunchSharedAsync()
    {
        var browser = await LaunchAsync(null);
        for (int request = 0; request < 100; request++) await browser.DefaultContext.ClearPermissionOverridesAsync();
        return browser;
    }

    // Parts of Chromium's own window that are web pages. Each new window would load them, for about a second of processor time.
    private const string WebUiFeatures = "WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,InitialWebUI,WebUIReloadButton,PreloadTopChromeWebUI";
}
