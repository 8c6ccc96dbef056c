namespace Hhs.Protocols.PeerExchange;

/// <summary>Back-off for redialling disconnected members while one of their objects has too few peers.</summary>
/// <remarks>
/// Members are ranked: members that were connected before rank first, then members of objects without any peer.
/// The first eight are dialled as often as a configured peer. For the others, the delay grows with the square of the rank.
/// So this adds at most about 40 attempts a minute, regardless of the number of members.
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
        // Redial faster if this node has no public address, because then only its own dials can detect that the member is back.
        bool isQuick = !isPubliclyReachable && rank < QuickMembersMax && tries <= QuickTriesMax && QuickDelay * addresses < DefaultDelay;
        return Backoff.After(tries - 1, FirstDelay * addresses, isQuick ? QuickDelay * addresses : DefaultDelay);
    }

    private const int GroupSize = 8;
    private const int QuickMembersMax = 2;
    private const int QuickTriesMax = 12_000;   // These attempts last a little more than a day.
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan QuickDelay = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan DefaultDelay = TimeSpan.FromSeconds(30);
}
