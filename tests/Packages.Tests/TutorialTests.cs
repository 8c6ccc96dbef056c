using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hhs.Actors.Tests;
using Hhs.Browser.Tests;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Packages.Tests;

/// <summary>The app of docs/start/tutorial.md. All its files and commands are taken from the page.</summary>
[Collection(Packed.Collection)]
[Trait("Category", "Long")]
public sealed class TutorialTests(Packed packed, SharedChromium chromium)
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_tutorial_app_syncs_works_offline_shares_a_photo_serves_its_report_and_runs_when_published()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the page is written for bash");
        Visitor.SkipWithoutBrowser();
        string[] commands = Blocks("sh", 3);
        await MakeProjectAsync(commands[0]);
        await using var ann = await Visitor.StartAsync(chromium);
        await using var vic = await Visitor.StartAsync(chromium);
        Uri site;
        await using (var app = Start(commands[1], port: 0))
        {
            site = new(await app.ReadBehindAsync("Now listening on: "));
            await LogInAsync(ann, site, "ann", "bread");
            await ann.Page.TypeAsync("[name=card]", "apples\n");
            await LogInAsync(vic, site, "vic", "milk");
            await vic.ShowsAsync("apples");
            await vic.Page.EvaluateExpressionAsync("window.alert = error => document.body.append(`refused: ${error}`), cards.querySelector('input').click()");
            await vic.ShowsAsync("refused");

            await ann.ShowsAsync("apples");
            await ann.Page.EvaluateFunctionAsync(ChoosePicture);
            await vic.UntilAsync("cards.querySelector('img').naturalHeight === 7");
            await ann.Page.EvaluateExpressionAsync("cards.querySelector('input').click()");
            // The loader of the runtime is kept last.
            await ann.UntilAsync("caches.match('/sync/_framework/dotnet.js').then(Boolean)");
            await Eventually.Holds(async () => await ReportAsync(vic) == "[]", "the ticked card leaves the report");
            await ann.ShowsAsync("online, 0 unsaved");
            await app.StopAsync();
        }

        await ann.Page.ReloadAsync();
        await ann.ShowsAsync("apples");
        await ann.Page.TypeAsync("[name=card]", "pears\n");
        await ann.ShowsAsync("offline, 1 unsaved");
        await using (var app = Start(commands[1], site.Port))
        {
            await app.ReadBehindAsync("Now listening on: ");
            await vic.ShowsAsync("pears");
            Assert.Equal("pears", (string?)Assert.Single(JsonNode.Parse(await ReportAsync(vic))!.AsArray())!["value"]!["title"]);
            await app.StopAsync();
        }

        // Compiling ahead can take longer than one wait of a test on a busy machine.
        string[] deployment = commands[2].Split('\n', count: 2);
        await packed.Outside.RunAsync("bash", packed.Outside.At("tutorial/Board"), "-ec", Surroundings + deployment[0]);
        await using var deployed = Start(deployment[1], port: 0);
        await CheckBehindProxyAsync(new(await deployed.ReadBehindAsync("Now listening on: ")));
        Assert.True(ReadyToRun.IsIn(packed.Outside.At("tutorial/board-app/Hhs.Hosting.dll")));
        Assert.True(File.Exists(packed.Outside.At("tutorial/board-data/identity.json")));
        Assert.Empty(Directory.GetFiles(packed.Outside.At("tutorial/board-app"), "identity.json", SearchOption.AllDirectories));
    }

    private async Task MakeProjectAsync(string commands)
    {
        var outside = packed.Outside;
        outside.Write("tutorial/Directory.Build.props", Packed.Strict);
        // This build is a prerelease, and the machine's own templates stay as they are.
        commands = Changed(commands, "Hhs.Hosting", $"Hhs.Hosting --version {packed.Packages["Hhs.Hosting"].Text("version")}");
        commands = Changed(commands, "new web", "new web --no-restore --debug:custom-hive hive");
        await outside.RunAsync("bash", outside.At("tutorial"), "-ec", Surroundings + commands);

        string[] csharp = Blocks("csharp", 3), js = Blocks("js", 3), html = Blocks("html", 2);
        Write("appsettings.json", Blocks("json", 1)[0]);
        Write("Program.cs", Changed(csharp[0], "app.Run();", csharp[1] + csharp[2] + "app.Run();"));
        Write("wwwroot/index.html", html[0]);
        Write("wwwroot/login.html", html[1]);
        Write("wwwroot/app.js", Changed(Changed(js[0], "for await", js[1] + "for await"), "return item;", js[2] + "return item;"));

        void Write(string file, string text) => outside.Write($"tutorial/Board/{file}", text);
    }

    // The last command takes the place of the shell, so that a signal reaches it.
    private SampleApp Start(string commands, int port)
    {
        string[] lines = Regex.Replace(commands, @"127\.0\.0\.1:\d+", $"127.0.0.1:{port}").TrimEnd().Split('\n');
        lines[^1] = $"exec {lines[^1]}";
        return new(packed.Outside.Start("bash", packed.Outside.At("tutorial/Board"), "-ec", Surroundings + string.Join('\n', lines)));
    }

    private static async Task LogInAsync(Visitor visitor, Uri site, string name, string password)
    {
        await visitor.Page.GoToAsync(site.ToString());
        await visitor.UntilAsync("location.pathname === '/login' && document.readyState === 'complete'");
        await visitor.Page.TypeAsync("[name=name]", name);
        await visitor.Page.TypeAsync("[name=password]", $"{password}\n");
        await visitor.ShowsAsync("online, 0 unsaved");
    }

    private static Task<string> ReportAsync(Visitor visitor) => visitor.Page.EvaluateExpressionAsync<string>("fetch('/report').then(answer => answer.text())");

    private static async Task CheckBehindProxyAsync(Uri site)
    {
        using var proxy = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = site, Timeout = Hang.Wait };
        proxy.DefaultRequestHeaders.Add("X-Forwarded-Proto", "https");
        Assert.Equal("https", (await proxy.GetAsync("/report")).Headers.Location!.Scheme);
        foreach (string file in (string[])["/app.js", "/login", "/sync/hhs.js", "/sync/_framework/dotnet.js"]) Assert.NotEmpty(await proxy.GetStringAsync(file));
        Assert.Equal(HttpStatusCode.Unauthorized, await AnnAsync("bread"));
        Assert.Equal(HttpStatusCode.Redirect, await AnnAsync("change-me"));

        async Task<HttpStatusCode> AnnAsync(string password) =>
            (await proxy.PostAsync("/login", new FormUrlEncodedContent([new("name", "ann"), new("password", password)]))).StatusCode;
    }

    // By their number: a block that is added to the page must be added here.
    private static string[] Blocks(string language, int count)
    {
        string[] blocks = Checkout.Samples("docs/start/tutorial.md", language);
        Assert.Equal(count, blocks.Length);
        return blocks;
    }

    private static string Changed(string text, string old, string instead)
    {
        string[] around = text.Split(old);
        Assert.True(around.Length == 2, $"'{old}' must stand once in:\n{text}");
        return around[0] + instead + around[1];
    }

    // ASP.NET Core keeps the keys of its cookies under LOCALAPPDATA.
    private const string Surroundings = "export PATH=\"$DOTNET_ROOT:$PATH\" LOCALAPPDATA=\"$PWD/../keys\"\n";

    private const string ChoosePicture = """
        async () => {
          const canvas = new OffscreenCanvas(9, 7), chosen = new DataTransfer(), picker = cards.querySelector('[type=file]');
          canvas.getContext('2d');
          chosen.items.add(new File([await canvas.convertToBlob()], 'apples.png', { type: 'image/png' }));
          picker.files = chosen.files;
          picker.dispatchEvent(new Event('change'));
        }
        """;
}
