using System.Net.WebSockets;

namespace Hhs.Actors.Transport;

/// <summary>WebSocket reader that detects when the remote has stopped responding without closing the connection.</summary>
/// <remarks>
/// The WebSocket sends pings. Its pongs queue behind unread frames while reading is paused, so silence counts only during a read.
/// The class counts timer ticks instead of reading a clock, so that a machine that was suspended or overloaded does not mistake its peers for dead.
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
        // A ping is sent after one interval, plus a delay of up to a quarter interval or one second. Its pong may take another interval.
        // Five checks together last longer than that.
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
