using Hhs.Actors.Collections;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The manual's samples that need a login, as one app. The real Vite serves it, and proxies to MapHhs as docs/platforms/react.md says.</summary>
[Trait("Category", "Long")]
public sealed class ViteTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_samples_with_a_login_sync_through_the_proxy_of_Vite()
    {
        Platform.NeedsUnix("symbolic links");
        var browser = await chromium.StartAsync();
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        await using var app = await LoginSite.StartAsync(chromium.Origin);
        await using var vite = new ViteServer();
        string[] react = Checkout.Samples("docs/platforms/react.md", "jsx");
        string config = react.Single(sample => sample.Contains("defineConfig", StringComparison.Ordinal));
        string main = react[0] + Checkout.Samples("docs/data/editing.md", "jsx").Single();
        string address = await vite.StartAsync(config.Replace("http://127.0.0.1:5000", app.Address, StringComparison.Ordinal), main);

        await using var page = await ChromiumFixture.NewPageAsync(browser);
        await page.GoToAsync($"{address}/package.json");   // any page of this origin can log in
        await page.EvaluateFunctionAsync("async () => { await fetch('/login/ann'); }");
        await page.GoToAsync(address);
        await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        await UntilAsync("find('button:enabled')");
        await page.EvaluateExpressionAsync("document.querySelector('button').click()");
        await Actors.Tests.Eventually.Holds(async () => await app.TitlesAsync("a") == "Call Bob", "the server has the page's card");
        await app.Boards["a"].AddAsync(new Card("From the server"));
        await UntilAsync("find('ul').children.length === 2 && find('p').textContent === 'online, 0 unsaved' && find('.cm-content:not([aria-readonly])')");

        // An editor follows the user's access, and so does the button.
        app.Rights[("ann", "a")] = Access.Read;
        await app.Users.RefreshAsync("ann");
        await UntilAsync("find('button:disabled') && find('.cm-content[aria-readonly]')");
        var notes = await app.Get<IReplicatedTexts>().OpenAsync("a");
        await notes.InsertAsync(0, "b");
        await UntilAsync("find('.cm-content[aria-readonly]')?.textContent === 'b'");
        app.Rights[("ann", "a")] = Access.Write;
        await app.Users.RefreshAsync("ann");
        await UntilAsync("find('button:enabled') && find('.cm-content:not([aria-readonly])')");
        await page.TypeAsync(".cm-content", "a");
        await Actors.Tests.Eventually.Holds(async () => await notes.TextAsync() is "ab" or "ba", "the server has the typed letter");

        Task UntilAsync(string holds) => page.EvaluateFunctionAsync($"() => until((find = selector => document.querySelector(selector)) => {holds})");
    }
}
