using System.Net.Http.Json;
using System.Net.WebSockets;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Peer;
using Hhs.Peer.Sessions;
using Hhs.Peer.Tests;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The peer of a page, without a browser, logged in at a <see cref="TeamServer"/>.</summary>
internal sealed class UserDevice : IAsyncDisposable
{
    private readonly Uri _server;

    private UserDevice(Uri server, string token, IJournal journal) => (_server, Token, Peer) = (server, token, new(journal, ConnectAsync));

    public LoopPeer Peer { get; }

    /// <summary>The token of the next connection.</summary>
    public string Token { get; set; }

    public static async Task<UserDevice> LogInAsync(TeamServer server, string user, IJournal? journal = null)
    {
        var device = new UserDevice(server.Address, TeamServer.TokenOf(user), journal ?? new MemoryJournal());
        await device.GreetAsync();
        return device;
    }

    /// <summary>Asks who is logged in, as a page does, and dials.</summary>
    public async Task GreetAsync()
    {
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", Token) } };
        var told = (await http.GetFromJsonAsync<Dictionary<string, string>>(_server))!;
        await Peer.Loop.DoAsync(() => Peer.Login.Begin(new UriBuilder(_server) { Scheme = "ws" }.Uri, new(told["user"], KeyId.Parse(told["key"]))));
    }

    public async Task<IReplicatedMap<Card>> OpenAsync(string name = "boards/a")
    {
        await Peer.Login.OpenAsync(name, default);
        return new ReplicatedMap<Card>(name, Peer.Device, new(ItemOptions.ForWeb<Card>(null)));
    }

    public ContentHash IdOf(string name) => new LocalNames(Peer.Journal).TryFind(name, out var id) ? id : throw new KeyNotFoundException(name);

    /// <summary>Waits for a state of the sync.</summary>
    public async Task<SyncState> WhenAsync(Func<SyncState, bool> isMet, string name = "boards/a")
    {
        await foreach (var state in Peer.Login.StatesAsync(IdOf(name), TestContext.Current.CancellationToken))
        {
            if (isMet(state)) return state;
        }
        throw new InvalidOperationException("the states have ended");
    }

    public Task<SyncState> SavedAsync(string name = "boards/a") => WhenAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 }, name);

    public ValueTask DisposeAsync() => Peer.DisposeAsync();

    private async Task<IFrames> ConnectAsync(Uri address)
    {
        var socket = new ClientWebSocket();
        socket.Options.SetRequestHeader("Authorization", $"Bearer {Token}");
        await socket.ConnectAsync(address, CancellationToken.None);
        return new WebSocketFrames(socket);
    }
}
