using System.Buffers;
using System.Buffers.Binary;
using System.Net.Security;
using System.Net.Sockets;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace Hhs.Cluster;

/// <summary>An authenticated TLS connection to another node, which sends and receives Akka's frames.</summary>
/// <remarks>
/// A frame is a four-byte little-endian length and the payload, as in Akka's own transport.
/// The send queue is bounded. When it is full, <see cref="Write"/> returns false, and Akka retries later.
/// A graceful close sends the queued frames, then reads until the other side closes or a timeout expires. An abrupt close would lose sent frames.
/// </remarks>
internal sealed class TlsAssociation : AssociationHandle
{
    private readonly Socket _socket;
    private readonly SslStream _stream;
    private readonly int _frameBytesMax;
    private readonly TimeSpan _flushTimeout;
    private readonly Action<TlsAssociation> _ended;
    // The frames that wait to be sent. The channel is unbounded, because the Write method limits the total size in bytes instead.
    private readonly Channel<ByteString> _outbound = Channel.CreateUnbounded<ByteString>(new() { SingleReader = true });
    private readonly CancellationTokenSource _aborted = new();
    private readonly TaskCompletionSource _whenEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _queuedBytes;
    private int _closing, _closed;

    public TlsAssociation(Address local, Address remote, Socket socket, SslStream stream, int frameBytesMax,
        TimeSpan flushTimeout, Action<TlsAssociation> ended)
        : base(local, remote) => (_socket, _stream, _frameBytesMax, _flushTimeout, _ended) = (socket, stream, frameBytesMax, flushTimeout, ended);

    /// <summary>Completes when the connection is closed.</summary>
    public Task Ended => _whenEnded.Task;

    /// <summary>Starts the send and receive loops. Receiving begins when Akka has registered a listener.</summary>
    public void Start()
    {
        _ = WriteAsync();
        _ = ReadAsync();
    }

    public override bool Write(ByteString payload)
    {
        if (Interlocked.Read(ref _queuedBytes) > QueuedBytesMax) return false;
        Interlocked.Add(ref _queuedBytes, payload.Length);
        return _outbound.Writer.TryWrite(payload);
    }

    [Obsolete("Akka calls it; it is obsolete there.")]
    public override void Disassociate() => CloseGracefully();

    /// <summary>Closes the connection gracefully, after sending the queued frames.</summary>
    public void CloseGracefully()
    {
        if (Interlocked.Exchange(ref _closing, 1) != 0) return;
        _outbound.Writer.TryComplete();
        _aborted.CancelAfter(_flushTimeout);
    }

    private async Task ReadAsync()
    {
        IHandleEventListener? listener = null;
        try
        {
            listener = await ReadHandlerSource.Task.WaitAsync(_aborted.Token).ConfigureAwait(false);
            var header = new byte[HeaderBytes];
            while (true)
            {
                await _stream.ReadExactlyAsync(header, _aborted.Token).ConfigureAwait(false);
                int length = BinaryPrimitives.ReadInt32LittleEndian(header);
                if (length < 0 || length > _frameBytesMax) throw new InvalidDataException($"a frame of {length} bytes");
                var payload = new byte[length];
                await _stream.ReadExactlyAsync(payload, _aborted.Token).ConfigureAwait(false);
                if (length > 0 && Volatile.Read(ref _closing) == 0) listener.Notify(new InboundPayload(UnsafeByteOperations.UnsafeWrap(payload)));
            }
        }
        catch (Exception)   // Any failure ends the connection.
        {
            Close();
            listener?.Notify(new Disassociated(DisassociateInfo.Unknown));
        }
    }

    private async Task WriteAsync()
    {
        var batch = new ArrayBufferWriter<byte>(BatchBytes);
        try
        {
            while (await _outbound.Reader.WaitToReadAsync(_aborted.Token).ConfigureAwait(false))
            {
                while (batch.WrittenCount < BatchBytes && _outbound.Reader.TryRead(out var payload)) Put(payload, batch);
                await _stream.WriteAsync(batch.WrittenMemory, _aborted.Token).ConfigureAwait(false);
                if (batch.Capacity > RetainedBufferBytesMax) batch = new(BatchBytes);
                else batch.ResetWrittenCount();
            }
            await _stream.ShutdownAsync().WaitAsync(_aborted.Token).ConfigureAwait(false);
            _socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception)
        {
            Close();
        }
    }

    private void Put(ByteString payload, ArrayBufferWriter<byte> batch)
    {
        BinaryPrimitives.WriteInt32LittleEndian(batch.GetSpan(HeaderBytes), payload.Length);
        batch.Advance(HeaderBytes);
        batch.Write(payload.Span);
        Interlocked.Add(ref _queuedBytes, -payload.Length);
    }

    private void Close()
    {
        if (Interlocked.Exchange(ref _closed, 1) != 0) return;
        Volatile.Write(ref _closing, 1);
        _outbound.Writer.TryComplete();
        _aborted.Cancel();
        _stream.Dispose();   // This also closes the socket.
        _ended(this);
        _whenEnded.TrySetResult();
    }

    private const int HeaderBytes = 4, BatchBytes = 64 * 1024, RetainedBufferBytesMax = 1024 * 1024;
    private const long QueuedBytesMax = 4 * 1024 * 1024;
}
