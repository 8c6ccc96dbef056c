namespace Hhs.Protocols.PeerExchange;

/// <summary>Back-off for members who are away while an object of theirs has too few peers.</summary>
/// <remarks>
/// Members are ranked. The first eight are dialled as often as a named peer, and the pauses of the others grow with the square of the rank.
/// So this adds about 40 tries a minute at most, however many there are. First come those met before, then those of objects without a peer.
/// </remarks>
internal static class RedialPace
{
    /// <summary>The pause after a dial that has led to no connection.</summary>
    /// <param name="rank">The member's place among those who are away, from 0.</param>
    /// <param name="tries">Dials in a row that have led to nothing, from 1.</param>
    /// <param name="addresses">Addresses that are dialled each time.</param>
    /// <param name="canBeCalled">Whether the member could dial this node on coming back.</param>
    public static TimeSpan Pause(int rank, int tries, int addresses, bool canBeCalled)
    {
        int group = 1 + (rank / GroupSize);
        if (group > 1) return Usual * (group * group);
        // Without an address of this node, only its own dials can show that the member is back.
        bool isQuick = !canBeCalled && rank < QuickMembersMax && tries <= QuickTriesMax && Quick * addresses < Usual;
        return Backoff.After(tries - 1, First * addresses, isQuick ? Quick * addresses : Usual);
    }

    private const int GroupSize = 8;
    private const int QuickMembersMax = 2;
    private const int QuickTriesMax = 12_000;   // a day and a little more
    private static readonly TimeSpan First = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Quick = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan Usual = TimeSpan.FromSeconds(30);
}
