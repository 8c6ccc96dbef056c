using System.Threading.Channels;
using Hhs.Actors.Node;
using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The program and the web page of docs/peer-to-peer/sharing.md, letter for letter.</summary>
public sealed class FirstAppTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task The_sample_page_syncs_with_the_console_app_writes_while_the_app_is_stopped_and_syncs_again()
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using var site = await Site.StartAsync(before: async context =>
        {
            if (context.Request.Path != "/todos.html") return false;
            context.Response.ContentType = "text/html";
            await context.Response.WriteAsync(Checkout.Samples("docs/peer-to-peer/sharing.md", "html").Single());
            return true;
        });
        if (Directory.Exists("data")) Directory.Delete("data", recursive: true);

        await MeetAsync("bread milk");
        await page.ReloadAsync();
        await ShowsAsync("bread bread milk");
        await page.GoToAsync("about:blank");
        await MeetAsync("bread bread bread milk milk");
        Directory.Delete("data", recursive: true);

        // Each start of the program adds milk, and each visit of the page adds bread.
        async Task MeetAsync(string all)
        {
            var terminal = new Terminal(linesMax: 1 + all.Split(' ').Length);
            var running = RunProgramAsync([site.Origin], terminal);
            await page.GoToAsync((await terminal.Lines.Reader.ReadAsync())["Open ".Length..]);
            await ShowsAsync(all);
            terminal.MayEnd.SetResult();
            await Assert.ThrowsAsync<OperationCanceledException>(() => running);
            Assert.Equal(all.Split(' ').Select(text => $"{new Todo(text)}"), await terminal.Lines.Reader.ReadAllAsync().Order().ToListAsync());
        }

        Task ShowsAsync(string all) => page.WaitForFunctionAsync(
            "all => document.body.innerText.trim().split(' ').sort().join(' ') === all", new WaitForFunctionOptions { PollingInterval = 50 }, all);
    }

    private static async Task RunProgramAsync(string[] args, Terminal Console)
    {
        string site = args.FirstOrDefault("http://localhost:8080");
        await using var node = await HhsNode.StartAsync(new()
        {
            DataDirectory = "data", Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [site] },
        });
        await using var last = Console;
        var todos = node.Map<Todo>("todos");
        await todos.AddAsync(new Todo("milk"));
        Console.WriteLine($"Open {site}/todos.html#{await todos.InviteAsync()}");
        await foreach (var change in todos.ChangesAsync(withAll: true)) Console.WriteLine($"{change.Item}");
    }

    // Ends the program after so many lines, as Ctrl-C would. Its node stays until the page has all.
    private sealed class Terminal(int linesMax) : IAsyncDisposable
    {
        private int _count;

        public Channel<string> Lines { get; } = Channel.CreateUnbounded<string>();

        public TaskCompletionSource MayEnd { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void WriteLine(string line)
        {
            Lines.Writer.TryWrite(line);
            if (++_count == linesMax) throw new OperationCanceledException();
        }

        public async ValueTask DisposeAsync()
        {
            Lines.Writer.Complete();
            await MayEnd.Task;
        }
    }
}

record Todo(string Text);
