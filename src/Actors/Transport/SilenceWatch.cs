using System.Net.WebSockets;

namespace Hhs.Actors.Transport;

/// <summary>WebSocket reader that detects when the remote has stopped responding without closing the connection.</summary>
/// <remarks>
/// The WebSocket sends pings. Its pongs queue behind unread frames while reading is paused, so silence counts only during a read.
/// The class counts timer ticks instead of reading a clock, so that a machine that was suspended or overloaded does not mistake its peers for dead.
/// </remarks>
internal sealed class SilenceWatch : IDisposable
{
    private readonly WebSocket _socket;
    private readonly WatchedStream _bytes;
    private readonly Action _gone;
    private readonly Timer _timer;
    private volatile bool _reading;
    private long _reads, _readsBefore;
    private int _silentLooks;

    /// <param name="socket">The WebSocket to read from.</param>
    /// <param name="bytes">The stream underneath the WebSocket.</param>
    /// <param name="keepAlive">The WebSocket's ping interval.</param>
    /// <param name="gone">Called on a timer thread when the remote has stopped responding.</param>
    public SilenceWatch(WebSocket socket, WatchedStream bytes, TimeSpan keepAlive, Action gone)
    {
        (_socket, _bytes, _gone) = (socket, bytes, gone);
        // A ping is sent after one interval, plus a delay of up to a quarter interval or one second. Its pong may take another interval.
        // Five checks together last longer than that.
        var lookEvery = (keepAlive / 2) + TimeSpan.FromMilliseconds(250);
        _timer = new(_ => Look(), null, lookEvery, lookEvery);
    }

    public async ValueTask<ValueWebSocketReceiveResult> ReceiveAsync(Memory<byte> to, CancellationToken cancel)
    {
        Interlocked.Increment(ref _reads);
        _reading = true;
        try
        {
            return await _socket.ReceiveAsync(to, cancel).ConfigureAwait(false);
        }
        finally
        {
            _reading = false;
        }
    }

    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        long reads = Interlocked.Read(ref _reads) + _bytes.Reads;
        _silentLooks = _reading && reads == _readsBefore ? _silentLooks + 1 : 0;
        _readsBefore = reads;
        if (_silentLooks == SilentLooksMax) _gone();
    }

    private const int SilentLooksMax = 5;
}
