using System.Net.WebSockets;
using System.Threading.Channels;
using Hhs.Loop;

namespace Hhs.Peer;

/// <summary>A WebSocket in a Blazor app, with a limit for the frames that have arrived and are not read yet.</summary>
/// <remarks>
/// A browser keeps reading from a socket, and .NET queues the frames without a limit. So this class takes them at once, and counts them.
/// After too many, it closes the connection. The frames that have arrived are still read, so the sync continues from there after reconnecting.
/// </remarks>
internal sealed class BrowserFrames : IFrameTransport
{
    private readonly IFrameTransport _socket;
    private readonly Channel<byte[]> _received = Channel.CreateUnbounded<byte[]>();
    private long _unreadBytes;
    private string? _failure;

    public BrowserFrames(IFrameTransport socket, int unreadBytesMax = UnreadBytesMax)
    {
        _socket = socket;
        _ = ReceiveAllAsync(unreadBytesMax);
    }

    /// <summary>Opens a WebSocket connection.</summary>
    /// <exception cref="IOException">The connection fails.</exception>
    public static async Task<IFrameTransport> ConnectAsync(Uri address, IEnumerable<string> protocols, CancellationToken cancel)
    {
        var socket = new ClientWebSocket();
        foreach (string protocol in protocols) socket.Options.AddSubProtocol(protocol);
        try
        {
            await socket.ConnectAsync(address, cancel).ConfigureAwait(false);
            return new BrowserFrames(new WebSocketFrames(socket));
        }
        catch (WebSocketException failure)
        {
            // A browser tells no reason, and a trimmed app has only the keys of .NET's messages.
            cancel.ThrowIfCancellationRequested();
            throw new IOException(NoAnswer, failure);
        }
    }

    public async Task SendAsync(ReadOnlyMemory<byte> frame)
    {
        try
        {
            await _socket.SendAsync(frame).ConfigureAwait(false);
        }
        catch (WebSocketException failure)
        {
            throw new IOException(WebSocketFrames.ClosedMessage, failure);
        }
    }

    public async Task<byte[]?> ReceiveAsync()
    {
        if (!await _received.Reader.WaitToReadAsync().ConfigureAwait(false) || !_received.Reader.TryRead(out byte[]? frame))
            return _failure is null ? null : throw new IOException(_failure);
        Interlocked.Add(ref _unreadBytes, -CostOf(frame));
        return frame;
    }

    public void Close(string reason) => _socket.Close(reason);

    private async Task ReceiveAllAsync(int unreadBytesMax)
    {
        try
        {
            while (await _socket.ReceiveAsync().ConfigureAwait(false) is { } frame)
            {
                bool isFull = Interlocked.Add(ref _unreadBytes, CostOf(frame)) > unreadBytesMax;
                if (isFull)
                {
                    _socket.Close(_failure = TooFast);
                    return;
                }
                _received.Writer.TryWrite(frame);
            }
        }
        catch (Exception failure)
        {
            _failure = failure is IOException ? failure.Message : WebSocketFrames.ClosedMessage;
        }
        finally
        {
            _received.Writer.TryComplete();
        }
    }

    private static int CostOf(byte[] frame) => frame.Length + WebSocketFrames.FrameCost;

    private const int UnreadBytesMax = 64 << 20;
    private const string TooFast = "data arrives faster than it can be processed";
    private const string NoAnswer =
        "nobody answers there, or not to pages of this site: a node or relay must list this page's origin in hhs.transport.origins";
}
