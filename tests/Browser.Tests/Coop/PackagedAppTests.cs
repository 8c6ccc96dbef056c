using System.Collections.Concurrent;
using System.Text.Json;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Coop;

/// <summary>The page, the manifest and the scripts that the package serves for a group's app.</summary>
[Trait("Category", "Long")]
public sealed class PackagedAppTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-packaged").FullName;

    [Fact(Timeout = Hang.Test)]
    public async Task Chromium_can_install_the_app_whose_page_loads_one_bundle_and_runs_no_injected_script()
    {
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);   // then there may be no npm, and so no bundle
        await using var browser = await chromium.StartAsync(profile: _folder);   // a private window installs nothing
        await using var app = new CoopApp();
        app.Start();
        var page = await ChromiumFixture.NewPageAsync(browser.DefaultContext);
        var requests = new ConcurrentQueue<string>();
        page.Request += (_, sent) => requests.Enqueue(new Uri(sent.Request.Url).AbsolutePath);
        await page.GoToAsync(app.Address);
        await new Neighbour(page).UntilAsync("() => document.querySelector('form')");

        var verdict = await page.Client.SendAsync<JsonElement>("Page.getInstallabilityErrors");
        Assert.Equal("[]", verdict.GetProperty("installabilityErrors").GetRawText());
        Assert.Equal(["/group-app.js"], requests.Where(path => path.StartsWith("/group-app", StringComparison.Ordinal)));
        // A second copy of the library's modules would have a state of its own.
        Assert.Contains("from\"./hhs.js\";", File.ReadAllText(Path.Combine(Site.Folder!, "group-app.js")), StringComparison.Ordinal);

        Assert.Equal("blocked", await page.EvaluateFunctionAsync<string>("""
            () => new Promise(resolve => {
              window.injected = resolve;
              addEventListener('securitypolicyviolation', () => resolve('blocked'));
              document.body.insertAdjacentHTML('beforeend', `<img src="data:," onerror="injected('ran')">`);
            })
            """));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_app_works_with_the_separate_modules_that_a_build_without_Node_publishes()
    {
        var browser = await chromium.StartAsync();
        Copy(Checkout.At("src/Tab/wwwroot"), _folder);
        Copy(Path.Combine(Site.Folder!, "_framework"), Path.Combine(_folder, "_framework"));
        await using var app = new CoopApp { WebFolder = _folder };
        app.Start();

        var ann = await Neighbour.VisitAsync(browser, app.Address);
        await ann.FoundAsync("Ann");
        await ann.SubmitAsync("Post", new { text = "Who has a ladder?" });
        await ann.UntilAsync("() => document.querySelector('.message .text')?.textContent === 'Who has a ladder?'");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static void Copy(string from, string to)
    {
        foreach (string file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            string target = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }
    }
}
