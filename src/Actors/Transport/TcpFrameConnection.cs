using System.Buffers.Binary;
using System.Net.Sockets;
using Hhs.Actors.Telemetry;
using Hhs.Model;

namespace Hhs.Actors.Transport;

/// <summary>Frame connection over TCP. Each frame is prefixed with its length as four big-endian bytes.</summary>
/// <param name="socket">The connected socket.</param>
/// <param name="remote">See <see cref="Remote"/>.</param>
/// <param name="limits">The limits of the connection.</param>
/// <param name="ended">Called when an inbound connection has ended. Null for an outbound connection.</param>
internal sealed class TcpFrameConnection(Socket socket, string remote, ConnectionLimits limits, Action<TcpFrameConnection>? ended) : FramePump(limits)
{
    private readonly int _frameBytesMax = limits.FrameBytesMax;
    private readonly TimeSpan _patience = limits.RequestTimeout;
    private readonly NetworkStream _stream = new(socket);
    private CancellationTokenSource? _hurry;
    private bool _isSilent = ended is not null;   // On an inbound connection, the client must send first, within the timeout.

    // Buffers received bytes that have not been parsed yet, because one read can return several small frames.
    private readonly byte[] _arrived = new byte[ArrivedBytes];
    private int _used, _filled;

    // Collects frames, so that one write sends them together.
    private byte[] _batch = new byte[BatchKept];
    private int _batched;

    public override string Remote => remote;

    protected override async ValueTask<byte[]?> ReadFrameAsync(CancellationToken cancel)
    {
        _hurry ??= CancellationTokenSource.CreateLinkedTokenSource(cancel);
        try
        {
            if (_used == _filled)
            {
                if (_isSilent) _hurry.CancelAfter(_patience);
                (_used, _filled) = (0, await ReceiveAsync(_arrived).ConfigureAwait(false));
                if (_filled == 0) return null;
                if (_isSilent) _hurry.CancelAfter(Timeout.InfiniteTimeSpan);
                _isSilent = false;
            }
            uint length = BinaryPrimitives.ReadUInt32BigEndian(await ReadAsync(PrefixBytes).ConfigureAwait(false));
            if (length > _frameBytesMax) throw new FrameFaultException(RejectCode.OverLimit, $"a frame of more than {_frameBytesMax} bytes");
            return await ReadAsync((int)length).ConfigureAwait(false);
        }
        catch (OperationCanceledException late) when (!cancel.IsCancellationRequested)
        {
            if (_isSilent) SyncMetrics.ConnectionRefused("no frame in time");
            string why = _isSilent ? "connected, and sent nothing in time" : $"the rest of a frame did not arrive within {_patience.TotalSeconds} s";
            throw new FrameFaultException(RejectCode.TimedOut, why, late);
        }
    }

    // The buffer grows only as bytes arrive, so a large length prefix alone costs little memory.
    // The request timeout applies to each part of a frame. So a large frame can cross a slow link, but a stalled frame times out.
    private async ValueTask<byte[]> ReadAsync(int length)
    {
        byte[] bytes = new byte[Math.Min(length, PartBytes)];
        int have = Math.Min(length, _filled - _used);
        _arrived.AsSpan(_used, have).CopyTo(bytes);
        _used += have;
        if (have == length) return bytes;
        for (int partEnd = 0; have < length;)
        {
            if (have >= partEnd)
            {
                partEnd = have + PartBytes;
                _hurry!.CancelAfter(_patience);
            }
            if (have == bytes.Length) Array.Resize(ref bytes, (int)Math.Min(length, 2L * bytes.Length));
            int more = await ReceiveAsync(bytes.AsMemory(have)).ConfigureAwait(false);
            if (more == 0) throw new IOException("the connection ended in the middle of a frame");
            have += more;
        }
        _hurry!.CancelAfter(Timeout.InfiniteTimeSpan);
        return bytes;
    }

    private async ValueTask<int> ReceiveAsync(Memory<byte> to)
    {
        int received = await _stream.ReadAsync(to, _hurry!.Token).ConfigureAwait(false);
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
        if (_batch.Length > BatchKept) _batch = new byte[BatchKept];
    }

    protected override ValueTask EndAsync(CancellationToken cancel)
    {
        socket.Shutdown(SocketShutdown.Send);
        return ValueTask.CompletedTask;
    }

    protected override void Released()
    {
        socket.Close(0);
        _hurry?.Dispose();
        ended?.Invoke(this);
    }

    private const int PrefixBytes = 4;
    private const int ArrivedBytes = 4 << 10;
    private const int PartBytes = 64 << 10;
    private const int BatchKept = 4 << 10;
}
