using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Samples;
using Hhs.Peer;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests;

/// <summary>The components of docs/platforms/blazor.md. The renderer has Blazor Server's synchronization context, and refuses to render outside it.</summary>
public sealed class BlazorTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_component_is_prerendered_with_its_items_and_updates_after_writes_from_other_threads()
    {
        using var host = await TestHost.StartAsync();
        var todos = host.Services.GetRequiredService<IReplicatedMap<Todo>>();
        string milk = await todos.AddAsync(new("milk", false));
        await using (var renderer = new HtmlRenderer(host.Services, host.Services.GetRequiredService<ILoggerFactory>()))
        {
            var component = await renderer.Dispatcher.InvokeAsync(() => renderer.RenderComponentAsync<TodoList>());
            Assert.Equal("<p>milk</p>", await HtmlAsync());

            string bread = await todos.AddAsync(new("bread", false));
            await ShowsAsync("<p>bread</p><p>milk</p>");
            await todos.PutAsync(milk, new("oat milk", false));   // no row moves, so CollectionChanged says nothing
            await ShowsAsync("<p>bread</p><p>oat milk</p>");
            await todos.RemoveAsync(bread);
            await ShowsAsync("<p>oat milk</p>");

            Task<string> HtmlAsync() => renderer.Dispatcher.InvokeAsync(() => component.ToHtmlString());

            Task ShowsAsync(string html) => Eventually.Holds(async () => await HtmlAsync() == html, html);
        }
        await host.StopAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_forum_offers_to_create_a_missing_group_and_follows_a_stored_one()
    {
        using var folder = new DataFolder();
        await using var services = new ServiceCollection().AddLogging().AddScoped(_ => new HhsPeer { Folder = folder.Path }).BuildServiceProvider();
        await using var renderer = new HtmlRenderer(services, services.GetRequiredService<ILoggerFactory>());
        var component = await renderer.Dispatcher.InvokeAsync(() => renderer.RenderComponentAsync<Forum>());
        Assert.Contains("Create a forum", await HtmlAsync(), StringComparison.Ordinal);

        const string Rules = """{ "maps": { "Posts": { "fields": { "by": "string", "text": "string" }, "add": {} } } }""";
        var town = await services.GetRequiredService<HhsPeer>().Groups.OpenAsync<Forum.Town>("town", Rules);
        component = await renderer.Dispatcher.InvokeAsync(() => renderer.RenderComponentAsync<Forum>());
        await town.Map(t => t.Posts).AddAsync(new(town.Me, "hello"));

        await Eventually.Holds(async () => (await HtmlAsync()).Contains("<p>hello</p>", StringComparison.Ordinal), "the post shows");

        Task<string> HtmlAsync() => renderer.Dispatcher.InvokeAsync(() => component.ToHtmlString());
    }
}
