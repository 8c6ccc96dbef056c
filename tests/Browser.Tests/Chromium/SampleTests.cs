using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>
/// Each sample of docs/platforms/browser.md, and the shared to-do page, letter for letter: with a long list, twice, with a link, and beside an own list.
/// </summary>
/// <remarks>All run under the manual's content security policy.</remarks>
[Trait("Category", "Long")]
public sealed class SampleTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IAsyncLifetime
{
    private readonly ConcurrentDictionary<string, string> _pages = [];
    private HhsNode _relay = null!;
    private Site? _site;

    public async ValueTask InitializeAsync()
    {
        if (Site.Folder is null) return;
        _site = await Site.StartAsync(before: async context =>
        {
            context.Response.Headers.ContentSecurityPolicy = Site.Policy(_relay.Address().Endpoint);
            if (!_pages.TryGetValue(context.Request.Path.Value!, out string? page)) return false;
            context.Response.ContentType = "text/html; charset=utf-8";
            await context.Response.WriteAsync(page);
            return true;
        });
        _relay = await HhsNode.StartAsync(new()
        {
            Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [_site.Origin] }, Relay = new() { Enabled = true, Blind = true },
        });
    }

    public async ValueTask DisposeAsync()
    {
        if (_site is null) return;
        await _site.DisposeAsync();
        await _relay.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task The_page_of_the_first_app_shows_a_long_list_in_the_same_order_at_each_visit()
    {
        var page = await PersonAsync();
        await FillAsync(page, "hhs", Items, property: "Text");
        string before = "";
        for (int visit = 1; visit <= 2; visit++)
        {
            await VisitAsync(page, Checkout.Samples("docs/peer-to-peer/sharing.md", "html").Single());
            await UntilAsync(page, $"document.body.innerText.trim().split(' ').length === {Items + visit}");
            string shown = await page.EvaluateExpressionAsync<string>("document.body.innerText.trim()");
            Assert.StartsWith($"{before}{(visit == 1 ? "0 1 2 3 " : " bread")}", shown, StringComparison.Ordinal);
            Assert.InRange(await page.EvaluateExpressionAsync<int>("reads"), 0, ReadsMax);
            before = shown;
        }
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task The_shared_to_do_page_shows_a_long_list_to_a_guest_with_the_link_and_keeps_the_guests_own_list()
    {
        string sample = await File.ReadAllTextAsync(Checkout.At("samples/todos.html"));
        var (ann, bob) = (await PersonAsync(), await PersonAsync());
        await FillAsync(ann, Store, Items);
        await FillAsync(bob, Store, 1);
        await ShowsAsync(ann, "", Items);
        await UntilAsync(ann, "document.querySelector('a').hash");
        string link = await ann.EvaluateExpressionAsync<string>("document.querySelector('a').hash");

        await ShowsAsync(bob, link, Items);
        await bob.TypeAsync("input", "milk\n");
        await UntilAsync(ann, "document.querySelector('p').textContent.endsWith(', milk')");
        await ann.CloseAsync();
        await ShowsAsync(bob, link, Items + 1);
        await ShowsAsync(bob, "", 1);
        await bob.EvaluateFunctionAsync("link => { location.hash = link; }", link[..20]);
        await bob.WaitForFunctionAsync("() => document.querySelector('p')?.textContent.includes('HhsError')");

        async Task ShowsAsync(IPage page, string hash, int count)
        {
            await VisitAsync(page, sample, hash);
            await UntilAsync(page, $"document.querySelector('p').textContent.split(', ').filter(Boolean).length === {count}");
            Assert.InRange(await page.EvaluateExpressionAsync<int>("reads"), 0, ReadsMax);
        }
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release"), Trait("Category", "Soak")]
    public Task Each_sample_script_runs_with_a_long_list_on_repeated_visits_and_for_a_guest_with_an_existing_list() =>
        RunScriptsAsync(Items, visits: 2, keepsRuntime: false);

    // FirstAppTests and BlindRelayTests run the two whole pages with a short list.
    [Fact(Timeout = Hang.Test)]
    public Task Each_sample_script_runs_with_a_short_list() => RunScriptsAsync(items: 3, visits: 1, keepsRuntime: true);

    private async Task RunScriptsAsync(int items, int visits, bool keepsRuntime)
    {
        string[] samples = Checkout.Samples("docs/platforms/browser.md", "js");
        var (ann, bob) = (await PersonAsync(), await PersonAsync());
        await FillAsync(ann, Store, items);
        await FillAsync(bob, Store, 1);
        string card = await bob.EvaluateExpressionAsync<string>("filled.card()");
        string link = await ann.EvaluateFunctionAsync<string>(
            "async relay => { await filled.connect(relay); return (await filled.map('todos')).invite(); }", _relay.Address().ToString());
        await using (var host = await HhsNode.StartAsync(new()))
        {
            var copy = await host.MapAsync<Dictionary<string, string>>("todos");
            await copy.JoinAsync(link);
            await (await copy.RecordAsync()).WhenHereAsync();
            await Actors.Tests.Eventually.Holds(async () => await copy.CountAsync() == items, "the relay has the list");
        }
        // While the first tab stays open, a visit in a second one starts no runtime.
        if (keepsRuntime) (ann, bob) = (await TabAsync(ann.BrowserContext), await TabAsync(bob.BrowserContext));

        foreach (string sample in samples)
        {
            bool isGuest = sample.Contains("invitation: link", StringComparison.Ordinal) || sample.Contains("join(link", StringComparison.Ordinal);
            for (int visit = 1; visit <= visits; visit++)
            {
                var page = isGuest ? bob : ann;
                await VisitAsync(page, PageOf(sample, link, card));
                await UntilAsync(page, sample.Contains("show(", StringComparison.Ordinal) ? $"shown >= {items}"
                    : sample.Contains("rows.", StringComparison.Ordinal) ? $"window.rows?.size >= {items}" : "window.isDone");
                Assert.True(await page.EvaluateExpressionAsync<bool>($"reads <= {ReadsMax} && rounds <= {ReadsMax}"), sample);
            }
        }
        await VisitAsync(bob, PageOf("show(await todos.all());", link, card));
        await UntilAsync(bob, "shown === 1");
    }

    // A sample gets the names that it uses and does not declare.
    private static string PageOf(string sample, string link, string card)
    {
        (string Name, string Value)[] given =
        [
            ("hhs", $"await (await import('./hhs.js')).open({{ store: '{Store}' }})"), ("todos", "await hhs.map('todos')"),
            ("notes", "await hhs.map('notes', { private: true })"), ("link", $"'{link}'"), ("card", $"'{card}'"), ("rows", "window.rows = new Map()"),
            ("show", "all => { rounds++; shown = all.size ?? all.length; }"), ("banner", "() => {}"),
        ];
        var lines = given.Where(one => one.Name == "hhs" || sample.Contains(one.Name, StringComparison.Ordinal))
            .Where(one => !sample.Contains($"const {one.Name} =", StringComparison.Ordinal)).Select(one => $"const {one.Name} = {one.Value};").ToList();
        if (sample.Contains(".invite(", StringComparison.Ordinal)) lines.Add("await hhs.connect('KEYID@wss://relay.example');");
        return $"<script type=module>{string.Join('\n', lines)}\n{sample}\nwindow.isDone = true;</script>";
    }

    private async Task<IPage> PersonAsync() => await TabAsync(await chromium.StartAsync());

    private static async Task<IPage> TabAsync(IBrowserContext browser)
    {
        var page = await ChromiumFixture.NewPageAsync(browser);
        await page.EvaluateFunctionOnNewDocumentAsync("""
            () => {
              Object.assign(window, { reads: 0, rounds: 0, shown: 0 });
              addEventListener('error', ({ message }) => { window.failure = message; });
              addEventListener('securitypolicyviolation', ({ violatedDirective }) => { window.failure = violatedDirective; });
              const post = Worker.prototype.postMessage;
              Worker.prototype.postMessage = function (message, ...rest) {
                if (message.call?.endsWith('.all')) reads++;
                post.call(this, message, ...rest);
              };
            }
            """);
        return page;
    }

    private async Task FillAsync(IPage page, string store, int count, string property = "text")
    {
        await page.GoToAsync($"{_site!.Address}blank.html");
        await page.EvaluateFunctionAsync("""
            async (store, count, property) => {
              const todos = await (window.filled = await hhs.open({ store })).map('todos');
              await Promise.all(Array.from({ length: count }, (_, i) => todos.add({ [property]: `${i}` })));
            }
            """, store, count, property);
    }

    private async Task VisitAsync(IPage page, string html, string hash = "")
    {
        string path = $"/sample-{_pages.Count}.html";
        _pages[path] = html.Replace("KEYID@wss://relay.example", _relay.Address().ToString(), StringComparison.Ordinal)
            .Replace("<script", $"<script nonce={Site.Nonce}", StringComparison.Ordinal);
        await page.GoToAsync($"{_site!.Origin}{path}{hash}");
    }

    private static async Task UntilAsync(IPage page, string holds)
    {
        await page.WaitForExpressionAsync($"window.failure || ({holds})", new() { PollingInterval = 100 });
        Assert.Null(await page.EvaluateExpressionAsync<string?>("window.failure"));
    }

    private const string Store = "todo-app";
    private const int Items = 5000;
    private const int ReadsMax = 2;
}
