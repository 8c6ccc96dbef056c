using System.Net.Http.Json;
using System.Net.WebSockets;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Model.Identity;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Browser.Tests.Deployed;

internal sealed record Card(string Title);

/// <summary>The peer of a page, without a browser, with a bearer token and one board.</summary>
internal sealed class TokenDevice : IAsyncDisposable
{
    private readonly string _token, _name;

    public TokenDevice(Uri server, string token, string name)
    {
        (Server, _token, _name) = (server, token, name);
        Peer = new(new MemoryJournal(), ConnectAsync);
        Board = BoardOf(Peer.Device, name);
    }

    public LoopPeer Peer { get; }

    public IReplicatedMap<Card> Board { get; }

    /// <summary>The endpoint that the next connection reaches, as a load balancer would choose it.</summary>
    public Uri Server { get; set; }

    public static IReplicatedMap<Card> BoardOf(INamedObjects objects, string name) => new ReplicatedMap<Card>(name, objects, new(ItemOptions.ForWeb<Card>(null)));

    /// <summary>Asks who is logged in, dials, and opens the board, as a page does.</summary>
    public async Task OpenAsync(HttpClient http)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, Server) { Headers = { Authorization = new("Bearer", _token) } };
        using var answer = await http.SendAsync(request);
        var told = (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Dictionary<string, string>>())!;
        await Peer.Loop.InvokeAsync(() => Peer.Login.Start(Socket, new(told["user"], KeyId.Parse(told["key"]))));
        await Peer.Login.OpenAsync(_name, default);
    }

    /// <summary>Waits for a state of the sync.</summary>
    public async Task WhenAsync(Func<SyncState, bool> isMet, TimeSpan within)
    {
        if (!new LocalNames(Peer.Journal).TryFind(_name, out var id)) throw new InvalidOperationException("the board is not open");
        using var patience = new CancellationTokenSource(within);
        SyncState? last = null;
        try
        {
            await foreach (var state in Peer.Login.StatesAsync(id, patience.Token))
            {
                if (isMet(last = state)) return;
            }
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"the state of {_name} stays {last}");
        }
    }

    public ValueTask DisposeAsync() => Peer.DisposeAsync();

    private Uri Socket => new UriBuilder(Server) { Scheme = "ws" }.Uri;

    private async Task<IFrameTransport> ConnectAsync(Uri _)
    {
        var socket = new ClientWebSocket();
        socket.Options.SetRequestHeader("Authorization", $"Bearer {_token}");
        await socket.ConnectAsync(Socket, CancellationToken.None);
        return new WebSocketFrames(socket);
    }
}
