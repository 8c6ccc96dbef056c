using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Browsers for a class of tests, and the site that they visit. Tests skip themselves, with the reason, where there is none.</summary>
public sealed class ChromiumFixture(SharedChromium chromium) : IAsyncLifetime
{
    private readonly List<IAsyncDisposable> _started = [];
    private Site? _site;

    /// <summary>What a browser names as the origin of its pages: a node has to accept it.</summary>
    public string Origin => _site!.Origin;

    public Uri Address => _site!.Address;

    public async ValueTask InitializeAsync()
    {
        if (Site.Folder is not null) _site = await Site.StartAsync();
    }

    /// <summary>A browser as somebody has it who comes for the first time: its pages share data with each other, and with no other browser.</summary>
    public async Task<IBrowserContext> StartAsync()
    {
        SkipWithoutIt();
        var browser = await chromium.NewContextAsync();
        _started.Add(browser);
        return browser;
    }

    /// <summary>A process of its own, which keeps its data in a folder, and can be killed.</summary>
    public async Task<IBrowser> StartAsync(string profile)
    {
        SkipWithoutIt();
        var browser = await SharedChromium.LaunchAsync(profile);
        _started.Add(browser);
        return browser;
    }

    /// <summary>An empty page.</summary>
    public static async Task<IPage> NewPageAsync(IBrowserContext browser)
    {
        var page = await browser.NewPageAsync();
        page.DefaultTimeout = (int)Hang.Wait.TotalMilliseconds;
        return page;
    }

    /// <summary>A page of the site with <c>hhs</c>, the module, in it.</summary>
    public async Task<IPage> OpenAsync(IBrowserContext browser, string path = "blank.html")
    {
        var page = await NewPageAsync(browser);
        await page.GoToAsync(new Uri(Address, path).ToString());
        return page;
    }

    /// <summary>The same where React, CodeMirror and <c>hhs-actors</c> can be imported by their names.</summary>
    public Task<IPage> OpenWithLibrariesAsync(IBrowserContext browser)
    {
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        return OpenAsync(browser, "libraries.html");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var browser in _started) await browser.DisposeAsync();
        if (_site is not null) await _site.DisposeAsync();
    }

    private void SkipWithoutIt()
    {
        Assert.SkipWhen(SharedChromium.Executable is null, "no Chromium is installed");
        Assert.SkipWhen(_site is null, "the tab's files are not built: dotnet publish src/Tab -c Release -o artifacts/tab");
    }
}
