using System.Text.Json;
using Hhs.Actors.Node;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The module as a page uses it, in a real browser.</summary>
[Trait("Category", "Long")]
public sealed class TabTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_tab_and_a_node_merge_their_offline_writes_after_reconnecting()
    {
        var browser = await chromium.StartAsync();
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [chromium.Origin] } });
        var todos = await node.MapAsync<Dictionary<string, JsonElement>>("todos");
        await todos.PutAsync("milk", new() { ["title"] = JsonSerializer.SerializeToElement("milk") });
        string invitation = await todos.InviteAsync();

        var page = await chromium.OpenAsync(browser);
        string title = await page.EvaluateFunctionAsync<string>("""
            async invitation => {
              window.h = await hhs.open();
              await h.join(invitation, 'todos');
              window.todos = await h.map('todos');
              await todos.whenHere();
              await todos.whenSynced();
              return (await todos.get('milk')).title;
            }
            """, invitation);
        Assert.Equal("milk", title);
        await page.EvaluateFunctionAsync("async () => { await h.goOnline(false); await todos.put('bread', { title: 'bread' }); }");
        await todos.PutAsync("salt", new() { ["title"] = JsonSerializer.SerializeToElement("salt") });
        await page.EvaluateFunctionAsync("async () => { await h.goOnline(); for await (const c of todos.changes({ all: true })) if (c.key === 'salt') break; }");
        await foreach (var change in todos.ChangesAsync(withAll: true)) if (change.Key == "bread") break;
        Assert.Equal(3, await todos.CountAsync());

        // Nobody can dial a tab: its invitation names the node.
        await using var third = await HhsNode.StartAsync(new());
        var same = await third.MapAsync<Dictionary<string, JsonElement>>("todos");
        await same.JoinAsync(await page.EvaluateFunctionAsync<string>("() => todos.invite()"));
        await foreach (var change in same.ChangesAsync(withAll: true)) if (change.Key == "bread") break;
    }
}
