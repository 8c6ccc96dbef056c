namespace Hhs.Protocols;

/// <summary>An address at which to dial another peer that syncs the same objects.</summary>
/// <param name="Address">The address.</param>
/// <param name="Source">The peer that reported the address. The dial counts against the dial quota for that peer's reports.</param>
/// <param name="IsDoor">Whether the address leads through a blind relay.</param>
internal readonly record struct MemberAddress(string Address, KeyId Source, bool IsDoor);

/// <summary>Chooses the addresses at which to dial another peer: its reported addresses, and variants of them at this node's own relays.</summary>
/// <remarks>
/// A relay address consists of the relay's URL and a name for the peer.
/// The name stays the same when the relay's URL changes, and two networks may know one relay by different URLs.
/// So the name is also tried at each relay that this node uses.
/// If the reported address is already at one of those relays, only that address is tried.
/// </remarks>
internal static class MemberAddresses
{
    /// <summary>
    /// Returns the addresses at which to dial a member, with relay addresses first.
    /// An address is listed once, even if several peers reported it. For its <c>Source</c>, this node is preferred, and then the member itself.
    /// </summary>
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

    // Returns the addresses to try for one reported address. The address itself is included if it is safe to dial.
    // If it leads through a relay, the peer is also tried at each of this node's own relays.
    // Those addresses need no safety check, because the user configured the relays.
    private static string[] AddressesToTry(string reported, IReadOnlyList<string> own, IReadOnlyList<AddressRange> networks)
    {
        string[] atOwnRelays = IsDoor(reported) ? [.. own.Where(IsDoor).Select(door => RelayedAddress.AtSameRelay(door, new(reported))).OfType<string>()] : [];
        if (atOwnRelays.Contains(reported)) return [reported];
        return ReportedAddress.MayBeDialled(reported, networks) ? [.. atOwnRelays, reported] : atOwnRelays;
    }

    private static bool IsDoor(string address) => Uri.TryCreate(address, UriKind.Absolute, out var uri) && RelayedAddress.IsDoor(uri);
}
