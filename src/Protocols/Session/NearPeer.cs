namespace Hhs.Protocols;

/// <summary>A connected peer that supports attachments, with the data needed to choose the best peer to download from.</summary>
/// <param name="Key">The peer's key.</param>
/// <param name="IsThroughDoor">Whether the connection runs through a blind relay, which only forwards encrypted traffic.</param>
/// <param name="RoundTrip">The shortest measured round trip, or <see cref="TimeSpan.MaxValue"/> before the first measurement.</param>
/// <param name="Rank">How far the peer's copies of attachments may be relied on, as stated in its hello frame.</param>
/// <param name="Instance">
/// The low 64 bits of the peer's random instance id, which changes at each restart. It is 0 if another node of this cluster reported the peer.
/// </param>
internal sealed record NearPeer(KeyId Key, bool IsThroughDoor, TimeSpan RoundTrip, CopyRank Rank, ulong Instance = 0)
{
    public bool IsRelay => Rank == CopyRank.Relay;
}
