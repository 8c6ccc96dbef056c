using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.PeerExchange;
using Hhs.Actors.Tracker;
using Hhs.Actors.Transport;

namespace Hhs.Actors.Node;

// How others find this node. Source: docs/operations/connections.md.
public sealed partial class HhsNode
{
    /// <summary>The addresses at which peers can dial this node's listeners.</summary>
    internal IReadOnlyList<PeerAddress> Addresses => [.. Listening.SelectMany(AddressesOf).Distinct()];

    /// <summary>The addresses of this node that an invitation names.</summary>
    internal IReadOnlyList<Uri> Reachable => DialableAddresses.ToInvite(Listening, _settings.Announce, _settings.Tls, [.. Doors.Select(door => door.Endpoint)]);

    /// <summary>Whether the settings name an address. The machine's own may be of no use to others, as in a container.</summary>
    internal bool HasNamedAddress => AnnouncedAddresses.Of(_settings.Announce, Listening, Doors).Count > 0;

    /// <summary>Waits until the peers that were dialled have introduced the other members, for three seconds at most.</summary>
    internal Task WhenIntroducedAsync(CancellationToken cancel) => _link.AskAsync<Status.Success>(new PeerExchangeActor.AwaitFirstWords(), cancel: cancel);

    private IEnumerable<PeerAddress> AddressesOf(Uri listening) =>
        DialableAddresses.Of(listening, _settings.Announce, _settings.Tls).Select(address => new PeerAddress(KeyId.Hash, address));
}
