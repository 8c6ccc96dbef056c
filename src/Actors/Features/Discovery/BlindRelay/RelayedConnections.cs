using System.Diagnostics;
using System.Net.WebSockets;
using Hhs.Actors.Transport;
using Hhs.Protocols.Bounds;
using Hhs.Protocols.Doors;

namespace Hhs.Actors.BlindRelay;

/// <summary>Passage of a relay: hands the messages of two WebSockets from one to the other, unchanged and unread.</summary>
/// <remarks>It reads from one side only as fast as the other takes. Where there is more than may pass, connections take turns.</remarks>
/// <param name="bytesPerSecond">Bytes in a second, of all together.</param>
/// <param name="keepAlive">How often each end is pinged.</param>
internal sealed class RelayedConnections(int bytesPerSecond, TimeSpan keepAlive)
{
    private readonly RelayedBandwidth _pace = new(bytesPerSecond);
    private readonly Lock _lock = new();
    private readonly long _started = Stopwatch.GetTimestamp();

    /// <summary>Passes messages on until one end closes, or is gone.</summary>
    public async Task RunAsync((WebSocket Socket, WatchedStream Bytes) one, (WebSocket Socket, WatchedStream Bytes) other)
    {
        using var end = new CancellationTokenSource();
        // A watch can call after the end. Cancel would then throw on a timer's thread, which ends the process.
        void Gone() => _ = end.CancelAsync();
        using SilenceWatch fromOne = new(one.Socket, one.Bytes, keepAlive, Gone), fromOther = new(other.Socket, other.Bytes, keepAlive, Gone);
        Pace share;
        lock (_lock) share = _pace.Enter();
        Task there = PassAsync(fromOne, other.Socket, share, end.Token), back = PassAsync(fromOther, one.Socket, share, end.Token);
        await Task.WhenAny(there, back).ConfigureAwait(false);
        end.CancelAfter(ClosingMax);   // the other end has heard that it is over, and may have something to say still
        await Task.WhenAll(there, back).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock) _pace.Leave();
    }

    private async Task PassAsync(SilenceWatch from, WebSocket to, Pace share, CancellationToken cancel)
    {
        byte[] buffer = new byte[TurnBytes];
        try
        {
            while (await from.ReceiveAsync(buffer, cancel).ConfigureAwait(false) is { MessageType: not WebSocketMessageType.Close } part)
            {
                TimeSpan wait;
                lock (_lock) wait = _pace.Take(share, part.Count, Stopwatch.GetElapsedTime(_started));
                if (wait > TimeSpan.Zero) await Task.Delay(wait, cancel).ConfigureAwait(false);
                await to.SendAsync(buffer.AsMemory(0, part.Count), part.MessageType, part.EndOfMessage, cancel).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is WebSocketException or OperationCanceledException or IOException or ObjectDisposedException)
        {
            // That end is gone, and the other is told.
        }
        await to.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private const int TurnBytes = 64 << 10;
    private static readonly TimeSpan ClosingMax = TimeSpan.FromSeconds(5);
}
