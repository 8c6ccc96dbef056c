using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Bench.Peers;
using Hhs.Bench.Tab;
using Hhs.Browser.Tests.Chromium;
using Hhs.Model.Json;
using Microsoft.AspNetCore.Http;

namespace Hhs.Bench.RuledSpaces;

/// <summary>Starts devices, runs their first sync, and owns their browsers and servers. Rows share pages and logs, because those take long to fill.</summary>
internal sealed class GroupDevices(TextWriter output, string folder) : IAsyncDisposable
{
    private readonly Dictionary<GroupShape, GroupLog> _logs = [];
    private readonly Dictionary<string, GroupDevice> _pages = [];
    private readonly Stack<IAsyncDisposable> _owned = [];
    private Library? _jazz;

    /// <summary>Returns the page of a name. It runs the published runtime in <paramref name="files"/>, or that of this checkout.</summary>
    public async Task<GroupDevice> PageAsync(string name, GroupShape shape, string? files = null)
    {
        if (_pages.TryGetValue(name, out var known)) return known;
        var group = LogOf(shape);
        var (browser, origin) = await BrowserAsync(shape.IsMap ? "visitMap" : "visitSpace", files);
        var relay = Own(await GroupRelay.StartAsync(group, origin));
        return _pages[name] = await new GroupDevice(output, name, group.Screen, browser.VisitAsync) { Relay = relay }.JoinAsync(await relay.FillAsync());
    }

    /// <summary>Starts a browser and its site, whose visits call a function of group-page.mjs.</summary>
    public async Task<(GroupBrowser Browser, string Origin)> BrowserAsync(string function, string? files = null)
    {
        var site = Own(await Site.StartAsync(before: ServeScriptAsync, folder: files));
        return (new(Own(await TabScenario.LaunchAsync()), site.Address, function), site.Origin);
    }

    /// <summary>Starts a new app from the copy of this program in <paramref name="programFolder"/>.</summary>
    public async Task<GroupDevice> AppAsync(string name, GroupShape shape, string programFolder)
    {
        var group = LogOf(shape);
        var relay = Own(await GroupRelay.StartAsync(group));
        string store = Path.Combine(folder, $"{name}-{shape.Posts}");
        return await new GroupDevice(output, name, group.Screen, VisitAsync) { Relay = relay }.JoinAsync(await relay.FillAsync());

        async Task<GroupVisit> VisitAsync(VisitKind kind, string secret)
        {
            using var app = new ColdProcess(OwnProcess.CopyWithDefaultSettings(programFolder, "group-app", store, $"{kind}", secret));
            return JsonSerializer.Deserialize<GroupVisit>(await app.LineAsync())!;
        }
    }

    public async Task<GroupDevice> JazzAsync(GroupShape shape)
    {
        if (await Library.InstallAsync(output) is { } why) throw new InvalidOperationException($"Jazz could not be installed: {why}");
        var group = LogOf(shape);
        var posts = new JsonObject(group.Posts.Select(post => KeyValuePair.Create(post.Key, JsonNode.Parse(JsonText.Write(post.Value)))));
        _jazz = new("jazz");
        var invitation = await _jazz.AskAsync("found", ("posts", posts));
        var browser = new GroupBrowser(Own(await TabScenario.LaunchAsync()), new($"http://127.0.0.1:{invitation["port"]}"), "visitMap");
        return await new GroupDevice(output, "Jazz", new(group.Screen.Newest, shape.Posts), browser.VisitAsync).JoinAsync(invitation.ToJsonString());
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

    private GroupLog LogOf(GroupShape shape)
    {
        if (_logs.TryGetValue(shape, out var known)) return known;
        var before = Environment.CpuUsage.TotalTime;
        var group = _logs[shape] = new(shape);
        output.WriteLine($"Wrote {group.Log.Entries.Count:N0} entries in {(Environment.CpuUsage.TotalTime - before).TotalSeconds:0.0} s: {shape}");
        return group;
    }

    private static async Task<bool> ServeScriptAsync(HttpContext context)
    {
        if (context.Request.Path != "/group-page.mjs") return false;
        context.Response.ContentType = "text/javascript";
        await context.Response.SendFileAsync(Path.Combine(AppContext.BaseDirectory, "group-page.mjs"));
        return true;
    }
}
