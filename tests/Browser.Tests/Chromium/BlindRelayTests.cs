using Hhs.Actors.Node;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The page samples/todos.html, at two people who have nothing else in common than a relay that hosts nothing.</summary>
[Trait("Category", "Long")]
public sealed class BlindRelayTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task Two_pages_share_a_list_through_a_blind_relay_that_stores_nothing()
    {
        var (annsBrowser, bobsBrowser) = (await chromium.StartAsync(), await chromium.StartAsync());
        await using var relay = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Blind = true } });
        string html = await File.ReadAllTextAsync(Checkout.At("samples/todos.html"));
        string sample = html.Replace("KEYID@wss://relay.example", relay.Address().ToString(), StringComparison.Ordinal);

        var ann = await OpenAsync(annsBrowser, "todos.html");
        await WriteAsync(ann, "bread");
        await ShowsAsync(ann, "a", "Link for others");
        var bob = await OpenAsync(bobsBrowser, await ann.EvaluateExpressionAsync<string>("document.querySelector('a').href"));
        await ShowsAsync(bob, "p", "bread");
        await WriteAsync(bob, "milk");
        await ShowsAsync(ann, "p", "bread", "milk");
        Assert.Empty(await relay.Objects.ListAsync());

        var second = await OpenAsync(annsBrowser, "todos.html");
        await ShowsAsync(second, "p", "bread", "milk");
        await ann.CloseAsync();   // it had the door open
        await WriteAsync(bob, "salt");
        await ShowsAsync(second, "p", "bread", "milk", "salt");

        async Task<IPage> OpenAsync(IBrowserContext at, string address)
        {
            var page = await ChromiumFixture.NewPageAsync(at);
            await page.SetRequestInterceptionAsync(true);
            page.Request += async (_, e) => await (e.Request.Url.Contains("/todos.html", StringComparison.Ordinal)
                ? e.Request.RespondAsync(new() { ContentType = "text/html", Body = sample }) : e.Request.ContinueAsync());
            await page.GoToAsync(new Uri(chromium.Address, address).ToString());
            return page;
        }
    }

    private static async Task WriteAsync(IPage page, string todo)
    {
        await page.WaitForFunctionAsync("() => document.querySelector('input').onchange", Polling);
        await page.EvaluateExpressionAsync("document.querySelector('input').value = ''");
        await page.TypeAsync("input", todo);
        await page.Keyboard.PressAsync("Enter");
    }

    private static Task ShowsAsync(IPage page, string where, params string[] what) =>
        page.WaitForFunctionAsync("(where, what) => document.querySelector(where).textContent.split(', ').sort().join() === what.join()", Polling, where, what);

    private static WaitForFunctionOptions Polling => new() { PollingInterval = 50 };
}
