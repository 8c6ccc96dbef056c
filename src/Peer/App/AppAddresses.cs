using Hhs.Actors.Mesh;
using Hhs.Peer.Sessions;

namespace Hhs.Peer;

/// <summary>The parsed addresses of an <see cref="HhsPeer"/>. The constructor throws <see cref="ArgumentException"/> for an invalid one.</summary>
internal sealed class AppAddresses(HhsPeer app)
{
    private readonly Uri? _serverSocket = app.Server is null ? null : SocketOf(app.Server);

    public List<PeerAddress> Peers { get; } = [.. app.Peers.Select(Parse)];

    public List<PeerAddress> BlindRelays { get; } = [.. app.Via.Select(Parse)];

    /// <summary>Returns the states of the peers and the server for the time before they are dialled.</summary>
    public IReadOnlyList<PeerState> Disconnected(string? reason)
    {
        var addresses = Peers.Select(peer => $"{peer}");
        if (_serverSocket is not null) addresses = addresses.Append($"{_serverSocket}");
        return addresses.Select(address => new PeerState(address, IsConnected: false, reason)).ToArray();
    }

    /// <summary>Returns the WebSocket address of a server's endpoint.</summary>
    public static Uri SocketOf(Uri endpoint) => endpoint is { IsAbsoluteUri: true, Scheme: "http" or "https" }
        ? new UriBuilder(endpoint) { Scheme = endpoint.Scheme == "https" ? "wss" : "ws" }.Uri
        : throw new ArgumentException($"the Server '{endpoint}' has to begin with https:// or http://, and end with the path of MapHhs");

    public static PeerAddress Parse(string text)
    {
        if (!PeerAddress.TryParse(text.Trim(), out var address, out string error)) throw new ArgumentException(error);
        if (address.Endpoint.Scheme is "ws" or "wss") return address;
        throw new ArgumentException($"'{text}' cannot be dialled: an app supports only ws:// and wss://");
    }
}
