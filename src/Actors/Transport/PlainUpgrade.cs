using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;

namespace Hhs.Actors;

/// <summary>Client side of the WebSocket opening handshake, for TCP without TLS.</summary>
/// <remarks>
/// ClientWebSocket could do the same, but it loads a whole HTTP client, which takes longer than all the rest of a dial. Source: RFC 6455, section 4.
/// </remarks>
internal static class PlainUpgrade
{
    /// <summary>Connects and performs the handshake. Returns the stream, positioned at the first WebSocket frame.</summary>
    /// <exception cref="SocketException">The address is unreachable.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    /// <exception cref="WebSocketException">The server does not support WebSockets, or refused the upgrade.</exception>
    public static async Task<NetworkStream> DialAsync(Uri address, CancellationToken cancel)
    {
        var stream = await ConnectAsync(address.IdnHost, address.Port, cancel).ConfigureAwait(false);
        try
        {
            string key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(16));
            await stream.WriteAsync(Encoding.ASCII.GetBytes(BuildRequest(address, key)), cancel).ConfigureAwait(false);
            string[] response = await ReadHeadAsync(stream, cancel).ConfigureAwait(false);
            int status = response[0].Split(' ') is [_, var code, ..] && int.TryParse(code, out int number) ? number : 0;
            if (status == 101 && response.Any(line => IsAcceptHeader(line, key))) return stream;
            throw new WebSocketException(WebSocketTransport.DescribeStatus((HttpStatusCode)status) ?? $"the server opens no WebSocket (HTTP status {status})");
        }
        catch
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Opens a TCP connection.</summary>
    /// <exception cref="SocketException">The address is unreachable.</exception>
    public static async Task<NetworkStream> ConnectAsync(string host, int port, CancellationToken cancel) =>
        new(await HappyEyeballs.ConnectAsync(host, port, static socket => socket.NoDelay = true, cancel).ConfigureAwait(false), ownsSocket: true);

    private static string BuildRequest(Uri address, string key)
    {
        string host = address.HostNameType == UriHostNameType.IPv6 ? address.Host : address.IdnHost;
        return $"GET {address.PathAndQuery} HTTP/1.1\r\nHost: {host}:{address.Port}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
            + $"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {key}\r\n\r\n";
    }

    private static bool IsAcceptHeader(string line, string key) =>
        line.Split(':', 2) is [var name, var value] && name.Equals("Sec-WebSocket-Accept", StringComparison.OrdinalIgnoreCase)
            && value.Trim() == Convert.ToBase64String(SHA1.HashData(Encoding.ASCII.GetBytes(key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")));

    // Read one byte at a time, because the bytes after the HTTP header belong to the WebSocket.
    private static async Task<string[]> ReadHeadAsync(NetworkStream stream, CancellationToken cancel)
    {
        byte[] head = new byte[HeadBytesMax];
        int length = 0;
        while (!head.AsSpan(0, length).EndsWith("\r\n\r\n"u8))
        {
            if (length == head.Length || await stream.ReadAsync(head.AsMemory(length, 1), cancel).ConfigureAwait(false) == 0)
                throw new WebSocketException("the server speaks no HTTP: try wss:// instead of ws://");
            length++;
        }
        return Encoding.Latin1.GetString(head, 0, length).Split("\r\n");
    }

    private const int HeadBytesMax = 8 << 10;
}
