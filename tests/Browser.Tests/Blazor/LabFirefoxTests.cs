using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Engines;

namespace Hhs.Browser.Tests.Blazor;

/// <summary>The Blazor app in Firefox, which .ci/install installs.</summary>
[Trait("Category", "Long")]
public sealed class LabFirefoxTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task In_Firefox_a_map_syncs_with_a_cookie_shows_live_and_opens_offline()
    {
        await using var server = await LabServer.StartAsync();
        await using var firefox = new Firefox();
        await firefox.StartAsync();
        await firefox.GoToAsync(server.PageOf("ann"));
        await ShowsAsync("#ready", "Ready");
        string keyId = await CallAsync("Open");
        await Eventually.Holds(async () => await CallAsync("State") == "Online 0", "the app is connected");
        await CallAsync("Show", "todos/a");
        await CallAsync("Put", "todos/a", "bread");
        await server.Todos["a"].PutAsync("milk", new("milk"));
        await ShowsAsync("#rows", "bread,milk");

        server.Site.CutOff();
        await firefox.ReloadAsync();
        await ShowsAsync("#ready", "Ready");
        Assert.Equal(keyId, await CallAsync("Open"));
        await CallAsync("Put", "todos/a", "tea");
        Assert.Equal("bread,milk,tea", await CallAsync("Texts", "todos/a"));
        server.Site.Reconnect();
        Assert.Equal("True", await CallAsync("Sync"));
        Assert.Equal("bread,milk,tea", await server.TextsAsync());

        Task<string> CallAsync(params string[] call) => firefox.RunAsync(LabPage.Call, call);

        Task ShowsAsync(string selector, string text) => Eventually.Holds(
            async () => await firefox.RunAsync("selector => document.querySelector(selector)?.textContent", selector) == text, $"{selector} shows {text}");
    }
}
