namespace Hhs.Protocols;

/// <summary>Bandwidth limiter of a blind relay, which gives every connection an equal share.</summary>
/// <remarks>A connection is delayed only if it exceeds its own share while the total also exceeds the limit.</remarks>
/// <param name="bytesPerSecond">The total bandwidth of all connections.</param>
internal sealed class RelayedBandwidth(int bytesPerSecond)
{
    private readonly TokenBucket _total = new(Burst);
    private int _connections;

    /// <summary>Registers a new connection and returns the token bucket for its share.</summary>
    public TokenBucket AddConnection()
    {
        _connections++;
        return new(Burst);
    }

    /// <summary>Records that a connection has ended.</summary>
    public void RemoveConnection() => _connections--;

    /// <summary>Counts bytes that a connection is about to forward, and returns how long the connection must wait first.</summary>
    public TimeSpan Take(TokenBucket share, int bytes, TimeSpan now)
    {
        var cost = TimeSpan.FromSeconds(bytes / (double)bytesPerSecond);
        _total.Spend(cost, now);
        share.Spend(cost * _connections, now);
        return share.IsOverdrawn(now) && _total.IsOverdrawn(now) ? _total.NextAt - now : TimeSpan.Zero;
    }

    /// <summary>
    /// The allowed burst, as a duration. The number of bytes that the configured bandwidth carries in this time may be forwarded without delay.
    /// </summary>
    public static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(20);
}
