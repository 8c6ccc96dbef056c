using Hhs.Protocols.Bounds;

namespace Hhs.Protocols.Doors;

/// <summary>Pace of all that a relay passes on, in which every connection has an equal share.</summary>
/// <remarks>Where there is more than may pass, connections take turns. A connection within its share does not wait for the others.</remarks>
/// <param name="bytesPerSecond">Bytes in a second, of all together.</param>
internal sealed class RelayedBandwidth(int bytesPerSecond)
{
    private readonly Pace _all = new(AtOnce);
    private int _connections;

    /// <summary>A connection begins; answers its share.</summary>
    public Pace Enter()
    {
        _connections++;
        return new(AtOnce);
    }

    /// <summary>A connection is over.</summary>
    public void Leave() => _connections--;

    /// <summary>Counts what a connection has to pass on; answers how long that waits.</summary>
    public TimeSpan Take(Pace share, int bytes, TimeSpan now)
    {
        var cost = TimeSpan.FromSeconds(bytes / (double)bytesPerSecond);
        _all.Spend(cost, now);
        share.Spend(cost * _connections, now);
        return share.IsOverdrawn(now) && _all.IsOverdrawn(now) ? _all.NextAt - now : TimeSpan.Zero;
    }

    /// <summary>Bytes that take no longer than this pass without a pause.</summary>
    public static readonly TimeSpan AtOnce = TimeSpan.FromMilliseconds(20);
}
