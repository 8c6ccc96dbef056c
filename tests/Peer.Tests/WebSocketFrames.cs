using System.Net.WebSockets;
using System.Text;
using Hhs.Peer.Sessions;

namespace Hhs.Peer.Tests;

/// <summary>A WebSocket of .NET, in the place of the browser's.</summary>
internal sealed class WebSocketFrames(WebSocket socket) : IFrames
{
    private readonly WebSocket _socket = socket;
    private readonly CancellationTokenSource _closed = new();
    private Task _sending = Task.CompletedTask;

    /// <summary>Connects.</summary>
    /// <exception cref="WebSocketException">Nobody answers there, or not to this page.</exception>
    public static Task<IFrames> ConnectAsync(Uri address) => ConnectAsync(address, null);

    /// <summary>Connects as a page of some site.</summary>
    public static async Task<IFrames> ConnectAsync(Uri address, string? origin)
    {
        var client = new ClientWebSocket();
        if (origin is not null) client.Options.SetRequestHeader("Origin", origin);
        using var patience = new CancellationTokenSource(ConnectWithin);
        await client.ConnectAsync(address, patience.Token).ConfigureAwait(false);
        return new WebSocketFrames(client);
    }

    // A WebSocket takes one message at a time.
    public Task SendAsync(ReadOnlyMemory<byte> frame) => _sending = SendAfterAsync(_sending, frame);

    private async Task SendAfterAsync(Task before, ReadOnlyMemory<byte> frame)
    {
        await before.ConfigureAwait(false);
        await _socket.SendAsync(frame, WebSocketMessageType.Binary, true, _closed.Token).ConfigureAwait(false);
    }

    public async Task<byte[]?> ReceiveAsync()
    {
        byte[] buffer = new byte[FirstBytes];
        for (int length = 0; ;)
        {
            if (length == buffer.Length)
            {
                if (length >= FrameBytesMax) return null;   // no peer of ours sends that
                Array.Resize(ref buffer, 2 * length);
            }
            var part = await _socket.ReceiveAsync(buffer.AsMemory(length), _closed.Token).ConfigureAwait(false);
            if (part.MessageType == WebSocketMessageType.Close) return null;
            length += part.Count;
            if (part.EndOfMessage) return buffer[..length];
        }
    }

    public void Close(string why) => _ = CloseAsync(why);

    private async Task CloseAsync(string why)
    {
        try
        {
            // The protocol takes 123 bytes of reason.
            byte[] reason = Encoding.UTF8.GetBytes(why);
            if (_socket.State == WebSocketState.Open)
                await _socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, Encoding.ASCII.GetString(reason[..Math.Min(reason.Length, 120)]), CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception gone) when (gone is WebSocketException or InvalidOperationException or ObjectDisposedException)
        {
            // The other end was faster.
        }
        await _closed.CancelAsync().ConfigureAwait(false);
        _socket.Dispose();
    }

    private const int FirstBytes = 16 << 10;
    private const int FrameBytesMax = 8 << 20;
    private static readonly TimeSpan ConnectWithin = TimeSpan.FromSeconds(15);
}
