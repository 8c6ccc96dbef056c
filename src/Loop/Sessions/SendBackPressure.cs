namespace Hhs.Loop;

/// <summary>
/// Adds back-pressure to a connection such as a browser's WebSocket. Such a connection buffers without limit, and only reports its unsent bytes.
/// </summary>
/// <param name="unsentBytes">Returns the number of unsent bytes; 0 once the connection has closed.</param>
/// <param name="close">Closes the connection. It is called if too many bytes are unsent.</param>
internal sealed class SendBackPressure(Func<double> unsentBytes, Action<string> close)
{
    private Task _capacity = Task.CompletedTask;
    private int _waitingFrames;

    /// <summary>Reports that a frame was passed to the connection. The task completes when the buffer has capacity for more frames.</summary>
    public Task WaitForCapacityAsync()
    {
        double bytes = unsentBytes();
        if (_capacity.IsCompleted)
        {
            if (bytes <= LowWaterBytes) return _capacity;
            // Start one polling task that all waiting senders share.
            // A task per frame could exhaust memory: a peer that sends pings but never reads can make this side queue a hundred thousand replies.
            (_capacity, _waitingFrames) = (PollAsync(), 0);
        }
        if (bytes + (++_waitingFrames * FrameCost) > BytesMax) close("the peer does not read what it is sent");
        return _capacity;
    }

    private async Task PollAsync()
    {
        do await Task.Delay(PollInterval).ConfigureAwait(false);
        while (unsentBytes() > LowWaterBytes);
    }

    private const int LowWaterBytes = 256 << 10;
    private const int BytesMax = 64 << 20;
    private const double FrameCost = 256;   // The bytes that each queued frame counts for in addition to its size. Server nodes use the same value.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
}
