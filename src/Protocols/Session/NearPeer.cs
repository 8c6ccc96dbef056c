using Hhs.Model.Identity;
using Hhs.Protocols.Mux;

namespace Hhs.Protocols.Session;

/// <summary>A connected peer that knows attachments, and how near it is.</summary>
/// <param name="Key">Its key.</param>
/// <param name="IsThroughDoor">Whether a relay passes on what is said.</param>
/// <param name="RoundTrip">The shortest round trip; the longest time there is before the first.</param>
/// <param name="Rank">The rank in its hello.</param>
internal sealed record NearPeer(KeyId Key, bool IsThroughDoor, TimeSpan RoundTrip, CopyRank Rank);
