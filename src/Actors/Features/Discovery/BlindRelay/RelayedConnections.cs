using System.Diagnostics;
using System.Net.WebSockets;
using Hhs.Actors.Transport;
using Hhs.Protocols.Bounds;
using Hhs.Protocols.Doors;

namespace Hhs.Actors.BlindRelay;

/// <summary>Forwarder of a blind relay. Copies messages between two WebSockets without inspecting or changing them.</summary>
/// <remarks>It reads from one side only as fast as the other side accepts data. At the bandwidth limit, the connections share the bandwidth fairly.</remarks>
/// <param name="bytesPerSecond">The bandwidth limit of all connections together, in bytes per second.</param>
/// <param name="keepAlive">The interval at which each end is pinged.</param>
internal sealed class RelayedConnections(int bytesPerSecond, TimeSpan keepAlive)
{
    private readonly RelayedBandwidth _pace = new(bytesPerSecond);
    private readonly Lock _lock = new();
    private readonly long _started = Stopwatch.GetTimestamp();

    /// <summary>Forwards messages in both directions until one end closes or stops responding.</summary>
    public async Task RunAsync((WebSocket Socket, WatchedStream Bytes) one, (WebSocket Socket, WatchedStream Bytes) other)
    {
        using var end = new CancellationTokenSource();
        // The callback can run after the source has been disposed. Cancel would then throw on a timer thread and terminate the process, so use CancelAsync.
        void Gone() => _ = end.CancelAsync();
        using SilenceWatch fromOne = new(one.Socket, one.Bytes, keepAlive, Gone), fromOther = new(other.Socket, other.Bytes, keepAlive, Gone);
        Pace share;
        lock (_lock) share = _pace.Enter();
        Task there = PassAsync(fromOne, other.Socket, share, end.Token), back = PassAsync(fromOther, one.Socket, share, end.Token);
        await Task.WhenAny(there, back).ConfigureAwait(false);
        end.CancelAfter(ClosingMax);   // The other end has been sent a close frame, but may still have data to send.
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
            // One end has failed. The close frame below notifies the receiving end.
        }
        await to.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private const int TurnBytes = 64 << 10;
    private static readonly TimeSpan ClosingMax = TimeSpan.FromSeconds(5);
}
