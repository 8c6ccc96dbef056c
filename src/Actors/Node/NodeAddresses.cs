using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Says where peers can reach a node and its objects. Source: docs/operations/connections.md.</summary>
internal sealed class NodeAddresses(NodeClient client, NodeProtocol.Ready ready, HhsSettings settings)
{
    /// <summary>The addresses at which peers can dial this node's listeners.</summary>
    public IReadOnlyList<PeerAddress> Dialable => [.. ready.Listening.SelectMany(Of).Distinct()];

    /// <summary>Whether local network discovery is on, so that nearby peers find this node without an address.</summary>
    public bool IsOnLan => settings is { Lan: true, IsLanForbidden: false } && !LanSwitch.IsOff;

    /// <summary>Finds other peers that hold an object. An invitation lists their addresses if this node cannot be dialled.</summary>
    public InvitationPeers Holders => new(client, settings.Peers);

    /// <summary>Returns the addresses at which peers can dial one listener.</summary>
    public IEnumerable<PeerAddress> Of(Uri listening) =>
        DialableAddresses.Of(listening, settings.Announce, settings.Tls).Select(address => new PeerAddress(ready.KeyId.Hash, address));

    /// <inheritdoc cref="IDeviceHost.SourcesAsync"/>
    public async Task<ObjectSources> SourcesAsync(NodeObjects objects, ContentHash id, CancellationToken cancel)
    {
        PeerAddress[] addresses = [.. InvitationAddresses.Select(address => new PeerAddress(ready.KeyId.Hash, address))];
        var trackers = new List<InvitedTracker>();
        foreach (var address in settings.Trackers)
        {
            if (!ObjectInvitations.TryEndpoint($"{address.Endpoint}", out var endpoint, out string error)) throw HhsException.Invalid(error);
            trackers.Add(new(address.KeyId?.Hash, endpoint));
        }
        var status = await (await objects.OpenAsync(id, "", cancel).ConfigureAwait(false)).StatusAsync(cancel).ConfigureAwait(false);
        bool isFoundOtherwise = addresses.Length + trackers.Count > 0 || IsOnLan;
        if (!HasExplicitAddress && status.Part is null)
            addresses = [.. addresses, .. await Holders.FindAsync(id, !isFoundOtherwise, cancel).ConfigureAwait(false)];
        if (addresses.Length > 0 || isFoundOtherwise) return new(status.InvitedTypeId, addresses, trackers, IsOnLan);
        throw HhsException.Invalid("an invitation would not work, since no peer of this node has the object: "
            + "have the node listen (hhs.listen), or give it a relay (hhs.peers) or a tracker (hhs.trackers)");
    }

    private IReadOnlyList<Uri> InvitationAddresses =>
        DialableAddresses.ForInvitation(ready.Listening, settings.Announce, settings.Tls, [.. ready.BlindRelayAddresses.Select(door => door.Endpoint)]);

    // Without an explicit address, the node can only offer the machine's own IP address, which may be unreachable from outside, as in a container.
    private bool HasExplicitAddress => AnnouncedAddresses.Of(settings.Announce, ready.Listening, ready.BlindRelayAddresses).Count > 0;
}
