using System.Buffers.Binary;
using System.Net.Sockets;
using Hhs.Actors.Transport;

namespace Hhs.Actors;

/// <summary>Frame connection over TCP. Each frame is prefixed with its length as four big-endian bytes.</summary>
/// <param name="socket">The connected socket.</param>
/// <param name="remote">See <see cref="Remote"/>.</param>
/// <param name="limits">The limits of the connection.</param>
/// <param name="ended">Called when an inbound connection has ended. Null for an outbound connection.</param>
internal sealed class TcpFrameConnection(Socket socket, string remote, ConnectionLimits limits, Action<TcpFrameConnection>? ended) : FramePump(limits)
{
    private readonly int _frameBytesMax = limits.FrameBytesMax;
    private readonly TimeSpan _readTimeout = limits.RequestTimeout;
    private readonly NetworkStream _stream = new(socket);
    private CancellationTokenSource? _readDeadline;
    // True on an inbound connection until the client has sent its first bytes. The client must send them within the read timeout.
    private bool _awaitsFirstBytes = ended is not null;

    // Buffers received bytes that have not been parsed yet, because one read can return several small frames.
    private readonly byte[] _readBuffer = new byte[ReadBufferBytes];
    private int _used, _filled;

    // Collects frames, so that one write sends them together.
    private byte[] _batch = new byte[RetainedBatchBytes];
    private int _batched;

    public override string Remote => remote;

    protected override async ValueTask<byte[]?> ReadFrameAsync(CancellationToken cancel)
    {
        _readDeadline ??= CancellationTokenSource.CreateLinkedTokenSource(cancel);
        try
        {
            if (_used == _filled)
            {
                if (_awaitsFirstBytes) _readDeadline.CancelAfter(_readTimeout);
                (_used, _filled) = (0, await ReceiveAsync(_readBuffer).ConfigureAwait(false));
                if (_filled == 0) return null;
                if (_awaitsFirstBytes) _readDeadline.CancelAfter(Timeout.InfiniteTimeSpan);
                _awaitsFirstBytes = false;
            }
            uint length = BinaryPrimitives.ReadUInt32BigEndian(await ReadAsync(PrefixBytes).ConfigureAwait(false));
            if (length > _frameBytesMax) throw new FrameFaultException(RejectCode.OverLimit, $"a frame of more than {_frameBytesMax} bytes");
            return await ReadAsync((int)length).ConfigureAwait(false);
        }
        catch (OperationCanceledException timeout) when (!cancel.IsCancellationRequested)
        {
            if (_awaitsFirstBytes) SyncMetrics.ConnectionRefused("no frame in time");
            string reason = _awaitsFirstBytes
                ? "connected, and sent nothing in time"
                : $"the rest of a frame did not arrive within {_readTimeout.TotalSeconds} s";
            throw new FrameFaultException(RejectCode.TimedOut, reason, timeout);
        }
    }

    // Reads exactly `length` bytes. The buffer grows only as bytes arrive, so a remote that merely announces a large frame uses little memory.
    // The timeout restarts for every 64 KiB. So a large frame can cross a slow network, but a stalled frame times out.
    private async ValueTask<byte[]> ReadAsync(int length)
    {
        byte[] bytes = new byte[Math.Min(length, PartBytes)];
        int filled = Math.Min(length, _filled - _used);
        _readBuffer.AsSpan(_used, filled).CopyTo(bytes);
        _used += filled;
        if (filled == length) return bytes;
        for (int partEnd = 0; filled < length;)
        {
            if (filled >= partEnd)
            {
                partEnd = filled + PartBytes;
                _readDeadline!.CancelAfter(_readTimeout);
            }
            if (filled == bytes.Length) Array.Resize(ref bytes, (int)Math.Min(length, 2L * bytes.Length));
            int received = await ReceiveAsync(bytes.AsMemory(filled)).ConfigureAwait(false);
            if (received == 0) throw new IOException("the connection ended in the middle of a frame");
            filled += received;
        }
        _readDeadline!.CancelAfter(Timeout.InfiniteTimeSpan);
        return bytes;
    }

    private async ValueTask<int> ReceiveAsync(Memory<byte> buffer)
    {
        int received = await _stream.ReadAsync(buffer, _readDeadline!.Token).ConfigureAwait(false);
        TransportMetrics.Received(received);
        return received;
    }

    protected override ValueTask WriteFrameAsync(ReadOnlyMemory<byte> frame, CancellationToken cancel)
    {
        int end = _batched + PrefixBytes + frame.Length;
        if (end > _batch.Length) Array.Resize(ref _batch, Math.Max(end, 2 * _batch.Length));
        BinaryPrimitives.WriteUInt32BigEndian(_batch.AsSpan(_batched), (uint)frame.Length);
        frame.Span.CopyTo(_batch.AsSpan(_batched + PrefixBytes));
        _batched = end;
        return ValueTask.CompletedTask;
    }

    protected override async ValueTask FlushAsync(CancellationToken cancel)
    {
        await _stream.WriteAsync(_batch.AsMemory(0, _batched), cancel).ConfigureAwait(false);
        _batched = 0;
        if (_batch.Length > RetainedBatchBytes) _batch = new byte[RetainedBatchBytes];
    }

    protected override ValueTask EndAsync(CancellationToken cancel)
    {
        socket.Shutdown(SocketShutdown.Send);
        return ValueTask.CompletedTask;
    }

    protected override void ReleaseResources()
    {
        socket.Close(0);
        _readDeadline?.Dispose();
        ended?.Invoke(this);
    }

    private const int PrefixBytes = 4;
    private const int ReadBufferBytes = 4 << 10;
    private const int PartBytes = 64 << 10;
    private const int RetainedBatchBytes = 4 << 10;
}
