extern alias HomeCare;

using System.Diagnostics;
using Hhs.Actors.Tests;
using Hhs.Hosting;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The server and the React page of samples/HomeCare. The page has the carer's device in <c>main</c>, and the office in <c>aside</c>.</summary>
[Trait("Category", "Long")]
public sealed class HomeCareSampleTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-home-care").FullName;
    private IPage _page = null!;

    private string Database => $"Data Source={_folder}/care.db;Pooling=false";

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task The_page_shows_a_carers_rows_saves_her_offline_edits_in_the_tables_follows_the_office_and_shows_refusals()
    {
        var browser = await chromium.StartAsync();
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        await BundleAsync();
        await using var app = StartApp();
        _page = await ChromiumFixture.NewPageAsync(browser);
        await _page.GoToAsync(app.ClientOptions.BaseAddress.ToString());
        await LogInAsync("Carer A");
        await ShowsAsync("main", "Visit 1: Client 1, 1 Sample St", "Meds", "Visit 2: Client 2", "Lunch", "online, 0 unsaved");
        await LacksAsync("main", "Client 3");

        await FollowTheOfficeWhileTypingAsync();
        await WorkOfflineAsync();
        await ShowRefusalsBesideTheirFieldsAsync();

        await ClickAsync("main", "", "Log out");
        await LogInAsync("Carer B");
        await ShowsAsync("main", "Visit 2: Client 2", "Visit 3: Client 3");
        await LacksAsync("main", "Client 1");
    }

    // The sample's server has the tutorial's table, scopes and login.
    [Fact(Timeout = Hang.Test)]
    public async Task The_tutorials_page_keeps_the_focus_and_half_typed_text_when_other_rows_change_and_saves_only_the_finished_note()
    {
        const string Tutorial = "docs/start/efcore-tutorial.md", First = "[placeholder='Visit:1']";
        var browser = await chromium.StartAsync();
        string html = Checkout.Samples(Tutorial, "html").Single()
            .Replace("const hhs = await open({ server: '/sync' });", Checkout.Samples(Tutorial, "js").Single(), StringComparison.Ordinal);
        await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(Path.Combine(_folder, "wwwroot")).FullName, "visits.html"), html);
        await using var app = StartApp();
        _page = await ChromiumFixture.NewPageAsync(browser);
        await _page.GoToAsync($"{app.ClientOptions.BaseAddress}visits.html");
        await NotesAreAsync("Visit:1=,Visit:2=,Visit:4=,Visit:5=");

        await _page.TypeAsync(First, "slept");
        Sql("update Visits set Notes = 'ate little' where Id = 2; update Visits set CarerId = 2 where Id = 4; update Visits set CarerId = 1 where Id = 3");
        await NotesAreAsync("Visit:1=slept,Visit:2=ate little,Visit:3=,Visit:5=");
        await IsTypingAsync(First, "slept");
        await _page.Keyboard.TypeAsync(" well\n");
        await Eventually.Holds(() => Sql("select ifnull(Notes, '') from Visits where Id = 1") == "slept well", "the note is saved");
        Assert.Equal("1", Sql("select count(*) || '' from HhsWrite"));

        Sql("update Visits set Notes = 'from the office' where Id = 1");
        await NotesAreAsync("Visit:1=from the office,Visit:2=ate little,Visit:3=,Visit:5=");

        Task NotesAreAsync(string notes) => UntilAsync(
            "notes => [...document.querySelectorAll('input')].map(input => `${input.placeholder}=${input.value}`).sort().join() === notes", notes);
    }

    private async Task FollowTheOfficeWhileTypingAsync()
    {
        const string Note = "main article:first-of-type [name=notes]";
        await _page.TypeAsync(Note, "half");
        await WriteNoteAsync("aside article", "Visit 4", "bring the <b>key</b>");
        await ShowsAsync("main", "bring the <b>key</b>");
        await ClickAsync("aside", "", "Run the raw SQL import");
        await ShowsAsync("main", "1 SAMPLE ST", "Medication");
        await IsTypingAsync(Note, "half");
    }

    private async Task WorkOfflineAsync()
    {
        await ClickAsync("main", "", "Work offline");
        await ShowsAsync("main", "offline, 0 unsaved");
        await WriteNoteAsync("main article", "Visit 1", "slept well");
        await ClickAsync("main article", "Visit 1", "Wash");
        await WriteNoteAsync("main article", "Visit 2", "ate little");
        await AddVisitAsync("Client:1", "2030-01-07T12:00", "Shop, Tea, Cook, Iron, Dust");
        await ShowsAsync("main", "offline, 4 unsaved");
        await ShowsAsync("main h3", "Visit 1: Client 1, 1 SAMPLE ST (unsaved)", "New visit: Client 1, 1 SAMPLE ST (unsaved)");
        await ShowsAsync("main label", "Wash (unsaved)", "Shop (unsaved)", "Tea (unsaved)");
        await LacksAsync("main", "Medication (unsaved)");
        await _page.SelectAsync("aside article:nth-of-type(2) select", "2");
        await UntilAsync("() => document.querySelector('aside article:nth-of-type(2) select').value === '2'");
        Assert.Equal("", Sql("select ifnull(Notes, '') from Visits where Id = 1"));

        await ClickAsync("main", "", "Work offline");
        await ShowsAsync("main", "online, 0 unsaved", "Visit 6: Client 1", "Not saved: Visit ate little. This Visit was deleted, or is no longer yours.");
        await LacksAsync("main", "Client 2");
        await LacksAsync("main", "(unsaved)");
        await ShowsAsync("aside", "slept well", "Visit 6");
        Assert.Equal("1 slept well,4 bring the <b>key</b>", Sql("select group_concat(Id || ' ' || Notes) from Visits"));
        Assert.Equal("Wash", Sql("select group_concat(Text) from Tasks where Done"));
        Assert.Equal("1 2030-01-07 12:00:00", Sql("select CarerId || ' ' || Start from Visits v join Tasks t on t.VisitId = v.Id where Text = 'Shop'"));
        Assert.Equal("Shop,Tea,Cook,Iron,Dust", Sql("select group_concat(Text) from (select Text from Tasks where VisitId = 6 order by Id)"));
        await ClickAsync("main", "", "Dismiss");
        await LacksAsync("main", "Not saved");
    }

    private async Task ShowRefusalsBesideTheirFieldsAsync()
    {
        await ClickAsync("main", "", "Work offline");
        await ShowsAsync("main", "offline, 0 unsaved");
        await AddVisitAsync("Client:1", "2030-01-08T12:00", "Read, Take the dog for a long walk");
        await ShowsAsync("main label", "Read (unsaved)");
        await WriteNoteAsync("main article", "Visit 4", "no key");
        await WriteNoteAsync("aside article", "Visit 4", "ring twice");

        await ClickAsync("main", "", "Work offline");
        await ShowsAsync("main", "online, 0 unsaved", "ring twice");
        await RefusalsAreAsync("notes of Visit 4: Notes was changed meanwhile.|tasks: Text can have at most 20 characters.");
        await ClickAsync("main", "", "Refusals in Spanish");
        await RefusalsAreAsync("notes of Visit 4: Otra persona ha cambiado este dato.|tasks: El texto es demasiado largo.");
        await ShowsAsync("main", "Not saved: Visit . El texto es demasiado largo.", "Not saved: VisitTask Read. El texto es demasiado largo.");
        await LacksAsync("main", "New visit");
        await LacksAsync("main", "(unsaved)");
        Assert.Equal("6 10", Sql("select (select count(*) from Visits) || ' ' || (select count(*) from Tasks)"));

        await ClickAsync("main", "", "Dismiss");
        await RefusalsAreAsync("");
    }

    // Each refusal follows its field.
    private Task RefusalsAreAsync(string refusals) => UntilAsync("""
        refusals => [...document.querySelectorAll('main form [role=alert]:not(:empty)')].map(refusal => {
          const visit = refusal.closest('article')?.textContent.split(':')[0];
          return `${refusal.previousElementSibling.name}${visit ? ` of ${visit}` : ''}: ${refusal.textContent}`;
        }).join('|') === refusals
        """, refusals);

    private async Task IsTypingAsync(string selector, string text) => Assert.Equal(text, await _page.EvaluateFunctionAsync<string>(
        "selector => document.activeElement.matches(selector) ? document.activeElement.value : 'the field has lost the focus'", selector));

    private App StartApp()
    {
        var app = new App(_folder, Database);
        app.UseKestrel(0);
        app.StartServer();
        return app;
    }

    // As "dotnet run" does, but with the libraries that are installed for all tests.
    private async Task BundleAsync()
    {
        string web = Directory.CreateDirectory(Path.Combine(_folder, "web")).FullName;
        foreach (string file in Directory.GetFiles(Checkout.At("samples/HomeCare/web"))) File.Copy(file, Path.Combine(web, Path.GetFileName(file)));
        Directory.CreateDirectory(Path.Combine(_folder, "wwwroot"));
        File.Copy(Checkout.At("samples/HomeCare/wwwroot/index.html"), Path.Combine(_folder, "wwwroot/index.html"));
        Directory.CreateSymbolicLink(Path.Combine(web, "node_modules"), Checkout.At("artifacts/libraries/node_modules"));
        using var node = Process.Start(new ProcessStartInfo("node", ["bundle.mjs", Site.Folder!]) { WorkingDirectory = web, RedirectStandardError = true })!;
        string errors = await node.StandardError.ReadToEndAsync();
        await node.WaitForExitAsync();
        Assert.True(node.ExitCode == 0, errors);
    }

    private string? Sql(string query)
    {
        using var connection = new SqliteConnection(Database);
        connection.Open();
        using var command = new SqliteCommand(query, connection);
        return (string?)command.ExecuteScalar();
    }

    // This click reloads the page, and a waiting function would then start over.
    private async Task LogInAsync(string carer)
    {
        await ShowsAsync("button", $"Log in as {carer}");
        var reloaded = _page.WaitForNavigationAsync();
        await _page.EvaluateFunctionAsync($"(selector, text) => {Part}.click()", "button", $"Log in as {carer}");
        await reloaded;
    }

    private async Task WriteNoteAsync(string selector, string visit, string note)
    {
        string fill = $"(selector, text, note) => {{ const input = {Part}?.querySelector('[name=notes]'); return input && (input.value = note); }}";
        await UntilAsync(fill, selector, visit, note);
        await ClickAsync(selector, visit, "Save note");
        await ShowsAsync(selector.Split(' ')[0], note);
    }

    private async Task AddVisitAsync(string client, string start, string tasks)
    {
        await _page.SelectAsync("[name=client]", client);
        await _page.EvaluateFunctionAsync("start => { document.querySelector('[name=start]').value = start; }", start);
        await _page.TypeAsync("[name=tasks]", $"{tasks}\n");
    }

    private Task ClickAsync(string selector, string text, string control) => UntilAsync($$"""
        (selector, text, name) => {
          const control = [...{{Part}}?.querySelectorAll('button, label') ?? []].find(control => control.textContent === name);
          control?.click();
          return Boolean(control);
        }
        """, selector, text, control);

    private async Task ShowsAsync(string selector, params string[] texts)
    {
        foreach (string text in texts) await UntilAsync($"(selector, text) => Boolean({Part})", selector, text);
    }

    private Task LacksAsync(string selector, string text) => UntilAsync($"(selector, text) => !{Part}", selector, text);

    // By a timer, because a tab in the background draws no frames.
    private async Task UntilAsync(string condition, params object[] arguments)
    {
        try
        {
            await _page.WaitForFunctionAsync(condition, new WaitForFunctionOptions { PollingInterval = 50 }, arguments);
        }
        catch (WaitTaskTimeoutException)
        {
            string shown = await _page.EvaluateExpressionAsync<string>("document.body.innerText");
            Assert.Fail($"waited for '{string.Join(", ", arguments)}', and the page shows: {shown}");
        }
    }

    private sealed class App(string folder, string database) : WebApplicationFactory<HomeCare::Program>
    {
        protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
            .UseContentRoot(folder).UseSetting("DemoPassword", "change-me").UseSetting("ConnectionStrings:Sqlite", database)
            .UseSetting("Hhs:data-directory", "").UseSetting("Hhs:journal:provider", "memory")
            .UseSetting("CompareEvery", "00:00:00.5").UseSetting("Logging:LogLevel:Default", "Error")
            .ConfigureServices(services => services
                .Configure<HhsLoginOptions>(login => (login.WebFolder, login.CallbackTimeout) = (Site.Folder, Hang.Wait))
                .AddDataProtection().PersistKeysToFileSystem(new(Path.Combine(folder, "keys"))));
    }

    // The first element of a selector that contains a text.
    private const string Part = "[...document.querySelectorAll(selector)].find(part => part.textContent.includes(text))";
}
