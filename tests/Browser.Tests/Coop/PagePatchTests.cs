using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Coop;

/// <summary>How a group's app updates its page.</summary>
[Trait("Category", "Long")]
public sealed class PagePatchTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task Moving_the_focus_from_a_removed_button_does_not_scroll_in_a_browser_without_preventScroll()
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using var sources = await Site.StartAsync(folder: Checkout.At("src/Tab/wwwroot"));
        await page.GoToAsync($"{sources.Address}blank.html");
        Assert.Equal("ARTICLE 3000", await page.EvaluateFunctionAsync<string>("""
            async () => {
              const { h, patch } = await import('/group-app/dom.js'), { focus } = HTMLElement.prototype;
              HTMLElement.prototype.focus = function () { focus.call(this); };
              const screen = hasButton => h('div', { style: 'height: 9000px' }, h('article', {}, 'A post', hasButton && h('button', {}, 'Vote')));
              const shown = document.body.appendChild(await screen(true));
              shown.querySelector('button').focus();
              scrollTo(0, 3000);
              patch(shown, await screen(false));
              return `${document.activeElement.tagName} ${scrollY}`;
            }
            """));
    }
}
