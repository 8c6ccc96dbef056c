using Hhs.Browser.Tests.Chromium;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Coop;

/// <summary>A member who operates her page only by real key events. After each key, she must see which element has the focus.</summary>
internal sealed class KeyboardUser(Neighbour member)
{
    public Neighbour Member => member;

    public static async Task<KeyboardUser> VisitAsync(IBrowserContext browser, string address)
    {
        var visitor = await Neighbour.VisitAsync(browser, address);
        await visitor.Page.KeepFocusAsync();
        await visitor.Page.EvaluateExpressionAsync(Helpers);
        return new(visitor);
    }

    /// <summary>Presses Tab, or Shift and Tab, until a control has the focus.</summary>
    public async Task ReachAsync(string label, string within = "")
    {
        var keyboard = member.Page.Keyboard;
        for (int presses = 0; presses < PressesMax; presses++)
        {
            await member.UntilAsync("(label, within) => window.way = wayTo(label, within)", label, within);
            string way = await member.Page.EvaluateExpressionAsync<string>("way");
            if (way == "here") return;
            if (way == "back") await keyboard.DownAsync("Shift");
            await keyboard.PressAsync("Tab");
            if (way == "back") await keyboard.UpAsync("Shift");
            await HasFocusOnAsync("");
        }
        Assert.Fail($"the Tab key does not reach '{label}'");
    }

    public async Task PressAsync(string label, string within = "")
    {
        await ReachAsync(label, within);
        await member.Page.Keyboard.PressAsync("Enter");
        await HasFocusOnAsync("");
    }

    public async Task TypeAsync(string label, string text, string within = "")
    {
        await ReachAsync(label, within);
        await member.Page.Keyboard.TypeAsync(text);
    }

    public async Task SendAsync(string field, string text, string button, string within = "")
    {
        await TypeAsync(field, text, within);
        await PressAsync(button, within);
    }

    public async Task SeesAsync(string text)
    {
        await member.SeesAsync(text);
        await HasFocusOnAsync("");
    }

    /// <summary>Waits until the page is idle, and shows the focus on a control or a single card with this text.</summary>
    public Task HasFocusOnAsync(string text) => member.UntilAsync("(_, text) => showsFocusOn(text)", "the focus on", text);

    private const int PressesMax = 100;

    // When the whole page has the focus, its title has the ring.
    private const string Helpers = """
        window.wayTo = (label, within) => {
          const area = within ? part(within)?.closest('article') : document, focused = document.activeElement;
          const target = [...area?.querySelectorAll('a, button, summary, input, textarea') ?? []]
            .find(one => (one.getAttribute('aria-label') ?? textOf(one)) === label && one.checkVisibility() && !one.closest('[aria-busy]'));
          if (!target) return false;
          if (target === focused) return 'here';
          return focused.compareDocumentPosition(target) & Node.DOCUMENT_POSITION_FOLLOWING ? 'on' : 'back';
        };
        window.showsFocusOn = text => {
          const focused = document.activeElement, ringed = focused.id === 'page' ? document.querySelector('h1') : focused;
          const { left, right, top, bottom } = ringed.getBoundingClientRect(), [first, last] = [Math.max(top, 0), Math.min(bottom, innerHeight)];
          const isUncovered = [.1, .5, .9].some(share => ringed.contains(document.elementFromPoint((left + right) / 2, first + share * (last - first))));
          const hasText = text === '' || (textOf(focused).includes(text) && !focused.querySelector('article'));
          return !document.querySelector('[aria-busy]') && getComputedStyle(ringed).outlineStyle !== 'none' && isUncovered && hasText;
        };
        """;
}
