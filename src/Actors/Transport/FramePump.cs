using System.Net;
using System.Threading.Channels;
using Akka.Actor;
using Hhs.Actors.Transport;

namespace Hhs.Actors;

/// <summary>Base class of frame connections. Runs a read loop with a receive window, and a write loop with a bounded send queue.</summary>
/// <remarks>
/// Each transport implements the reading and writing of frames.
/// Start, Send, Consumed and Close may be called in any order and from any thread.
/// They may also be called after the connection has ended, because the owner learns of the end only later.
/// </remarks>
internal abstract class FramePump(ConnectionLimits limits) : IFrameConnection
{
    private readonly Channel<ReadOnlyMemory<byte>> _outgoing = Channel.CreateUnbounded<ReadOnlyMemory<byte>>(new() { SingleReader = true });
    // This token source is never disposed, because Close may use it even after the connection has ended.
    // That leaks nothing, as a cancelled source holds no resources.
    private readonly CancellationTokenSource _ended = new();
    private readonly SemaphoreSlim _windowAvailable = new(0);
    private IActorRef _owner = ActorRefs.Nobody;
    private long _unsent;
    private long _unconsumed;
    private ConnectionClosed? _closeReason;

    public abstract string Remote { get; }

    /// <summary>The local IP address of the connection, or null if it is unknown.</summary>
    public IPAddress? Local { get; init; }

    public bool IsStranded => Local is { } own && !LocalAddresses.Has(own);

    public bool IsPaused => Interlocked.Read(ref _unconsumed) > limits.ReceiveWindowBytes;

    /// <summary>Reads the next complete frame. Returns null at the end of the connection.</summary>
    /// <remarks>
    /// An implementation must count received bytes in the metrics as they arrive, and not once per frame, because a large frame can take a long time.
    /// </remarks>
    /// <exception cref="FrameFaultException">The remote violated the transport protocol.</exception>
    protected abstract ValueTask<byte[]?> ReadFrameAsync(CancellationToken cancel);

    protected abstract ValueTask WriteFrameAsync(ReadOnlyMemory<byte> frame, CancellationToken cancel);

    /// <summary>Sends any frames that the transport has buffered.</summary>
    protected virtual ValueTask FlushAsync(CancellationToken cancel) => ValueTask.CompletedTask;

    /// <summary>Closes the connection gracefully. May wait briefly for the remote to close its side.</summary>
    protected abstract ValueTask EndAsync(CancellationToken cancel);

    /// <summary>Releases the socket. Called after both loops have ended.</summary>
    protected abstract void ReleaseResources();

    public void Start(IActorRef owner)
    {
        _owner = owner;
        _ = RunAsync();
    }

    public void Send(ReadOnlyMemory<byte> frame)
    {
        if (Interlocked.Add(ref _unsent, frame.Length + FrameOverheadBytes) <= limits.SendQueueBytesMax)
        {
            _outgoing.Writer.TryWrite(frame);
            return;
        }
        BeginClose(new("the remote reads too slowly: the send queue is full", RejectCode.OverLimit));
        _ = _ended.CancelAsync();
    }

    public void Consumed(int bytes, int frames = 1)
    {
        long freed = bytes + ((long)frames * FrameOverheadBytes), remaining = Interlocked.Add(ref _unconsumed, -freed);
        if (remaining <= limits.ReceiveWindowBytes && remaining + freed > limits.ReceiveWindowBytes) _windowAvailable.Release();
    }

    public void Close(string reason)
    {
        BeginClose(new(reason));
        // Abort after a grace period. Otherwise a remote that does not read the queued frames would keep the connection open forever.
        _ended.CancelAfter(CloseGrace);
    }

    // Records why the connection closes, and accepts no more frames for sending. If this is called several times, the first reason is kept.
    private void BeginClose(ConnectionClosed reason)
    {
        Interlocked.CompareExchange(ref _closeReason, reason, null);
        _outgoing.Writer.TryComplete();
    }

    private async Task RunAsync()
    {
        var reading = ReadLoopAsync();
        var writing = WriteLoopAsync();
        await Task.WhenAny(reading, writing).ConfigureAwait(false);
        if (writing.IsCompletedSuccessfully && !reading.IsCompleted) _ended.CancelAfter(CloseGrace);
        else await _ended.CancelAsync().ConfigureAwait(false);
        var failure = await FailureOf(reading).ConfigureAwait(false) ?? await FailureOf(writing).ConfigureAwait(false);
        await _ended.CancelAsync().ConfigureAwait(false);
        BeginClose(failure ?? new("closed by the remote"));
        ReleaseResources();
        _owner.Tell(_closeReason!);
    }

    private async Task ReadLoopAsync()
    {
        while (await ReadFrameAsync(_ended.Token).ConfigureAwait(false) is { } frame)
        {
            bool full = Interlocked.Add(ref _unconsumed, frame.Length + FrameOverheadBytes) > limits.ReceiveWindowBytes;
            _owner.Tell(new FrameReceived(frame));
            // Pause reading while too many received bytes are unprocessed.
            // Check IsPaused again after each wait, because the semaphore may hold a leftover signal from an earlier pause.
            while (full && IsPaused) await _windowAvailable.WaitAsync(_ended.Token).ConfigureAwait(false);
        }
    }

    private async Task WriteLoopAsync()
    {
        var reader = _outgoing.Reader;
        while (await reader.WaitToReadAsync(_ended.Token).ConfigureAwait(false))
        {
            int sent = 0, frames = 0;
            while (sent < FlushThresholdBytes && reader.TryRead(out var frame))
            {
                await WriteFrameAsync(frame, _ended.Token).ConfigureAwait(false);
                sent += frame.Length;
                frames++;
            }
            await FlushAsync(_ended.Token).ConfigureAwait(false);
            TransportMetrics.Sent(sent);
            Interlocked.Add(ref _unsent, -(sent + ((long)frames * FrameOverheadBytes)));
            _owner.Tell(new FramesSent(sent));
        }
        await EndAsync(_ended.Token).ConfigureAwait(false);
    }

    private static async Task<ConnectionClosed?> FailureOf(Task loop)
    {
        try
        {
            await loop.ConfigureAwait(false);
            return null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
        catch (FrameFaultException fault)
        {
            return new(fault.Message, fault.Code);
        }
        catch (Exception failure)   // Any exception from the socket ends only this connection.
        {
            return new(failure.Message);
        }
    }

    // The number of bytes that each frame adds to the send and receive limits, on top of its size.
    // Without this charge, an unlimited number of empty frames could pile up in queues.
    private const int FrameOverheadBytes = 256;
    private const int FlushThresholdBytes = 64 << 10;
    private static readonly TimeSpan CloseGrace = TimeSpan.FromSeconds(2);
}

/// <summary>Thrown when the remote violates the transport protocol.</summary>
internal sealed class FrameFaultException(RejectCode code, string message, Exception? inner = null) : Exception(message, inner)
{
    public RejectCode Code { get; } = code;
}
