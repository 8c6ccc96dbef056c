using Hhs.Model.Identity;
using Hhs.Protocols.Mux;

namespace Hhs.Protocols.Session;

/// <summary>A connected peer that supports attachments, with the data needed to choose the best source.</summary>
/// <param name="Key">The peer's key.</param>
/// <param name="IsThroughDoor">Whether the connection runs through a blind relay.</param>
/// <param name="RoundTrip">The shortest measured round trip, or <see cref="TimeSpan.MaxValue"/> before the first measurement.</param>
/// <param name="Rank">The rank from the peer's hello frame.</param>
/// <param name="Instance">
/// Half of the random id in the peer's hello frame, which changes at each restart. It is 0 if reported by another cluster node.
/// </param>
internal sealed record NearPeer(KeyId Key, bool IsThroughDoor, TimeSpan RoundTrip, CopyRank Rank, ulong Instance = 0)
{
    public bool IsRelay => Rank == CopyRank.Relay;
}
