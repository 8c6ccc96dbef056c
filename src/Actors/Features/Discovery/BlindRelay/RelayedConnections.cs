using System.Diagnostics;
using System.Net.WebSockets;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>Forwarder of a blind relay. Copies messages between two WebSockets without inspecting or changing them.</summary>
/// <remarks>It reads from one side only as fast as the other side accepts data. At the bandwidth limit, the connections share the bandwidth fairly.</remarks>
/// <param name="bytesPerSecond">The bandwidth limit of all connections together, in bytes per second.</param>
/// <param name="keepAlive">The interval at which each end is pinged.</param>
internal sealed class RelayedConnections(int bytesPerSecond, TimeSpan keepAlive)
{
    private readonly RelayedBandwidth _bandwidth = new(bytesPerSecond);
    private readonly Lock _lock = new();
    private readonly long _started = Stopwatch.GetTimestamp();

    /// <summary>Forwards messages in both directions until one end closes or stops responding.</summary>
    public async Task RunAsync((WebSocket Socket, ReadCountingStream Bytes) one, (WebSocket Socket, ReadCountingStream Bytes) other)
    {
        using var end = new CancellationTokenSource();
        // Use CancelAsync, because this callback can run after `end` has been disposed. Cancel would then throw on a timer thread and terminate the process.
        void OnDead() => _ = end.CancelAsync();
        using DeadPeerDetector fromOne = new(one.Socket, one.Bytes, keepAlive, OnDead), fromOther = new(other.Socket, other.Bytes, keepAlive, OnDead);
        TokenBucket share;
        lock (_lock) share = _bandwidth.AddConnection();
        Task forward = ForwardAsync(fromOne, other.Socket, share, end.Token), backward = ForwardAsync(fromOther, one.Socket, share, end.Token);
        await Task.WhenAny(forward, backward).ConfigureAwait(false);
        end.CancelAfter(CloseTimeout);   // One direction has ended. Give the other direction a short time to deliver its remaining data.
        await Task.WhenAll(forward, backward).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock) _bandwidth.RemoveConnection();
    }

    private async Task ForwardAsync(DeadPeerDetector from, WebSocket to, TokenBucket share, CancellationToken cancel)
    {
        byte[] buffer = new byte[ChunkBytes];
        try
        {
            while (await from.ReceiveAsync(buffer, cancel).ConfigureAwait(false) is { MessageType: not WebSocketMessageType.Close } part)
            {
                TimeSpan wait;
                lock (_lock) wait = _bandwidth.Take(share, part.Count, Stopwatch.GetElapsedTime(_started));
                if (wait > TimeSpan.Zero) await Task.Delay(wait, cancel).ConfigureAwait(false);
                await to.SendAsync(buffer.AsMemory(0, part.Count), part.MessageType, part.EndOfMessage, cancel).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is WebSocketException or OperationCanceledException or IOException or ObjectDisposedException)
        {
            // One of the two WebSockets has failed. The code below still tries to send a close frame to the destination socket.
        }
        await to.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private const int ChunkBytes = 64 << 10;
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);
}
