namespace Hhs.Peer.Sessions;

/// <summary>Back-pressure for a connection that buffers without limit and only reports its unsent bytes, such as a browser's WebSocket.</summary>
/// <param name="unsent">Returns the number of unsent bytes; 0 once the connection has closed.</param>
/// <param name="close">Closes the connection, which happens if the buffer exceeds its limit.</param>
internal sealed class RoomToSend(Func<double> unsent, Action<string> close)
{
    private Task _room = Task.CompletedTask;
    private int _waiting;

    /// <summary>Reports that a frame was passed to the connection. The task completes when the buffer has capacity for more frames.</summary>
    public Task Sent()
    {
        double bytes = unsent();
        if (_room.IsCompleted)
        {
            if (bytes <= BytesMin) return _room;
            // All senders share one polling task, because a peer that reads nothing can make this side answer a hundred thousand pings.
            (_room, _waiting) = (WaitAsync(), 0);
        }
        if (bytes + (++_waiting * FrameCost) > BytesMax) close("the peer does not read what it is sent");
        return _room;
    }

    private async Task WaitAsync()
    {
        do await Task.Delay(LookAgain).ConfigureAwait(false);
        while (unsent() > BytesMin);
    }

    private const int BytesMin = 256 << 10;
    private const int BytesMax = 64 << 20;
    private const double FrameCost = 256;   // The overhead in bytes that is counted for each frame, as in a node's connections.
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(20);
}
