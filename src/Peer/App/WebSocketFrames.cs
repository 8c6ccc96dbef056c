using System.Net.WebSockets;
using System.Text;
using Hhs.Loop;

namespace Hhs.Peer;

/// <summary>Adapts a .NET <see cref="WebSocket"/> to <see cref="IFrameTransport"/>.</summary>
internal sealed class WebSocketFrames(WebSocket socket, int unsentBytesMax = WebSocketFrames.UnsentBytesMax) : IFrameTransport
{
    private readonly CancellationTokenSource _closed = new();
    private Task _sending = Task.CompletedTask;
    private long _unsentBytes;
    private volatile string? _closeReason;

    /// <summary>Opens a WebSocket connection.</summary>
    /// <exception cref="WebSocketException">The connection fails.</exception>
    /// <exception cref="IOException">The connection fails in a browser.</exception>
    public static Task<IFrameTransport> ConnectAsync(Uri address) => ConnectAsync(address, null);

    /// <summary>
    /// Opens a WebSocket connection. If <paramref name="origin"/> is not null, it is sent as the Origin header, as a browser would send it.
    /// </summary>
    public static async Task<IFrameTransport> ConnectAsync(Uri address, string? origin)
    {
        using var timeout = new CancellationTokenSource(ConnectTimeout);
        if (OperatingSystem.IsBrowser()) return await BrowserFrames.ConnectAsync(address, [], timeout.Token).ConfigureAwait(false);
        // WebSocket keep-alive is turned off, because the sync protocol sends its own pings.
        var client = new ClientWebSocket { Options = { KeepAliveInterval = TimeSpan.Zero } };
        if (origin is not null) client.Options.SetRequestHeader("Origin", origin);
        await client.ConnectAsync(address, timeout.Token).ConfigureAwait(false);
        return new WebSocketFrames(client);
    }

    // The sends are chained, because a WebSocket allows only one send at a time.
    public Task SendAsync(ReadOnlyMemory<byte> frame)
    {
        // A peer that sends pings but never reads could otherwise make this side queue replies without end.
        if (Interlocked.Add(ref _unsentBytes, frame.Length + FrameCost) > unsentBytesMax)
        {
            if (_closeReason is null) Close("the peer does not read what it is sent");
            return Task.FromException(new IOException(_closeReason));
        }
        lock (_closed) return _sending = SendAfterAsync(_sending, frame);
    }

    private async Task SendAfterAsync(Task previousSend, ReadOnlyMemory<byte> frame)
    {
        await previousSend.ConfigureAwait(false);
        try
        {
            await socket.SendAsync(frame, WebSocketMessageType.Binary, true, _closed.Token).ConfigureAwait(false);
            Interlocked.Add(ref _unsentBytes, -(frame.Length + FrameCost));
        }
        catch (Exception failure) when (IsCausedByClose(failure))
        {
            throw new IOException(_closeReason ?? ClosedMessage, failure);
        }
    }

    public async Task<byte[]?> ReceiveAsync()
    {
        try
        {
            return await ReceiveMessageAsync().ConfigureAwait(false);
        }
        catch (Exception failure) when (IsCausedByClose(failure))
        {
            throw new IOException(_closeReason ?? ClosedMessage, failure);
        }
    }

    // Returns true if an exception is only a consequence of closing the socket.
    // The caller then reports the close reason instead, because users see the message, and "Cannot access a disposed object" does not tell
    // them the cause.
    private bool IsCausedByClose(Exception failure) => _closeReason is not null || failure is ObjectDisposedException or OperationCanceledException
        or WebSocketException { WebSocketErrorCode: WebSocketError.InvalidState };

    private async Task<byte[]?> ReceiveMessageAsync()
    {
        byte[] buffer = new byte[InitialBufferBytes];
        for (int length = 0; ;)
        {
            if (length == buffer.Length)
            {
                if (length >= FrameBytesMax) return null;   // No valid peer sends a frame this large.
                Array.Resize(ref buffer, 2 * length);
            }
            var result = await socket.ReceiveAsync(buffer.AsMemory(length), _closed.Token).ConfigureAwait(false);
            if (result.MessageType == WebSocketMessageType.Close) return null;
            length += result.Count;
            if (result.EndOfMessage) return buffer[..length];
        }
    }

    public void Close(string why) => _ = CloseAsync(why);

    private async Task CloseAsync(string why)
    {
        _closeReason ??= why;
        // Limit the wait for sending the close message, because on a dead connection that send would never complete.
        _closed.CancelAfter(CloseTimeout);
        string reason = Encoding.ASCII.GetString(Encoding.ASCII.GetBytes(why[..Math.Min(why.Length, ReasonBytesMax)]));
        // Ignore a failure to send the close message, because the other end may have closed the connection already.
        await SendCloseAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _closed.CancelAsync().ConfigureAwait(false);
        socket.Dispose();

        async Task SendCloseAsync()
        {
            await _sending.ConfigureAwait(false);
            await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, reason, _closed.Token).ConfigureAwait(false);
        }
    }

    public static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The bytes that each queued frame counts for in addition to its size.</summary>
    public const int FrameCost = 256;

    public const string ClosedMessage = "the connection has ended";

    private const int UnsentBytesMax = 64 << 20;
    private const int ReasonBytesMax = 120;
    private const int InitialBufferBytes = 16 << 10;
    private const int FrameBytesMax = 8 << 20;
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(2);
}
