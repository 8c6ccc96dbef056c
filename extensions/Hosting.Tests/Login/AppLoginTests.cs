using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Peer;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>An app on a device, logged in by a token.</summary>
public sealed partial class AppLoginTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-app").FullName;
    private volatile string _token = TeamServer.TokenOf("ann");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task Writes_with_an_expired_token_are_saved_after_a_new_login_and_signing_out_then_deletes_the_store()
    {
        await using var server = await new TeamServer().StartAsync();
        await server.Boards["a"].AddAsync(new("of the server"));
        await using (var first = Start(server))
        {
            first.Map("boards/a", CardJson.Default.Card);
            Assert.True(await first.SyncAsync(Hang.Wait, Cancel));
        }

        _token = "expired";
        await using var app = Start(server);
        var board = app.Map("boards/a", CardJson.Default.Card);
        await board.AddAsync(new("offline"));
        await app.SyncStatesAsync("boards/a", Cancel).FirstAsync(state => state is { Status: SyncStatus.Expired, Unsaved: 1 }, Cancel);
        Assert.Contains("has not saved", (await Assert.ThrowsAsync<HhsException>(() => app.SignOutAsync())).Message, StringComparison.Ordinal);

        _token = TeamServer.TokenOf("ann");
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        Assert.Equal(["of the server", "offline"], await server.TitlesAsync());
        Assert.Equal(2, await board.CountAsync());
        await app.SignOutAsync();
        Assert.Empty(Directory.GetFileSystemEntries(_folder));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_asks_once_who_is_logged_in_however_many_names_it_opens()
    {
        await using var server = await new TeamServer { Callback = () => Access.Read }.StartAsync();
        int tokens = 0;
        await using var app = new HhsPeer { Folder = _folder, Server = server.Address, Token = _ => Task.FromResult<string?>(NextToken()) };

        await Task.WhenAll("abc".Select(team => app.Map($"boards/{team}", CardJson.Default.Card).CountAsync()));
        await app.Map("boards/d", CardJson.Default.Card).CountAsync();

        Assert.Equal(2, tokens);   // One request and one WebSocket.

        string NextToken()
        {
            Interlocked.Increment(ref tokens);
            return _token;
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_gets_an_explanatory_error_for_a_wrong_token_another_teams_collection_a_wrong_type_or_a_changed_user()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var app = Start(server);
        _token = "wrong";
        await RefusedAsync("does not accept your token", app.Map("boards/a", CardJson.Default.Card).CountAsync());
        _token = TeamServer.TokenOf("ann");
        await RefusedAsync("no access", app.Map("boards/b", CardJson.Default.Card).CountAsync());
        await RefusedAsync("is a map at the server", app.Log("boards/a", CardJson.Default.Card).CountAsync());
        var board = app.Map("boards/a", CardJson.Default.Card);
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));

        _token = TeamServer.TokenOf("eve");
        await app.SyncAsync(TimeSpan.Zero, Cancel);
        await app.SyncStatesAsync("boards/a", Cancel).FirstAsync(state => state.Trouble == "another user is logged in", Cancel);
        await RefusedAsync("another user", board.AddAsync(new("of eve")));
        Assert.Empty(await server.TitlesAsync());

        static async Task RefusedAsync(string words, Task call) =>
            Assert.Contains(words, (await Assert.ThrowsAsync<HhsException>(() => call)).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_user_demoted_to_reader_sees_the_rejected_offline_write_and_can_dismiss_it()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var app = Start(server);
        var board = app.Map("boards/a", CardJson.Default.Card);
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        app.Opened.SetOnline(false);
        await board.PutAsync("late", new("too late"));
        await server.GiveAsync("ann", Access.Read);
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));

        var (before, version) = (await app.SyncStatesAsync("boards/a", Cancel).FirstAsync(state => state.Rejected.Count > 0, Cancel)).Rejected.Single();
        Assert.False((await (await board.RecordAsync()).CompareAsync(before, version)).IsEmpty);
        await app.DismissRejectedAsync("boards/a", Cancel);
        await app.SyncStatesAsync("boards/a", Cancel).FirstAsync(state => state is { Access: Access.Read, Rejected: [] }, Cancel);
        Assert.Empty(await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_syncs_through_a_firewall_that_requires_a_user_agent()
    {
        var withoutAgent = new TaskCompletionSource();
        await using var server = await new TeamServer().StartAsync((builder, _) => builder.Services.AddSingleton<IStartupFilter>(new Firewall(withoutAgent)));
        await using var app = Start(server);
        app.Map("boards/a", CardJson.Default.Card);
        var synced = app.SyncAsync(Hang.Wait, Cancel);
        await Task.WhenAny(synced, withoutAgent.Task);
        Assert.False(withoutAgent.Task.IsCompleted);
        Assert.True(await synced);
    }

    private sealed class Firewall(TaskCompletionSource withoutAgent) : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use(rest => http =>
        {
            if (http.Request.Headers.UserAgent.Count > 0) return rest(http);
            withoutAgent.TrySetResult();
            http.Response.StatusCode = 403;
            return Task.CompletedTask;
        }));
    }

    private HhsPeer Start(TeamServer server)
    {
        var (folder, sync) = (_folder, server.Address);
        var hhs = new HhsPeer { Folder = folder, Server = sync, Token = CurrentTokenAsync };   // sync is https://app.example/sync
        return hhs;
    }

    private Task<string?> CurrentTokenAsync(CancellationToken cancel) => Task.FromResult<string?>(_token);

    [JsonSerializable(typeof(Card))]
    private sealed partial class CardJson : JsonSerializerContext;
}
