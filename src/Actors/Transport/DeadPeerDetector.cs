using System.Net.WebSockets;

namespace Hhs.Actors;

/// <summary>WebSocket reader that detects when the remote has stopped responding without closing the connection.</summary>
/// <remarks>
/// The WebSocket sends pings, and the remote counts as dead if nothing arrives for a while.
/// Only time spent in a read counts, because the replies to the pings cannot be seen while this side has paused reading.
/// Time is measured in timer ticks and not with a clock.
/// So a machine that was suspended or overloaded does not mistake its own pause for silence of the remote.
/// </remarks>
internal sealed class DeadPeerDetector : IDisposable
{
    private readonly WebSocket _socket;
    private readonly ReadCountingStream _stream;
    private readonly Action _onDead;
    private readonly Timer _timer;
    private volatile bool _reading;
    private long _reads, _readsBefore;
    private int _silentChecks;

    /// <param name="socket">The WebSocket to read from.</param>
    /// <param name="stream">The stream underneath the WebSocket.</param>
    /// <param name="keepAlive">The WebSocket's ping interval.</param>
    /// <param name="onDead">Called on a timer thread when the remote has stopped responding.</param>
    public DeadPeerDetector(WebSocket socket, ReadCountingStream stream, TimeSpan keepAlive, Action onDead)
    {
        (_socket, _stream, _onDead) = (socket, stream, onDead);
        // The remote counts as dead after five checks in a row without data. Five checks take 2.5 times `keepAlive`, plus 1.25 seconds.
        // That leaves one `keepAlive` until the next ping and another for its reply. The rest covers a late ping, which can be up to one second late.
        var checkInterval = (keepAlive / 2) + TimeSpan.FromMilliseconds(250);
        _timer = new(_ => Check(), null, checkInterval, checkInterval);
    }

    public async ValueTask<ValueWebSocketReceiveResult> ReceiveAsync(Memory<byte> buffer, CancellationToken cancel)
    {
        Interlocked.Increment(ref _reads);
        _reading = true;
        try
        {
            return await _socket.ReceiveAsync(buffer, cancel).ConfigureAwait(false);
        }
        finally
        {
            _reading = false;
        }
    }

    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        long reads = Interlocked.Read(ref _reads) + _stream.Reads;
        _silentChecks = _reading && reads == _readsBefore ? _silentChecks + 1 : 0;
        _readsBefore = reads;
        if (_silentChecks == SilentChecksMax) _onDead();
    }

    private const int SilentChecksMax = 5;
}
