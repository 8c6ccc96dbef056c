using System.Collections.Concurrent;
using Hhs.Browser.Tests.Chromium;
using Microsoft.AspNetCore.Http;

namespace Hhs.Bench.ReturnVisit;

/// <summary>Visits pages, and reads the browser's clock whenever the page posts a mark. It has its own server, which stays when a site is stopped.</summary>
internal sealed class VisitTimer(string folder) : IAsyncDisposable
{
    private Site _server = null!;
    private Action<string, string> _onMark = (_, _) => { };

    public string Origin => _server.Origin;

    public async Task StartAsync() => _server = await Site.StartAsync(before: TakeMarkAsync, folder: folder);

    /// <summary>Returns one of the scenario's scripts, which then posts its marks here.</summary>
    public string Script(string name) =>
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, name)).Replace("{{marks}}", Origin, StringComparison.Ordinal);

    /// <summary>Returns the marks up to <paramref name="last"/>. The page then stays open for <paramref name="stay"/>, and until it is idle.</summary>
    public async Task<IReadOnlyDictionary<string, Mark>> VisitAsync(string profile, string url, string last, TimeSpan stay = default)
    {
        await using var browser = new ColdBrowser(Path.Combine(folder, $"profile of {profile}"));
        await browser.ConnectAsync();
        await browser.WhenIdleAsync();
        var marks = new ConcurrentDictionary<string, Mark>();
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        double start = browser.Clock.Milliseconds();
        _onMark = (name, text) =>
        {
            marks[name] = new(browser.Clock.Milliseconds() - start, text);
            if (name == "error") done.TrySetException(new InvalidOperationException($"the page of {profile} has failed: {text}"));
            if (name == last) done.TrySetResult();
        };
        await browser.OpenAsync(url);
        await done.Task.WaitAsync(VisitTimeMax);
        await Task.Delay(stay);
        await browser.WhenIdleAsync();
        return marks;
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task<bool> TakeMarkAsync(HttpContext http)
    {
        if (!HttpMethods.IsPost(http.Request.Method)) return false;
        using var body = new StreamReader(http.Request.Body);
        _onMark(http.Request.Path.Value![1..], await body.ReadToEndAsync());
        http.Response.Headers.AccessControlAllowOrigin = "*";
        return true;
    }

    private static readonly TimeSpan VisitTimeMax = TimeSpan.FromMinutes(8);

    internal sealed record Mark(double Milliseconds, string Text);
}
