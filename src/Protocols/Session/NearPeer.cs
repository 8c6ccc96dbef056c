using Hhs.Model.Identity;
using Hhs.Protocols.Mux;

namespace Hhs.Protocols.Session;

/// <summary>A connected peer that knows attachments, and how near it is.</summary>
/// <param name="Key">Its key.</param>
/// <param name="IsThroughDoor">Whether a relay passes on what is said.</param>
/// <param name="RoundTrip">The shortest round trip; the longest time there is before the first.</param>
/// <param name="Rank">The rank in its hello.</param>
/// <param name="Instance">Half of the random number in its hello, which is new after each start; 0 from another node of a cluster.</param>
internal sealed record NearPeer(KeyId Key, bool IsThroughDoor, TimeSpan RoundTrip, CopyRank Rank, ulong Instance = 0)
{
    public bool IsRelay => Rank == CopyRank.Relay;
}
