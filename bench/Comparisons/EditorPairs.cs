using Hhs.Browser.Tests.Chromium;
using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Bench.Peers;

/// <summary>Two people with CodeMirror in Chromium and a server between them, once with our binding and once with that of Yjs.</summary>
/// <remarks>All editors have the text of the trace, in lines. Their page is editor.mjs.</remarks>
internal sealed class EditorPairs(Site site, IBrowser browser, string relay)
{
    private static readonly string Text = string.Join('\n', TypingTrace.TextAfter(TypingTrace.Edits).Chunk(80).Select(line => new string(line)));

    public Pair Ours { get; private set; } = null!;

    public Pair Theirs { get; private set; } = null!;

    /// <summary>Sets all of it up, measures, and sees that the two of each pair have one text.</summary>
    public static async Task<IEnumerable<Comparison>> MeasureAsync(Bench bench, Func<EditorPairs, Task<IEnumerable<Comparison>>> measure)
    {
        if (!bench.Others || Site.Folder is null || !File.Exists(Chromium))
        {
            await Console.Error.WriteLineAsync($"left out: it takes npm, {Chromium}, and 'dotnet publish src/Tab -c Release -o artifacts/tab'");
            return [];
        }
        await using var site = await ServeAsync();
        using var relay = await OwnRelay.StartAsync(bench.NewFolder(), $"hhs.transport.origins = [\"{site.Origin}\"]");
        using var server = new Library("yjs");
        var served = await server.AskAsync("serve", ("count", 0), ("folder", bench.NewFolder()));
        await using var browser = await Puppeteer.LaunchAsync(new LaunchOptions
        {
            ExecutablePath = Chromium,
            // It visits this machine alone, and says nothing to anybody else.
            Args = ["--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update"],
        });
        var pairs = new EditorPairs(site, browser, relay.Address.ToString());
        pairs.Ours = await pairs.PairAsync("ours", relay.Address.ToString(), Text);
        pairs.Theirs = await pairs.PairAsync("yjs", $"ws://127.0.0.1:{served["port"]}", Text);
        var lines = await measure(pairs);
        await pairs.Ours.CheckAsync();
        await pairs.Theirs.CheckAsync();
        return lines;
    }

    /// <summary>An editor with the text, and without a binding.</summary>
    public async Task<IPage> BareAsync() => (await WriterAsync("bare", "", Text)).Page;

    /// <summary>Our editors with a private text, whose entries are signed and encrypted.</summary>
    public Task<Pair> PrivateAsync() => PairAsync("private", relay, Text);

    /// <summary>Our editors with ten times the text.</summary>
    public Task<Pair> LongAsync() => PairAsync("ours", relay, string.Join('\n', Enumerable.Repeat(Text, 10)));

    private async Task<Pair> PairAsync(string kind, string server, string text)
    {
        var (writer, link) = await WriterAsync(kind, server, text);
        var (reader, _) = await OpenAsync(kind, new { name = "Bob", server, link });
        var pair = new Pair(writer, reader);
        await pair.CheckAsync();
        await reader.EvaluateFunctionAsync("() => bench.move(1000)");
        await writer.EvaluateFunctionAsync("() => bench.showsCaretAt(1000)");
        return pair;
    }

    private async Task<(IPage Page, string Link)> WriterAsync(string kind, string server, string text)
    {
        var writer = await OpenAsync(kind, new { name = "Ann", server, link = "" });
        await writer.Page.EvaluateFunctionAsync("text => { bench.fill(text); bench.move(100); }", text);
        return writer;
    }

    private async Task<(IPage Page, string Link)> OpenAsync(string kind, object how)
    {
        var page = await (await browser.CreateBrowserContextAsync()).NewPageAsync();
        await page.Client.SendAsync("Emulation.setFocusEmulationEnabled", new { enabled = true });   // each person has a screen
        await page.GoToAsync($"{site.Origin}/editor.html");
        return (page, await page.EvaluateFunctionAsync<string>("(kind, how) => bench.start(kind, how)", kind, how));
    }

    private static async Task<Site> ServeAsync()
    {
        using var bundler = new Library("bundler");
        string script = (await bundler.AskAsync("bundle", ("site", Site.Folder)))["script"]!.GetValue<string>();
        return await Site.StartAsync(before: async context =>
        {
            // Only a page that is isolated like this has a clock of 5 microseconds.
            context.Response.Headers["Cross-Origin-Opener-Policy"] = "same-origin";
            context.Response.Headers["Cross-Origin-Embedder-Policy"] = "require-corp";
            (context.Response.ContentType, string? body) = context.Request.Path.Value switch
            {
                "/editor.html" => ("text/html", "<!DOCTYPE html><meta charset=utf-8><script type=module src=editor.js></script><body>"),
                "/editor.js" => ("text/javascript", script),
                _ => (null, null),
            };
            if (body is not null) await context.Response.WriteAsync(body);
            return body is not null;
        });
    }

    /// <summary>Ann writes, and Bob looks on.</summary>
    internal sealed record Pair(IPage Writer, IPage Reader)
    {
        public async Task CheckAsync()
        {
            string written = await Writer.EvaluateExpressionAsync<string>("bench.text()");
            await Reader.EvaluateFunctionAsync("length => bench.hasLength(length)", written.Length);
            if (await Reader.EvaluateExpressionAsync<string>("bench.text()") != written) throw new InvalidOperationException("the two editors differ");
        }
    }

    private const string Chromium = "/usr/bin/chromium";
}
