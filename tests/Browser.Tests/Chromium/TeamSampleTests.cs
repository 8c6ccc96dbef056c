extern alias Team;

using System.Diagnostics;
using Hhs.Actors.Tests;
using Hhs.Hosting;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The server and the page of samples/Team, used by clicks and keys.</summary>
[Trait("Category", "Long")]
public sealed class TeamSampleTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-team").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task An_editor_writes_a_viewer_reads_until_removed_and_the_board_opens_offline_until_the_logout()
    {
        var (anns, vics) = (await chromium.StartAsync(), await chromium.StartAsync());
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        await BundleAsync();
        IPage ann;
        await using (var app = new App(_folder))
        {
            app.UseKestrel(0);
            app.StartServer();
            string site = app.ClientOptions.BaseAddress.ToString();
            ann = await VisitAsync(anns, site);
            await ClickAsync(ann, "ann, editor");
            await ShowsAsync(ann, "ann: online, access: write");
            await AddAsync(ann, "bread");
            await AddBeforeRuntimeAsync(ann, app.Runtime);

            var vic = await VisitAsync(vics, site);
            await ClickAsync(vic, "vic, viewer");
            await ShowsAsync(vic, "vic: online, access: read");
            await ShowsAsync(vic, "bread");
            string report = await vic.EvaluateExpressionAsync<string>("fetch('/report').then(answer => answer.text())");
            Assert.Contains("""{"title":"bread","done":false}""", report, StringComparison.Ordinal);
            Assert.Equal(403, await vic.EvaluateExpressionAsync<int>("fetch('/people/ann', { method: 'DELETE' }).then(answer => answer.status)"));

            var reloaded = ann.WaitForNavigationAsync();
            await ClickAsync(ann, "Remove vic");
            await reloaded;
            await ShowsAsync(vic, "access: none");
            await vic.CloseAsync();
            await ShowsAsync(ann, "ann: online");
            // The loader of the runtime is kept last.
            await Eventually.Holds(() => ann.EvaluateExpressionAsync<bool>("caches.match('/sync/_framework/dotnet.js').then(Boolean)"), "the app is kept");
            Assert.False(await ann.EvaluateExpressionAsync<bool>("caches.match('/sync', { ignoreSearch: true }).then(Boolean)"));
        }

        await ann.ReloadAsync();
        await ShowsAsync(ann, "bread");
        await AddAsync(ann, "milk");
        await ShowsAsync(ann, "ann: offline, access: write, 1 unsaved");
        var otherTab = await VisitAsync(anns, ann.Url);
        await ShowsAsync(otherTab, "milk");
        await ann.EvaluateExpressionAsync("void (window.confirm = () => true)");
        await ClickAsync(ann, "Log out");
        await ShowsAsync(otherTab, "no password");
        await ShowsAsync(ann, "could not end your login");
    }

    private static async Task AddBeforeRuntimeAsync(IPage page, RuntimeGate runtime)
    {
        await RuntimeGate.WhenStoredAsync(page, "bread");
        await RuntimeGate.WhenStoredAsync(page, "isState");
        using (runtime.Hold())
        {
            await page.ReloadAsync();
            await ShowsAsync(page, "bread");
            await page.WaitForSelectorAsync("fieldset:enabled");
            await page.TypeAsync("[name=title]", "butter\n");
            await ShowsAsync(page, "ann: starting");
        }
        await ShowsAsync(page, "butter");
        await ShowsAsync(page, "ann: online, access: write, 0 unsaved");
    }

    // As "dotnet run" does, but with the libraries that are installed for all tests.
    private async Task BundleAsync()
    {
        foreach (string file in (string[])["web/app.jsx", "web/bundle.mjs", "wwwroot/index.html"])
        {
            Directory.CreateDirectory(Path.Combine(_folder, Path.GetDirectoryName(file)!));
            File.Copy(Checkout.At($"samples/Team/{file}"), Path.Combine(_folder, file));
        }
        Directory.CreateSymbolicLink(Path.Combine(_folder, "web/node_modules"), Checkout.At("artifacts/libraries/node_modules"));
        var start = new ProcessStartInfo("node", ["bundle.mjs", Site.Folder!]) { WorkingDirectory = $"{_folder}/web", RedirectStandardError = true };
        using var node = Process.Start(start)!;
        string errors = await node.StandardError.ReadToEndAsync();
        await node.WaitForExitAsync();
        Assert.True(node.ExitCode == 0, errors);
    }

    private static async Task<IPage> VisitAsync(IBrowserContext browser, string site)
    {
        var page = await ChromiumFixture.NewPageAsync(browser);
        await page.GoToAsync(site);
        return page;
    }

    // By a timer: a tab in the background draws no frames.
    private static async Task ShowsAsync(IPage page, string text) =>
        await page.WaitForFunctionAsync("text => document.body?.textContent.includes(text)", new WaitForFunctionOptions { PollingInterval = 100 }, text);

    private static async Task ClickAsync(IPage page, string text)
    {
        await ShowsAsync(page, text);
        await page.EvaluateFunctionAsync("text => [...document.querySelectorAll('button')].find(button => button.textContent.includes(text)).click()", text);
    }

    private static async Task AddAsync(IPage page, string title)
    {
        await ShowsAsync(page, "access: write");
        await page.TypeAsync("[name=title]", $"{title}\n");
        await ShowsAsync(page, title);
    }

    private sealed class App(string folder) : WebApplicationFactory<Team::Program>
    {
        public RuntimeGate Runtime { get; } = new();

        protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
            .UseContentRoot(folder).UseSetting("Hhs:data-directory", "").UseSetting("Hhs:journal:provider", "memory")
            .UseSetting("Logging:LogLevel:Default", "Error")
            .ConfigureServices(services => services.Configure<HhsLoginOptions>(login => login.WebFolder = Site.Folder)
                .AddSingleton<IStartupFilter>(Runtime).AddDataProtection().PersistKeysToFileSystem(new(Path.Combine(folder, "keys"))));
    }
}
