extern alias HomeCare;

using System.Diagnostics;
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
    public async Task The_page_shows_a_carers_rows_saves_her_offline_edits_in_the_tables_follows_the_office_and_shows_a_refusal()
    {
        var browser = await chromium.StartAsync();
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        await BundleAsync();
        await using var app = new App(_folder, Database);
        app.UseKestrel(0);
        app.StartServer();
        _page = await ChromiumFixture.NewPageAsync(browser);
        await _page.GoToAsync(app.ClientOptions.BaseAddress.ToString());
        await LogInAsync("Carer A");
        await ShowsAsync("main", "Visit 1: Client 1, 1 Sample St", "Meds", "Visit 2: Client 2", "Lunch", "online, 0 unsaved");
        await LacksAsync("main", "Client 3");

        await WriteNoteAsync("aside article", "Visit 4", "bring the key");
        await ShowsAsync("main", "bring the key");
        await ClickAsync("aside", "", "Run the raw SQL import");
        await ShowsAsync("main", "1 SAMPLE ST", "Medication");

        await ClickAsync("main", "", "Work offline");
        await ShowsAsync("main", "offline, 0 unsaved");
        await WriteNoteAsync("main article", "Visit 1", "slept well");
        await ClickAsync("main article", "Visit 1", "Wash");
        await WriteNoteAsync("main article", "Visit 2", "ate little");
        await AddVisitAsync("Client:1", "2030-01-07T12:00", "Shop");
        await ShowsAsync("main", "New visit: Client 1", "Shop", "offline, 5 unsaved");
        await _page.SelectAsync("aside article:nth-of-type(2) select", "2");
        await UntilAsync("() => document.querySelector('aside article:nth-of-type(2) select').value === '2'");
        Assert.Equal("", Sql("select ifnull(Notes, '') from Visits where Id = 1"));

        await ClickAsync("main", "", "Work offline");
        await ShowsAsync("main", "online, 0 unsaved", "Visit 6: Client 1", "Not saved: Visit ate little. This Visit was deleted, or is no longer yours.");
        await LacksAsync("main", "Client 2");
        await ShowsAsync("aside", "slept well", "Visit 6");
        Assert.Equal("1 slept well,4 bring the key", Sql("select group_concat(Id || ' ' || Notes) from Visits"));
        Assert.Equal("Wash", Sql("select group_concat(Text) from Tasks where Done"));
        Assert.Equal("1 2030-01-07 12:00:00", Sql("select CarerId || ' ' || Start from Visits v join Tasks t on t.VisitId = v.Id where Text = 'Shop'"));

        await ClickAsync("main", "", "Dismiss");
        await LacksAsync("main", "Not saved");
        await ClickAsync("main", "", "Log out");
        await LogInAsync("Carer B");
        await ShowsAsync("main", "Visit 2: Client 2", "Visit 3: Client 3");
        await LacksAsync("main", "Client 1");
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

    private async Task AddVisitAsync(string client, string start, string task)
    {
        await _page.SelectAsync("[name=client]", client);
        await _page.EvaluateFunctionAsync("start => { document.querySelector('[name=start]').value = start; }", start);
        await _page.TypeAsync("[name=task]", $"{task}\n");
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
            .UseContentRoot(folder).UseSetting("DemoPassword", "Test-pass1").UseSetting("ConnectionStrings:Sqlite", database)
            .UseSetting("Hhs:data-directory", "").UseSetting("CompareEvery", "00:00:00.5").UseSetting("Logging:LogLevel:Default", "Error")
            .ConfigureServices(services => services
                .Configure<HhsLoginOptions>(login => (login.WebFolder, login.CallbackTimeout) = (Site.Folder, Hang.Wait))
                .AddDataProtection().PersistKeysToFileSystem(new(Path.Combine(folder, "keys"))));
    }

    // The first element of a selector that contains a text.
    private const string Part = "[...document.querySelectorAll(selector)].find(part => part.textContent.includes(text))";
}
