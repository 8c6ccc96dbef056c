namespace Hhs.Protocols;

/// <summary>Back-off for redialling disconnected peers. It applies while one of their objects has too few connected peers.</summary>
/// <remarks>
/// The caller ranks the disconnected peers. A peer ranks first if it was connected before, and next if one of its objects has no connected
/// peer. The first eight peers are dialled as often as a configured peer. For the others, the delay grows with the square of the rank.
/// So there are at most about 40 redials a minute, however many peers are known.
/// </remarks>
internal static class RedialBackoff
{
    /// <summary>Returns the delay after an unsuccessful dial.</summary>
    /// <param name="rank">The member's zero-based rank among the disconnected members.</param>
    /// <param name="tries">The number of consecutive unsuccessful dials, at least 1.</param>
    /// <param name="addresses">The number of addresses dialled in each attempt.</param>
    /// <param name="isPubliclyReachable">Whether the member could dial this node when it is back online.</param>
    public static TimeSpan Delay(int rank, int tries, int addresses, bool isPubliclyReachable)
    {
        int group = 1 + (rank / GroupSize);
        if (group > 1) return DefaultDelay * (group * group);
        // Redial faster if this node has no public address.
        // The other peer then cannot dial this node when it comes back online, so only this node's dials can restore the connection.
        bool isQuick = !isPubliclyReachable && rank < QuickMembersMax && tries <= QuickTriesMax && QuickDelay * addresses < DefaultDelay;
        return Backoff.After(tries - 1, FirstDelay * addresses, isQuick ? QuickDelay * addresses : DefaultDelay);
    }

    private const int GroupSize = 8;
    private const int QuickMembersMax = 2;
    // The number of failed dials after which fast redialling stops. At QuickDelay, that takes a little more than a day.
    private const int QuickTriesMax = 12_000;
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan QuickDelay = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan DefaultDelay = TimeSpan.FromSeconds(30);
}
