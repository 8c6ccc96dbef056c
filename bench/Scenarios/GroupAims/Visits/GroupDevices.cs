using System.Text.Json.Nodes;
using Hhs.Bench.Peers;
using Hhs.Bench.Tab;
using Hhs.Browser.Tests.Chromium;
using Microsoft.AspNetCore.Http;

namespace Hhs.Bench.GroupAims;

/// <summary>Starts pages, and owns their browsers and servers.</summary>
internal sealed class GroupDevices(TextWriter output) : IAsyncDisposable
{
    private readonly Stack<IAsyncDisposable> _owned = [];
    private Library? _jazz;

    /// <summary>Starts a browser and its site, whose visits call a function of group-page.mjs.</summary>
    public async Task<(GroupBrowser Browser, string Origin)> BrowserAsync(string function)
    {
        var site = Own(await Site.StartAsync(before: ServeScriptAsync));
        return (new(Own(await TabScenario.LaunchAsync()), site.Address, function), site.Origin);
    }

    public async Task<GroupDevice> JazzAsync(GroupShape shape)
    {
        if (await Library.InstallAsync(output) is { } why) throw new InvalidOperationException($"Jazz could not be installed: {why}");
        var posts = new JsonObject(Enumerable.Range(0, shape.Posts).Select(number => KeyValuePair.Create(Town.KeyOf(number), PostOf(number, shape))));
        _jazz = new("jazz");
        var invitation = await _jazz.AskAsync("found", ("posts", posts));
        var browser = new GroupBrowser(Own(await TabScenario.LaunchAsync()), new($"http://127.0.0.1:{invitation["port"]}"), "visitMap");
        return await new GroupDevice(output, "Jazz", new(Club.ScreenOf(shape).Newest, shape.Posts), browser.VisitAsync).JoinAsync(invitation.ToJsonString());
    }

    public T Own<T>(T resource) where T : IAsyncDisposable
    {
        _owned.Push(resource);
        return resource;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var owned in _owned) await owned.DisposeAsync();
        _jazz?.Dispose();
    }

    private static JsonNode? PostOf(int number, GroupShape shape)
    {
        var post = new JsonObject { ["by"] = Author, ["at"] = number, ["text"] = Town.TextOf(number) };
        if (number % 5 == 4 && number < shape.Posts - GroupScreen.PageSize) post["replyTo"] = Town.KeyOf(number - 4);
        return post;
    }

    private static async Task<bool> ServeScriptAsync(HttpContext context)
    {
        if (context.Request.Path != "/group-page.mjs") return false;
        context.Response.ContentType = "text/javascript";
        await context.Response.SendFileAsync(Path.Combine(AppContext.BaseDirectory, "group-page.mjs"));
        return true;
    }

    private static readonly string Author = new('a', 44);   // As long as a key id.
}
