using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;
using Hhs.Hosting.Tests.Stress;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.FieldService;

/// <summary>A user of samples/FieldService, with a browser and a network connection of her own. She uses only the page's controls.</summary>
internal sealed class Employee(IPage page, int serverPort) : IAsyncDisposable
{
    private const string Text = "(document.body?.innerText ?? '').replace(/\\s+/g, ' ')";
    private readonly PortForwarder _network = new();

    public static string Photo => Checkout.At("docs/images/desktop.png");

    public IPage Page => page;

    public static async Task<Employee> LogInAsync(IBrowserContext browser, FieldServiceApp app, string name)
    {
        var page = await ChromiumFixture.NewPageAsync(browser);
        var employee = new Employee(page, app.Port);
        employee._network.ForwardTo(app.Port);
        await page.SetViewportAsync(new() { Width = 1100, Height = 720 });
        await page.EvaluateExpressionOnNewDocumentAsync("window.confirm = () => true");
        await page.GoToAsync($"http://127.0.0.1:{employee._network.Port}/");
        await employee.FillAsync("[name=name]", name);
        await employee.FillAsync("[name=password]", FieldServiceApp.Password);
        var reloaded = page.WaitForNavigationAsync();
        await page.ClickAsync("button");
        await reloaded;
        await employee.SeesAsync("Online · all saved");
        return employee;
    }

    public async Task GoOfflineAsync()
    {
        // The service worker keeps the runtime's loader last.
        await Eventually.Holds(() => page.EvaluateExpressionAsync<bool>("caches.match('/sync/_framework/dotnet.js').then(Boolean)"), "the app is kept");
        _network.ForwardTo(0);
        await SeesAsync("Offline ·");
    }

    public async Task GoOnlineAsync(string state)
    {
        _network.ForwardTo(serverPort);
        await page.EvaluateExpressionAsync("dispatchEvent(new Event('online'))");
        await SeesAsync($"Online · {state}");
    }

    public Task SeesAsync(string text) => UntilAsync($"text => {Text}.includes(text)", text);

    public Task NoLongerSeesAsync(string text) => UntilAsync($"text => !{Text}.includes(text)", text);

    /// <summary>Waits until the elements of a selector name exactly these jobs.</summary>
    public Task SeesJobsAsync(string selector, params int[] jobs) => UntilAsync(
        @"(selector, jobs) => [...document.querySelectorAll(selector)].map(job => job.innerText.match(/Job (\w+)/)[1]).join() === jobs",
        selector, string.Join(',', jobs));

    public Task SeesPhotoAsync() => UntilAsync("() => document.querySelector('article img')?.naturalWidth > 0");

    /// <summary>Returns the first cells of each row of the table.</summary>
    public Task<string[]> RowsAsync(int cells) => page.EvaluateFunctionAsync<string[]>(
        "count => [...document.querySelectorAll('tbody tr')].map(row => [...row.cells].slice(0, count).map(cell => cell.innerText).join(' | '))", cells);

    /// <summary>Clicks a button or link, once it is there. In a table, <paramref name="row"/> is a text of its row.</summary>
    public Task ClickAsync(string text, string row = "") => UntilAsync("""
        (text, row) => {
          const isWanted = control => control.innerText.includes(text) && (control.closest('tr')?.innerText ?? '').includes(row);
          const control = [...document.querySelectorAll('button, a')].find(isWanted);
          control?.click();
          return Boolean(control);
        }
        """, text, row);

    public async Task FillAsync(string selector, string text)
    {
        await UntilAsync("selector => document.querySelector(selector)", selector);
        await page.EvaluateFunctionAsync("selector => { const input = document.querySelector(selector); input.focus(); input.select(); }", selector);
        await (text.Length == 0 ? page.Keyboard.PressAsync("Backspace") : page.Keyboard.SendCharacterAsync(text));
    }

    public Task ChooseAsync(string label, string text) => UntilAsync("""
        (label, text) => {
          const option = [...document.querySelectorAll(`[aria-label^="${label}"] option`)].find(option => option.text.includes(text));
          if (option) option.selected = true;
          return option?.parentElement.dispatchEvent(new Event('change', { bubbles: true }));
        }
        """, label, text);

    public async Task WriteNoteAsync(string text)
    {
        await FillAsync("[name=note]", text);
        await ClickAsync("Add note");
        await SeesAsync(text);
    }

    public async Task AddPhotoAsync()
    {
        await (await page.WaitForSelectorAsync("[type=file]")).UploadFileAsync(Photo);
        await SeesPhotoAsync();
    }

    public Task<int> StatusOfAsync(string method, string path) =>
        page.EvaluateFunctionAsync<int>("(method, path) => fetch(path, { method }).then(response => response.status)", method, path);

    /// <summary>Returns all files of the site in Base64, by their names. It starts over if the store changes a file meanwhile.</summary>
    public Task<Dictionary<string, string>> ReadStoreAsync() => page.EvaluateFunctionAsync<Dictionary<string, string>>("""
        async function read() {
          try {
            const files = {};
            for await (const handle of (await navigator.storage.getDirectory()).values()) {
              const bytes = new Uint8Array(await (await handle.getFile()).arrayBuffer());
              files[handle.name] = btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));
            }
            return files;
          } catch (failure) {
            if (['NotFoundError', 'NotReadableError'].includes(failure.name)) return read();
            throw failure;
          }
        }
        """);

    public async ValueTask DisposeAsync()
    {
        await page.CloseAsync();
        _network.Dispose();
    }

    // By a timer, because a tab in the background draws no frames.
    private async Task UntilAsync(string condition, params object[] arguments)
    {
        try
        {
            await page.WaitForFunctionAsync(condition, new WaitForFunctionOptions { PollingInterval = 100 }, arguments);
        }
        catch (WaitTaskTimeoutException)
        {
            Assert.Fail($"waited for '{string.Join(", ", arguments)}', and the page shows: {await page.EvaluateExpressionAsync<string>(Text)}");
        }
    }
}
