using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The kinds of collections that an app serves, and of callbacks that decide about them.</summary>
public sealed class FamilyTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Lists_logs_texts_and_a_single_map_are_written_by_an_editor_and_not_by_a_viewer()
    {
        await using var server = await new TeamServer { Callback = (ClaimsPrincipal user) => user.Identity!.Name == "ann" ? Access.Write : Access.Read }
            .StartAsync((_, hhs) => hhs.AddLists<Card>("lists").AddLogs<Card>("logs").AddTexts("notes").AddMap<Card>("news"));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var vic = await UserDevice.LogInAsync(server, "vic");
        var list = server.Services.GetRequiredService<IReplicatedLists<Card>>()["a"];
        await list.AddAsync(new("second"));

        (string Name, string Kind, Func<UserDevice, Task> Write)[] served =
        [
            ("lists/a", "list", by => new ReplicatedList<Card>("lists/a", by.Peer.Device, new(ItemOptions.ForWeb<Card>(null))).InsertAsync(0, new("first"))),
            ("logs/a", "log", by => new ReplicatedLog<Card>("logs/a", by.Peer.Device, new(ItemOptions.ForWeb<Card>(null))).AppendAsync(new("logged"))),
            ("notes/a", "text", async by => await new TextHandle(await by.Peer.FollowAsync(by.IdOf("notes/a"))).InsertAsync(0, "typed")),
            ("news", "map", by => new ReplicatedMap<Card>("news", by.Peer.Device, new(null)).PutAsync("1", new("single"))),
        ];
        foreach (var (name, kind, write) in served)
        {
            Assert.Equal(kind, (await ann.Peer.Login.OpenAsync(name, default)).Kind);
            await write(ann);
            await ann.SavedAsync(name);
            await vic.Peer.Login.OpenAsync(name, default);
            Assert.Contains("no right to write", (await Assert.ThrowsAsync<HhsException>(() => write(vic))).Message);
        }

        Assert.Equal(["first", "second"], (await list.ToListAsync()).Select(one => one.Item.Title));
        Assert.Equal("logged", Assert.Single(await server.Services.GetRequiredService<IReplicatedLogs<Card>>()["a"].ReadAsync()).Item!.Title);
        Assert.Equal("typed", await (await server.Services.GetRequiredService<IReplicatedTexts>().OpenAsync("a")).TextAsync());
        Assert.Equal("single", (await server.Services.GetRequiredService<IReplicatedMap<Card>>().GetAsync("1"))!.Title);
        Assert.Contains("no access", (await Assert.ThrowsAsync<HhsException>(() => ann.OpenAsync("news/a"))).Message);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_access_callback_gets_scoped_services_and_can_read_a_collection()
    {
        var scopes = new List<Scoped>();
        await using var server = await new TeamServer { Callback = AskAsync }
            .StartAsync((_, hhs) => hhs.AddMap<Card>("members").Services.AddScoped<Scoped>());
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        Assert.Contains("no access", (await Assert.ThrowsAsync<HhsException>(() => ann.OpenAsync())).Message);

        await server.Services.GetRequiredService<IReplicatedMap<Card>>().PutAsync("ann", new("boards/a"));
        await ann.SaveAsync("bread");

        Assert.Equal([true, true], scopes.Distinct().Take(2).Select(scope => scope.IsDisposed));

        async ValueTask<Access> AskAsync(
            Scoped scoped, string name, [FromKeyedServices("members")] IReplicatedMap<Card> members, ClaimsPrincipal user, CancellationToken cancel)
        {
            scopes.Add(scoped);
            return (await members.GetAsync(user.Identity!.Name!, cancel))?.Title == name ? Access.Write : Access.None;
        }
    }

    private sealed class Scoped : IDisposable
    {
        public bool IsDisposed { get; private set; }

        public void Dispose() => IsDisposed = true;
    }
}
