using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Coop;

/// <summary>A member of samples/Coop, with her own browser.</summary>
/// <remarks>A <c>within</c> is a text of the card or message that holds the control. Each call waits until the page is ready for it.</remarks>
internal sealed class Neighbour(IPage page)
{
    public IPage Page => page;

    public static async Task<Neighbour> VisitAsync(IBrowserContext browser, string address)
    {
        var page = await ChromiumFixture.NewPageAsync(browser);
        await page.SetViewportAsync(new() { Width = 390, Height = 760 });
        await page.EvaluateExpressionOnNewDocumentAsync(Helpers);
        await page.EvaluateExpressionOnNewDocumentAsync(OldestBrowsers);
        await page.GoToAsync(address);
        return new(page);
    }

    public Task FoundAsync(string name) => SubmitAsync("Found a group", new { name });

    public Task JoinAsync(string name) => SubmitAsync("Join the group", new { name });

    /// <summary>Enters the phrase on the first screen, and waits for the group.</summary>
    public async Task AddDeviceAsync(string words)
    {
        await UntilAsync("() => Object.assign(fieldOf('Your recovery phrase')?.closest('details') ?? {}, { open: true }).tagName");
        await SubmitAsync("Add this device", new { words });
        // No call tells when the relay has the other device's list of groups. Until then, the page asks to try again.
        await UntilAsync("""
            () => {
              if (textOf(document.body).includes('The group was not found')) idleControl('Add this device')?.click();
              return document.querySelector('nav') !== null;
            }
            """);
    }

    /// <summary>Loads the page anew, even if only the part behind the # differs.</summary>
    public async Task GoToAsync(string address)
    {
        await page.GoToAsync("about:blank");
        await page.GoToAsync(address);
    }

    /// <summary>Reloads after an edit of the site. The service worker would answer with its old copy if the site is slow.</summary>
    public async Task ReloadFromSiteAsync()
    {
        await page.SetBypassServiceWorkerAsync(true);
        await page.ReloadAsync();
    }

    /// <summary>Types into a field without sending its form.</summary>
    public Task TypeAsync(string label, string text) => UntilAsync("(label, text) => Boolean(fieldOf(label)) && typeInto(label, text)", label, text);

    /// <summary>Waits until a field's form is idle, and returns the field's text.</summary>
    public async Task<string> TextInAsync(string label)
    {
        await UntilAsync("label => fieldOf(label)?.closest('[aria-busy]') === null", label);
        return await page.EvaluateFunctionAsync<string>("label => fieldOf(label).value", label);
    }

    public async Task<string> WriteDownPhraseAsync()
    {
        await ClickAsync("Show the phrase");
        string words = await page.EvaluateExpressionAsync<string>("textOf(document.querySelector('.phrase'))");
        await ClickAsync("I have saved it");
        await NoLongerSeesAsync("Save your recovery phrase");
        return words;
    }

    /// <summary>Runs statements with <c>hhs</c>, <c>space</c> and <c>me</c>, as a modified app could.</summary>
    public Task<T> RunAsync<T>(string statements) => page.EvaluateFunctionAsync<T>($$"""
        async () => {
          const hhs = window.store ??= await (await import('/hhs.js')).open({ store: 'coop' });
          const space = await hhs.open(localStorage.getItem('coop')), me = space.me ?? await space.author();
          {{statements}}
        }
        """);

    /// <summary>Activates a control with the keyboard.</summary>
    public async Task PressAsync(string label, string within = "")
    {
        await UntilAsync("""
            (label, within) => {
              const control = idleControl(label, within);
              control?.focus();
              return control === document.activeElement;
            }
            """, label, within);
        await page.Keyboard.PressAsync("Enter");
    }

    public Task OpenAsync(string tab) => UntilAsync("""
        tab => {
          const link = [...document.querySelectorAll('nav a')].find(link => link.innerText === tab);
          if (link && link.hash !== location.hash) link.click();   // a navigation at each poll starves a busy browser
          return link?.ariaCurrent === 'page';
        }
        """, tab);

    public Task SeesAsync(string text, string within = "") => UntilAsync("(text, within) => textOf(part(within)).includes(text)", text, within);

    public Task SeesFinalAsync(string within) => UntilAsync("within => part(within)?.querySelector('.badge.pending') === null", within);

    public Task SeesWaitingAsync(string within) => UntilAsync("within => Boolean(part(within)?.querySelector('.badge.pending'))", within);

    public Task NoLongerSeesAsync(string text) => UntilAsync("text => !textOf(document.body).includes(text)", text);

    public Task SeesButtonsAsync(string within, params string[] labels) => UntilAsync(
        "(within, labels) => part(within) && controls(within).map(textOf).join() === labels", within, string.Join(',', labels));

    /// <summary>Waits for a text whose change no event reports.</summary>
    public Task SeesAtRedrawAsync(string text) => UntilAsync("text => dispatchEvent(new Event('focus')) && textOf(document.body).includes(text)", text);

    /// <summary>Noise does not compress, so this picture is large enough to get a preview.</summary>
    public Task ChoosePhotoAsync(bool isReadable = true, int side = 340) =>
        UntilAsync("(side, isReadable) => Boolean(fieldOf('Photo')) && choosePhoto(side, isReadable)", side, isReadable);

    public Task SeesPhotoAsync() => UntilAsync("() => document.querySelector('article img')?.naturalWidth > 0");

    public Task ClickAsync(string label, string within = "") => UntilAsync("""
        (label, within) => {
          const control = idleControl(label, within);
          control?.click();
          return Boolean(control);
        }
        """, label, within);

    /// <summary>Fills a form, and sends it. A list takes the text of an option.</summary>
    public Task SubmitAsync(string label, object values, string within = "") => UntilAsync("""
        (label, values, within) => {
          const button = idleControl(label, within);
          if (!button) return false;
          for (const [name, text] of Object.entries(values)) {
            const field = button.form.elements[name];
            field.value = field.options ? [...field.options].find(option => option.text === text)?.value : text;
            if (field.value === '') return false;
          }
          button.click();
          return true;
        }
        """, label, values, within);

    public async Task<string> InviteAsync()
    {
        await ClickAsync("Invite");
        await SeesAsync("Copy", within: "A link admits");
        return await page.EvaluateExpressionAsync<string>("document.querySelector('[readonly]').value");
    }

    // The service worker takes over only with a whole release.
    public Task WhenAppIsKeptAsync() =>
        Eventually.Holds(() => page.EvaluateExpressionAsync<bool>("navigator.serviceWorker.controller !== null"), "the app is kept");

    public async Task ReconnectAsync()
    {
        await page.EvaluateExpressionAsync("dispatchEvent(new Event('online'))");
        await SeesAsync("Online");
    }

    // By a timer, because a tab in the background draws no frames.
    public async Task UntilAsync(string condition, params object[] arguments)
    {
        try
        {
            await page.WaitForFunctionAsync(condition, new WaitForFunctionOptions { PollingInterval = 100 }, arguments);
        }
        catch (WaitTaskTimeoutException)
        {
            string shown = await page.EvaluateExpressionAsync<string>("textOf(document.body)");
            Assert.Fail($"waited for '{string.Join(", ", arguments)}', and the page shows: {shown}");
        }
    }

    // Chrome 108, Firefox 114 or Safari 16.4 lacks each of these.
    private const string OldestBrowsers = """
        for (const [owner, names] of [
          [Promise, 'withResolvers try'], [Object, 'groupBy'], [Map, 'groupBy'], [Array, 'fromAsync'], [AbortSignal, 'any'], [URL, 'canParse parse'],
          [Array.prototype, 'toSorted toReversed toSpliced with'], [Set.prototype, 'union intersection difference'],
          [Iterator.prototype, 'map filter find some every reduce forEach toArray'], [Element.prototype, 'ariaBusy ariaLabel'],
        ]) for (const name of names.split(' ')) delete owner[name];
        """;

    // A part is the last element with the text, which is the innermost one. A control ignores clicks while it is busy.
    // A stored screen is inert until the app's script has run. A user cannot operate it then, but a script could.
    internal const string Helpers = """
        window.confirm = () => true;
        if (navigator.storage) navigator.storage.persist = async () => true;
        window.textOf = element => (element?.innerText ?? '').replace(/\s+/g, ' ').trim();
        window.fieldOf = label => document.querySelector(`[aria-label="${label}"]:not([inert] *)`);
        window.typeInto = (label, value) => Object.assign(fieldOf(label), { value }).dispatchEvent(new Event('input', { bubbles: true }));
        window.choosePhoto = async (side, isReadable = true) => {
          const canvas = new OffscreenCanvas(side, side), chosen = new DataTransfer();
          const pixels = new Uint8ClampedArray(4 * side * side).map((_, at) => at % 4 === 3 ? 255 : 256 * Math.random());
          canvas.getContext('2d').putImageData(new ImageData(pixels, side), 0, 0);
          chosen.items.add(new File([isReadable ? await canvas.convertToBlob() : 'x'], 'photo.png', { type: 'image/png' }));
          return Object.assign(fieldOf('Photo'), { files: chosen.files }).dispatchEvent(new Event('input', { bubbles: true }));
        };
        window.part = text => text ? [...document.querySelectorAll('article, .message, .bar')].findLast(one => textOf(one).includes(text)) : document.body;
        window.controls = within => [...part(within)?.querySelectorAll('button, summary') ?? []].filter(control => control.checkVisibility());
        window.idleControl = (label, within) => controls(within).find(control => textOf(control) === label && !control.closest('[aria-busy], [inert]'));
        """;
}
