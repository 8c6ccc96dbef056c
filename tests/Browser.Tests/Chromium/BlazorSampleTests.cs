using System.Diagnostics;
using System.Text.Json;
using Hhs.Actors.Node;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>samples/Blazor, published and used by clicks and keys.</summary>
[Trait("Category", "Long")]
[Trait("Category", "Release")]
public sealed class BlazorSampleTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IDisposable
{
    private readonly string _folder = Directory.CreateDirectory(Checkout.At($"artifacts/blazor-{Guid.NewGuid():N}")).FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task The_Blazor_sample_on_a_static_host_syncs_two_browsers_and_reloads_offline()
    {
        var (ann, bob) = (await ChromiumFixture.NewPageAsync(await chromium.StartAsync()), await ChromiumFixture.NewPageAsync(await chromium.StartAsync()));
        string files = await PublishAsync();
        await using (var relay = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Blind = true } }))
        await using (var site = await Site.StartAsync(folder: files, before: context =>
        {
            context.Response.Headers.CacheControl = "no-store";   // so only the service worker can answer offline
            return Task.FromResult(false);
        }))
        {
            await File.WriteAllTextAsync(Path.Combine(files, "appsettings.json"), JsonSerializer.Serialize(new { Via = (string[])[$"{relay.Address()}"] }));
            await ann.GoToAsync($"{site.Address}");
            await AddAsync(ann, "bread");
            await ShowsAsync(ann, "[ ] bread");
            await ClickAsync(ann, "#invite");
            // On a busy machine the first connection to the relay may time out. The app then says so, and Ann asks again.
            await ann.EvaluateExpressionAsync("until(() => document.querySelector('a') || (document.querySelector('[role=alert]').textContent && invite.click()))");

            await bob.GoToAsync(await ann.EvaluateExpressionAsync<string>("document.querySelector('a').href"));
            await ShowsAsync(bob, "[ ] bread");
            await ClickAsync(bob, "li input");
            await AddAsync(bob, "milk");
            await ShowsAsync(ann, "[x] bread, [ ] milk");
            await ann.CloseAsync();
            await WaitAsync(bob, "await navigator.serviceWorker.getRegistration().then(registration => registration?.active?.state === 'activated')");
        }

        await bob.ReloadAsync();
        await ShowsAsync(bob, "[x] bread, [ ] milk");
        await ClickAsync(bob, "li button");
        await AddAsync(bob, "salt");
        await ShowsAsync(bob, "[ ] milk, [ ] salt");
    }

    // All intermediate files go into the test's folder, so the build of the checkout stays as it is.
    private async Task<string> PublishAsync()
    {
        string[] arguments =
        [
            "publish", Checkout.At("samples/Blazor"), "-o", "site", "--artifacts-path", _folder, "--disable-build-servers", "-m:1",
            "-p:CompressionEnabled=false", "-p:Analyze=Hhs.Samples.Blazor",
        ];
        var start = new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = _folder, RedirectStandardOutput = true };
        // "dotnet test" tells its children by these which build they are in.
        foreach (string name in start.Environment.Keys.Where(name => name.StartsWith("MSBUILD", StringComparison.OrdinalIgnoreCase)).ToArray())
            start.Environment.Remove(name);
        using var dotnet = Process.Start(start)!;
        using var ending = TestContext.Current.CancellationToken.Register(() => dotnet.Kill(entireProcessTree: true));
        string output = await dotnet.StandardOutput.ReadToEndAsync();
        await dotnet.WaitForExitAsync();
        // NU1101 to NU1103: the feed lacks a package. NU1301: there is no feed. The build of the tests has needed none of Blazor's.
        bool isNotRestored = ((string[])["NU1101", "NU1102", "NU1103", "NU1301"]).Any(code => output.Contains($"error {code}", StringComparison.Ordinal));
        Assert.SkipWhen(isNotRestored, $"the packages of Blazor cannot be restored: {output}");
        Assert.True(dotnet.ExitCode == 0, output);
        return Path.Combine(_folder, "site/wwwroot");
    }

    private static async Task AddAsync(IPage page, string text)
    {
        await WaitAsync(page, "document.querySelector('form input')");
        await page.TypeAsync("form input", $"{text}\n");
    }

    private static Task ClickAsync(IPage page, string selector) => page.EvaluateFunctionAsync("selector => document.querySelector(selector).click()", selector);

    private static Task ShowsAsync(IPage page, string rows) => WaitAsync(page, $$"""
        [...document.querySelectorAll('li')].map(row => `[${row.children[0].checked ? 'x' : ' '}] ${row.children[1].textContent}`).join(', ') === '{{rows}}'
        """);

    // It ends at once if the app shows a failure.
    private static async Task WaitAsync(IPage page, string condition)
    {
        await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        await page.EvaluateExpressionAsync($"until(async () => (same(document.querySelector('[role=alert]')?.textContent ?? '', ''), {condition}))");
    }
}
