using Hhs.Actors.Mesh;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>Computes the addresses that a node announces to trackers.</summary>
internal static class AnnouncedAddresses
{
    /// <summary>
    /// Returns the configured addresses, or else the listening addresses. Omits addresses that cannot be dialled, such as wildcard addresses and port 0.
    /// </summary>
    /// <param name="announce">The setting <c>hhs.announce</c>.</param>
    /// <param name="listening">The addresses that the listeners have bound.</param>
    public static IReadOnlyList<string> Of(IReadOnlyList<Uri> announce, IReadOnlyList<Uri> listening) => Of(announce, listening, []);

    /// <summary>Returns the node's dialable addresses, followed by its addresses at blind relays.</summary>
    internal static IReadOnlyList<string> Of(IReadOnlyList<Uri> announce, IReadOnlyList<Uri> listening, IReadOnlyList<PeerAddress> relayed) =>
        [.. (announce.Count > 0 ? announce : listening).Where(address =>
            !DialableAddresses.IsUnspecified(address)).Concat(relayed.Select(relay => relay.Endpoint))
            .Select(a => a.OriginalString.TrimEnd('/')).Where(DialAddress.IsValid).Distinct(StringComparer.Ordinal).Take(TrackerLimits.AddressesMax)];
}
