using Hhs.Actors.Mesh;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>Computes the addresses that this node shares through peer exchange.</summary>
internal static class ExchangeAddresses
{
    /// <summary>
    /// Returns the addresses at which peers can dial this node: its relayed addresses, followed by the configured addresses or else the listening addresses.
    /// </summary>
    /// <param name="announce">The setting <c>hhs.announce</c>.</param>
    /// <param name="listening">The addresses that the listeners have bound.</param>
    /// <param name="relayed">This node's addresses at blind relays.</param>
    /// <param name="networks">The networks that this machine is in.</param>
    public static IReadOnlyList<string> Addresses(
        IReadOnlyList<Uri> announce, IReadOnlyList<Uri> listening, IReadOnlyList<PeerAddress> relayed, IReadOnlyList<AddressRange> networks) =>
    [
        .. relayed.Select(relay =>
            relay.Endpoint).Take(RelayedMax).Concat((announce.Count > 0 ? announce : listening).SelectMany(address => Expand(address, networks)))
            .Select(address => address.OriginalString.TrimEnd('/')).Where(ReportedAddress.MayBeShared).Distinct(StringComparer.Ordinal)
            .Take(Introduction.AddressesMax),
    ];

    // Expands a wildcard listening address, such as 0.0.0.0, into the machine's actual addresses.
    // For a wildcard TLS address the result is empty, because a TLS listener can be dialled only by the names in its certificate.
    private static IReadOnlyList<Uri> Expand(Uri listening, IReadOnlyList<AddressRange> networks)
    {
        if (!DialableAddresses.IsUnspecified(listening)) return [listening];
        return listening.Scheme == "wss" ? [] : DialableAddresses.ExpandWildcard(listening, networks);
    }

    private const int RelayedMax = 2;
}
