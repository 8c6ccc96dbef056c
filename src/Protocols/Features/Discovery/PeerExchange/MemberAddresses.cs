using Hhs.Model.Identity;
using Hhs.Protocols.Doors;

namespace Hhs.Protocols.PeerExchange;

/// <summary>An address at which to dial a member.</summary>
/// <param name="Address">The address.</param>
/// <param name="Source">The source of the address. The dial counts against that source's quota.</param>
/// <param name="IsDoor">Whether the address leads through a blind relay.</param>
internal readonly record struct MemberAddress(string Address, KeyId Source, bool IsDoor);

/// <summary>
/// Chooses the addresses at which to dial a member: the reported addresses, and the member's doors (relay addresses) at this node's relays.
/// </summary>
/// <remarks>
/// A door keeps its name when its relay's address changes, and two networks may know the same relay by different addresses.
/// So a reported door is also tried at this node's own relays. A door that is already at one of those relays is tried only there.
/// </remarks>
internal static class MemberAddresses
{
    /// <summary>Returns the addresses, with relay addresses first. Each is attributed to its best source: this node, then the member, then others.</summary>
    /// <param name="member">The member.</param>
    /// <param name="self">This node's key id.</param>
    /// <param name="own">This node's own addresses, including those at relays.</param>
    /// <param name="networks">The networks that this machine is in.</param>
    public static IReadOnlyList<MemberAddress> Of(KnownMember member, KeyId self, IReadOnlyList<string> own, IReadOnlyList<AddressRange> networks)
    {
        var all = from report in member.Reports
                  orderby report.Key == self descending, report.Key == member.Key descending
                  from reported in report.Value.Addresses
                  from address in AddressesToTry(reported, own, networks)
                  select new MemberAddress(address, report.Key, IsDoor(address));
        return [.. all.DistinctBy(one => one.Address).OrderByDescending(one => one.IsDoor)];
    }

    /// <summary>Returns true if members in other networks can dial at least one of this node's addresses.</summary>
    public static bool IsPubliclyReachable(IReadOnlyList<string> own) => own.Any(address => IsDoor(address) || ReportedAddress.MayBeDialled(address, []));

    // Returns the addresses to try for one reported address. This node's own relays skip the safety check, because the user configured them.
    private static string[] AddressesToTry(string reported, IReadOnlyList<string> own, IReadOnlyList<AddressRange> networks)
    {
        string[] atOwnRelays = IsDoor(reported) ? [.. own.Where(IsDoor).Select(door => RelayedAddress.AtSameRelay(door, new(reported))).OfType<string>()] : [];
        if (atOwnRelays.Contains(reported)) return [reported];
        return ReportedAddress.MayBeDialled(reported, networks) ? [.. atOwnRelays, reported] : atOwnRelays;
    }

    private static bool IsDoor(string address) => Uri.TryCreate(address, UriKind.Absolute, out var uri) && RelayedAddress.IsDoor(uri);
}
