using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Hosting;
using Microsoft.Extensions.DependencyInjection;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A <see cref="LoginSite"/> whose server checks writes, with the pages that visit it. Ann and Bob may write in team "a".</summary>
internal sealed class CheckedSite(ChromiumFixture chromium) : IAsyncDisposable
{
    private readonly List<IPage> _pages = [];
    private LoginSite? _app;

    public sealed record Comment(string Author, string Text);

    public sealed record Job(string Title, bool Closed = false);

    public sealed record Shop(CountersMember Stock, MapMember<Card> Orders);

    public LoginSite App => _app!;

    /// <summary>The keys that devices keep of the family "tours". Set it before the first login, or the server has no such family.</summary>
    public string[]? Kept { get; set; }

    /// <summary>Opens a page in a new browser, and logs in. The first call starts the server.</summary>
    public async Task<IPage> LogInAsync(string user)
    {
        var browser = await chromium.StartAsync();
        _app ??= await LoginSite.StartAsync(chromium.Origin, AddCollections);
        App.Rights[("bob", "a")] = Access.Write;
        var page = await OpenTabAsync(browser);
        await RunAsync(page, $"await fetch('/login/{user}');");
        return page;
    }

    public async Task<IPage> OpenTabAsync(IBrowserContext browser)
    {
        var page = await ChromiumFixture.NewPageAsync(browser);
        _pages.Add(page);
        await page.GoToAsync(App.Address);
        return page;
    }

    /// <summary>Runs a script with the asserts of <see cref="PageAsserts"/> and the functions of <see cref="Helpers"/>.</summary>
    public static async Task RunAsync(IPage page, string script)
    {
        await page.BringToFrontAsync();   // the timers of a tab in the background are slow
        await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        await page.EvaluateFunctionAsync($$"""async () => { {{Helpers}} {{script}} }""");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var page in _pages.Where(page => !page.IsClosed)) await page.CloseAsync();
        if (_app is not null) await _app.DisposeAsync();
    }

    private void AddCollections(HhsBuilder hhs)
    {
        if (Kept is not null) hhs.AddMaps<Job>("tours").Check(CheckJob).Keep(() => Kept);
        hhs.AddMaps<Comment>("comments").Check((Change<Comment> change) =>
            change.Before is { } old && old.Author != change.UserId ? "Only the author can change this."
            : change.After is { } next && next.Author != change.UserId ? "Write in your own name." : null);
        hhs.AddMaps<Job>("jobs").Check(CheckJob).AddLists<Job>("plans").Check(CheckJob).AddLogs<Job>("visits").Check(CheckJob);
        hhs.AddMaps<JsonObject>("carers").Check((Change<JsonObject> change) => (string?)change.After?["title"] == "" ? "A row needs a title." : null);
        hhs.AddSpaces<Shop>("shops").Check((SpaceChange<Shop> change) =>
            change.After.ValuesOf(change.Members.Stock).Values.Any(left => left < 0) ? "Sold out." : null);
    }

    private static string? CheckJob(Change<Job> change) => change switch
    {
        { Before.Closed: true } => "This job is closed.",
        { After.Title: "" } => "A job needs a title.",
        _ => null,
    };

    // use('map', 'jobs') opens jobs/a as window.jobs. stateOf() subscribes anew, so its result includes all earlier writes.
    private const string Helpers = """
        const use = async (kind, family, options) => {
          window.h ??= await hhs.open({ server: '/sync' });
          window[family] = await h[kind](`${family}/a`, options);
        };
        const stateOf = object => new Promise(done => { const stop = object.onSync(state => { stop(); done(state); }); });
        const saved = object => until(() => stateOf(object).then(({ status, unsaved }) => status === 'online' && unsaved === 0));
        const rejectedOf = async object => { await saved(object); return (await stateOf(object)).rejected; };
        const titles = items => [...items?.values() ?? []].map(({ title }) => title).join();
        const failureOf = call => call.then(() => 'done', ({ code, message }) => `${code}: ${message}`);
        """;
}
