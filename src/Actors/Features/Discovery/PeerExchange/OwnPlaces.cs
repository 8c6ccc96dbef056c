using Hhs.Actors.Mesh;
using Hhs.Actors.Transport;
using Hhs.Protocols.PeerExchange;

namespace Hhs.Actors.PeerExchange;

/// <summary>Addresses at which members can dial this node.</summary>
internal static class OwnPlaces
{
    /// <summary>Where members can dial the node: through relays, at the addresses that were set, or else at those that it listens on.</summary>
    /// <param name="announce">The setting <c>hhs.announce</c>.</param>
    /// <param name="listening">The addresses really bound.</param>
    /// <param name="doors">Where relays pass callers on to it.</param>
    /// <param name="networks">The networks that the machine is in.</param>
    public static IReadOnlyList<string> Addresses(
        IReadOnlyList<Uri> announce, IReadOnlyList<Uri> listening, IReadOnlyList<PeerAddress> doors, IReadOnlyList<AddressRange> networks) =>
    [
        .. doors.Select(door => door.Endpoint).Take(DoorsMax).Concat((announce.Count > 0 ? announce : listening).SelectMany(address => Each(address, networks)))
            .Select(address => address.OriginalString.TrimEnd('/')).Where(ToldAddress.MayBeTold).Distinct(StringComparer.Ordinal)
            .Take(Introduction.AddressesMax),
    ];

    // Who listens on all addresses of the machine can be dialled at each; with TLS at those names alone that are in the certificate.
    private static IReadOnlyList<Uri> Each(Uri listening, IReadOnlyList<AddressRange> networks)
    {
        if (!DialableAddresses.IsUnspecified(listening)) return [listening];
        return listening.Scheme == "wss" ? [] : DialableAddresses.InNetworks(listening, networks);
    }

    private const int DoorsMax = 2;
}
