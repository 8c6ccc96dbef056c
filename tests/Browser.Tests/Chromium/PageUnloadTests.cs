using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A page with an editor is left without a question, as on iOS, and somebody comes back.</summary>
[Trait("Category", "Long")]
public sealed class PageUnloadTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    // The clock stands, so nothing is written before the page is left.
    private const string Bind = """
        async () => {
          performance.now = () => 0;
          addEventListener('beforeunload', event => event.stopImmediatePropagation());
          const area = document.body.appendChild(document.createElement('textarea')), notes = await (await hhs.open()).text('notes');
          (await import('./textarea.js')).bindText(notes, area, { presence: false });
          await until(() => !area.readOnly);
          area.focus();
        }
        """;

    [Fact(Timeout = Hang.Test)]
    public async Task Text_typed_just_before_leaving_a_page_is_stored_by_the_next_page_or_by_another_open_tab()
    {
        var browser = await chromium.StartAsync();
        await TypeAndLeaveAsync(browser, "last");
        var next = await chromium.OpenAsync(browser);
        Assert.Equal("last", await next.EvaluateFunctionAsync<string>("async () => (window.notes = await (await hhs.open()).text('notes')).all()"));

        await TypeAndLeaveAsync(browser, " word");
        Assert.Equal("last word", await next.EvaluateFunctionAsync<string>(
            "async () => { for await (const _ of notes.changes({ all: true })) if (await notes.all() !== 'last') return notes.all(); }"));
        await next.WaitForExpressionAsync("localStorage.length === 0", new() { PollingInterval = 20 });
    }

    private async Task TypeAndLeaveAsync(IBrowserContext browser, string letters)
    {
        var page = await chromium.OpenAsync(browser);
        await page.KeepFocusAsync();
        await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        await page.EvaluateFunctionAsync(Bind);
        await page.Keyboard.TypeAsync(letters);
        await page.ReloadAsync();
    }
}
