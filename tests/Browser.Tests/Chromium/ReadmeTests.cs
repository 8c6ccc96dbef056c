using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The web page of the README, letter for letter.</summary>
public sealed class ReadmeTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task The_page_of_the_readme_shows_its_list_and_keeps_it()
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        string readme = await File.ReadAllTextAsync(Path.Combine(Site.Folder!, "../../../README.md"));
        string sample = readme.Split("```html\n")[1].Split("```")[0];
        await page.SetRequestInterceptionAsync(true);
        page.Request += async (_, e) => await (e.Request.Url.EndsWith("/readme.html", StringComparison.Ordinal) ? e.Request.RespondAsync(new() { ContentType = "text/html", Body = sample }) : e.Request.ContinueAsync());

        await page.GoToAsync(new Uri(chromium.Address, "readme.html").ToString());
        await page.WaitForFunctionAsync("() => document.body.innerText.trim() === 'bread'", new WaitForFunctionOptions { PollingInterval = 50 });
        await page.ReloadAsync();
        await page.WaitForFunctionAsync("() => document.body.innerText.trim() === 'bread bread'", new WaitForFunctionOptions { PollingInterval = 50 });
    }
}
