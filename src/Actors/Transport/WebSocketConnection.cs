using System.Net.WebSockets;
using Hhs.Actors.Transport;

namespace Hhs.Actors;

/// <summary>Frame connection over a WebSocket, with one frame in each WebSocket message.</summary>
/// <remarks>
/// This class watches <c>stream</c>, the stream underneath the WebSocket, to detect a remote that has stopped responding.
/// If <c>stream</c> is null, only the pings of the peer session on top of this connection detect that.
/// </remarks>
internal class WebSocketConnection(WebSocket socket, ReadCountingStream? stream, string remote, ConnectionLimits limits) : FramePump(limits)
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int _frameBytesMax = limits.FrameBytesMax;
    private readonly TimeSpan _keepAlive = limits.KeepAlive;
    private byte[] _buffer = new byte[16 << 10];
    private DeadPeerDetector? _detector;

    public Task Ended => _ended.Task;

    public override string Remote => remote;

    protected override async ValueTask<byte[]?> ReadFrameAsync(CancellationToken cancel)
    {
        int length = 0;
        if (stream is not null) _detector ??= new(socket, stream, _keepAlive, () => Close("the remote is gone: it answers no ping"));
        while (true)
        {
            if (length == _buffer.Length) Array.Resize(ref _buffer, Math.Min(_buffer.Length * 2, _frameBytesMax + 1));
            var part = await ReceiveAsync(length, cancel).ConfigureAwait(false);
            if (part.MessageType == WebSocketMessageType.Close) return null;
            length += part.Count;
            TransportMetrics.Received(part.Count);
            if (length > _frameBytesMax) throw new FrameFaultException(RejectCode.OverLimit, $"a frame of more than {_frameBytesMax} bytes");
            if (!part.EndOfMessage) continue;
            byte[] frame = _buffer.AsSpan(0, length).ToArray();
            if (_buffer.Length > RetainedBufferBytes) _buffer = new byte[16 << 10];
            return frame;
        }
    }

    private async ValueTask<ValueWebSocketReceiveResult> ReceiveAsync(int offset, CancellationToken cancel)
    {
        try
        {
            return await (_detector?.ReceiveAsync(_buffer.AsMemory(offset), cancel) ?? socket.ReceiveAsync(_buffer.AsMemory(offset), cancel))
                .ConfigureAwait(false);
        }
        catch (WebSocketException failure) when (failure is { WebSocketErrorCode: WebSocketError.Faulted, InnerException: null })
        {
            // The remote sent invalid data. Other WebSocket exceptions mean that the network failed.
            throw new FrameFaultException(RejectCode.Malformed, failure.Message, failure);
        }
    }

    protected override ValueTask WriteFrameAsync(ReadOnlyMemory<byte> frame, CancellationToken cancel) =>
        socket.SendAsync(frame, WebSocketMessageType.Binary, endOfMessage: true, cancel);

    protected override async ValueTask EndAsync(CancellationToken cancel) =>
        await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, cancel).ConfigureAwait(false);

    protected override void ReleaseResources()
    {
        _detector?.Dispose();
        socket.Abort();
        socket.Dispose();
        _ended.TrySetResult();
    }

    private const int RetainedBufferBytes = 256 << 10;
}
