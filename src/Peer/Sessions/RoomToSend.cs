namespace Hhs.Peer.Sessions;

/// <summary>Back-pressure of a connection that takes all it is given, and only tells how much of that has not left.</summary>
/// <param name="unsent">Tells how many bytes; none when the connection is over.</param>
/// <param name="close">Ends the connection.</param>
internal sealed class RoomToSend(Func<double> unsent, Action<string> close)
{
    private Task _room = Task.CompletedTask;
    private int _waiting;

    /// <summary>A frame was given to the connection: done when there is room for more.</summary>
    public Task Sent()
    {
        double bytes = unsent();
        if (_room.IsCompleted)
        {
            if (bytes <= BytesMin) return _room;
            // One looks for all: a peer that reads nothing can have us answer a hundred thousand pings.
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
    private const double FrameCost = 256;   // as in a node's connections
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(20);
}
