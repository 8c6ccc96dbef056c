using Hhs.Browser.Tests.Chromium;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Blazor;

/// <summary>Browsers that visit the published app tests/Support/BlazorLab. Tests skip themselves, with the reason, where something is missing.</summary>
public sealed class LabFixture(SharedChromium chromium) : IAsyncDisposable
{
    private readonly List<IAsyncDisposable> _started = [];

    /// <summary>The app's published <c>wwwroot</c>. <c>HHS_BLAZOR_LAB</c> can name another one than that of .ci/prepare.</summary>
    public static string Folder
    {
        get
        {
            string folder = Environment.GetEnvironmentVariable("HHS_BLAZOR_LAB") ?? Checkout.At("artifacts/blazor-lab/wwwroot");
            Assert.SkipUnless(Directory.Exists(folder), "the Blazor app is not built: dotnet publish tests/Support/BlazorLab -o artifacts/blazor-lab");
            return folder;
        }
    }

    /// <summary>A browser whose pages share data with each other, and with no other browser.</summary>
    public async Task<IBrowserContext> StartAsync()
    {
        SkipWithoutChromium();
        return Keep(await chromium.NewContextAsync());
    }

    /// <summary>A process of its own, which keeps its data in a folder, and can be killed.</summary>
    public async Task<IBrowser> StartAsync(string profile)
    {
        SkipWithoutChromium();
        return Keep(await SharedChromium.LaunchAsync(profile));
    }

    /// <summary>Opens the app in a new tab, and waits until it takes calls.</summary>
    /// <param name="browser">The browser.</param>
    /// <param name="server">The server of the app's files and of its data.</param>
    /// <param name="user">The user who logs in with a cookie first; null for no new login.</param>
    /// <param name="options">Further options of the peer, such as <c>&amp;requireLogin</c>.</param>
    internal Task<LabPage> OpenAsync(IBrowserContext browser, LabServer server, string? user = null, string options = "") =>
        OpenAsync(browser, server.PageOf(user, options));

    /// <summary>Opens the app at any address, and waits until it takes calls.</summary>
    internal async Task<LabPage> OpenAsync(IBrowserContext browser, Uri address)
    {
        var page = Keep(new LabPage(await ChromiumFixture.NewPageAsync(browser)));
        await page.GoToAsync(address);
        return page;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var started in Enumerable.Reverse(_started)) await started.DisposeAsync();
    }

    private static void SkipWithoutChromium() => Assert.SkipWhen(SharedChromium.Executable is null, "no Chromium is installed");

    private T Keep<T>(T started) where T : IAsyncDisposable
    {
        _started.Add(started);
        return started;
    }
}
