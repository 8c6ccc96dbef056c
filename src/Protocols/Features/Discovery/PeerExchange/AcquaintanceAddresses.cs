using Hhs.Model.Identity;
using Hhs.Protocols.Doors;

namespace Hhs.Protocols.PeerExchange;

/// <summary>Address at which a member is dialled.</summary>
/// <param name="Address">The address.</param>
/// <param name="Teller">The key whose quota pays for the dial.</param>
/// <param name="IsDoor">Whether it leads through a relay.</param>
internal readonly record struct AcquaintanceAddress(string Address, KeyId Teller, bool IsDoor);

/// <summary>Addresses at which a member is dialled: those that were told, and the member's doors at this node's own relays.</summary>
/// <remarks>
/// A door keeps its name when its relay gets another address, and two homes may know one relay by different addresses.
/// A door that is at one of this node's relays already is tried only there.
/// </remarks>
internal static class AcquaintanceAddresses
{
    /// <summary>The addresses, doors first. Each counts for its best teller: this node, then the member, then others.</summary>
    /// <param name="member">The member.</param>
    /// <param name="self">This node's key id.</param>
    /// <param name="own">This node's own addresses, with its doors.</param>
    /// <param name="networks">The networks that this machine is in.</param>
    public static IReadOnlyList<AcquaintanceAddress> Of(Acquaintance member, KeyId self, IReadOnlyList<string> own, IReadOnlyList<AddressRange> networks)
    {
        var all = from said in member.Said
                  orderby said.Key == self descending, said.Key == member.Key descending
                  from told in said.Value.Addresses
                  from address in Ways(told, own, networks)
                  select new AcquaintanceAddress(address, said.Key, IsDoor(address));
        return [.. all.DistinctBy(one => one.Address).OrderByDescending(one => one.IsDoor)];
    }

    /// <summary>Whether members in other networks can dial one of these.</summary>
    public static bool CanBeCalled(IReadOnlyList<string> own) => own.Any(address => IsDoor(address) || ToldAddress.MayBeDialled(address, []));

    // The user has named this node's relays, so the rule for told addresses does not apply to them.
    private static string[] Ways(string told, IReadOnlyList<string> own, IReadOnlyList<AddressRange> networks)
    {
        string[] atOwnRelays = IsDoor(told) ? [.. own.Where(IsDoor).Select(door => RelayedAddress.Beside(door, new(told))).OfType<string>()] : [];
        if (atOwnRelays.Contains(told)) return [told];
        return ToldAddress.MayBeDialled(told, networks) ? [.. atOwnRelays, told] : atOwnRelays;
    }

    private static bool IsDoor(string address) => Uri.TryCreate(address, UriKind.Absolute, out var uri) && RelayedAddress.IsDoor(uri);
}
