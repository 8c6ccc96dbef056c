using System.Text.Json;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The playground in a browser, and what a person does there.</summary>
internal sealed class PlaygroundPage : IAsyncDisposable
{
    private readonly string _within;

    private PlaygroundPage(IPage page, string within) => (Page, _within) = (page, within);

    public IPage Page { get; }

    /// <summary>The same page; what is named is looked for in a peer's card.</summary>
    public PlaygroundPage Card(string name) => new(Page, $"[aria-label={name}] ");

    /// <summary>Opens it, and waits until it can be used.</summary>
    /// <param name="browser">Where.</param>
    /// <param name="address">The site, or an invitation.</param>
    /// <param name="peer">The node that the site names; null for none.</param>
    public static async Task<PlaygroundPage> OpenAsync(IBrowserContext browser, Uri address, string? peer)
    {
        var page = await ChromiumFixture.NewPageAsync(browser);
        await page.SetRequestInterceptionAsync(true);
        page.Request += (_, asked) => _ = peer is not null && asked.Request.Url.EndsWith("/peer.json", StringComparison.Ordinal)
            ? asked.Request.RespondAsync(new() { ContentType = "application/json", Body = JsonSerializer.Serialize(new { peers = new[] { peer } }) })
            : asked.Request.ContinueAsync();
        await page.EvaluateExpressionOnNewDocumentAsync("window.refused = []; addEventListener('securitypolicyviolation', event => refused.push(event.violatedDirective));");
        await page.EvaluateFunctionOnNewDocumentAsync(DrawLate);
        await page.GoToAsync(address.ToString());
        var opened = new PlaygroundPage(page, "");
        await opened.UntilAsync("!document.getElementById('main').hidden && document.body.dataset.equal === 'true'");
        return opened;
    }

    /// <summary>Waits until an expression is true.</summary>
    public Task UntilAsync(string expression) => Page.WaitForExpressionAsync(expression, Polling);

    /// <summary>Saves the whole page as a PNG file, once both peers have the same.</summary>
    public async Task SavePictureAsync(string file)
    {
        await Page.SetViewportAsync(new() { Width = 980, Height = 600, DeviceScaleFactor = 1.5 });
        await Page.EvaluateExpressionAsync("document.activeElement.blur()");
        await UntilAsync("document.body.dataset.equal === 'true' && document.getAnimations().length === 0");
        await Page.ScreenshotAsync(file, new() { FullPage = true });
    }

    /// <summary>Shares something new.</summary>
    public async Task MakeAsync(string kind)
    {
        await Page.SelectAsync("#kind", kind);
        await ClickAsync("#make button");
        await UntilAsync("!document.querySelector('#make button').disabled && document.body.dataset.equal === 'true' && !document.querySelector('.replica .body > .empty')");
    }

    // Found and clicked in one step: the page may draw it anew at any moment, and a pointer on its way would miss it.
    public Task ClickAsync(string selector) => Page.WaitForFunctionAsync("""
        selector => {
          const found = document.querySelector(selector);
          if (!found || found.disabled) return false;
          found.click();
          return true;
        }
        """, Polling, _within + selector);

    /// <summary>Goes to something, and presses a key.</summary>
    public async Task PressAsync(string selector, string key)
    {
        await FocusAsync(selector);
        await Page.Keyboard.PressAsync(key);
    }

    /// <summary>Replaces what stands in a field, and presses Enter.</summary>
    public async Task TypeAsync(string selector, string text)
    {
        await FocusAsync(selector);
        await Page.EvaluateExpressionAsync("document.activeElement.select()");
        await Page.Keyboard.TypeAsync(text);
        await Page.Keyboard.PressAsync("Enter");
    }

    /// <summary>The to-dos of a peer.</summary>
    public Task<string[]> TextsOfAsync(string peer) => Page.EvaluateExpressionAsync<string[]>($"hhs.{peer}.shown.all().then(all => [...all.values()].map(item => item.text).sort())");

    // The page's own way, which also takes the entries of a drawing. A hidden button takes no focus.
    private async Task FocusAsync(string selector) => await Page.WaitForFunctionAsync("""
        selector => {
          document.querySelector(selector)?.focus();
          return document.activeElement.matches(selector);
        }
        """, Polling, _within + selector);

    public async ValueTask DisposeAsync() => await Page.CloseAsync();

    // On a busy machine the history is drawn long after the lists. Here it always is, so a test that does not wait for it fails each time.
    private const string DrawLate = """
        () => {
          const soon = requestAnimationFrame;
          window.requestAnimationFrame = draw => setTimeout(() => soon(draw), 400);
        }
        """;

    private static WaitForFunctionOptions Polling => new() { PollingInterval = 50 };
}
