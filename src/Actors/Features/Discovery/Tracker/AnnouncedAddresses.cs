using Hhs.Actors.Mesh;
using Hhs.Actors.Transport;
using Hhs.Protocols.Tracker;

namespace Hhs.Actors.Tracker;

/// <summary>Addresses that a node is announced under.</summary>
[EditorBrowsable(Never)] public static class AnnouncedAddresses
{
    /// <summary>Those that were set, or else those listened on that others can dial: not "all addresses of this machine", and no port 0.</summary>
    /// <param name="announce">The setting <c>hhs.announce</c>.</param>
    /// <param name="listening">The addresses really bound.</param>
    public static IReadOnlyList<string> Of(IReadOnlyList<Uri> announce, IReadOnlyList<Uri> listening) => Of(announce, listening, []);

    /// <summary>The same, and those at which relays pass callers on.</summary>
    internal static IReadOnlyList<string> Of(IReadOnlyList<Uri> announce, IReadOnlyList<Uri> listening, IReadOnlyList<PeerAddress> doors) =>
        [.. (announce.Count > 0 ? announce : listening).Where(address => !DialableAddresses.IsUnspecified(address)).Concat(doors.Select(door => door.Endpoint))
            .Select(a => a.OriginalString.TrimEnd('/')).Where(DialAddress.IsValid).Distinct(StringComparer.Ordinal).Take(TrackerLimits.AddressesMax)];
}
