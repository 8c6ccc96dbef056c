using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Actors.LocalDevice;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.PeerExchange;
using Hhs.Actors.Relay;
using Hhs.Actors.Tracker;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.Node;

// The actors as the driver of a device.
public sealed partial class HhsNode : IDeviceHost
{
    string IPersonHost.DeviceName => Environment.MachineName;

    TimeSpan IPersonHost.Patience => _settings.Objects.FetchTimeout;

    SecretKey IPersonHost.Identity => _ready.Identity;

    async Task<bool> IPersonHost.HasPeersAsync() =>
        _link.KnowsPeers || _settings.Peers.Count + _settings.Trackers.Count > 0 || await ((IPersonHost)this).IsConnectedAsync().ConfigureAwait(false);

    async Task<bool> IPersonHost.IsConnectedAsync() => (await Peers.ListAsync().ConfigureAwait(false)).Count > 0;

    Task<ObjectHandle> IPersonHost.FollowAsync(ContentHash id) => FollowAsync(id);

    Task IPersonHost.TakeAsync(ContentHash id, IReadOnlyList<Entry> entries) => TakeAsync(id, entries, null, CancellationToken.None);

    Task IPersonHost.NameAsync(string name, ContentHash id) => Device.MoveNameAsync(name, id);

    Task IPersonHost.DropAsync(ContentHash id) => Device.DropAsync(id);

    void IPersonHost.Dial(ObjectInvitation invitation)
    {
        if (IsOnLan) SeekNear(invitation.Object, [.. invitation.Peers.Select(peer => new KeyId(peer.KeyId))], isToBegin: false);
        foreach (var peer in ObjectInvitations.PeersOf(invitation)) Peers.Add(peer);
        foreach (var tracker in invitation.Trackers) if (TrackerAddress.TryParse(tracker.ToString(), out var address, out _)) Peers.AddTracker(address);
    }

    // A node keeps no peers over a restart, so it dials the earlier inviters, too.
    void IDeviceHost.DialInviters(ObjectInvitation invitation, bool isNew) => ((IPersonHost)this).Dial(invitation);

    void IDeviceHost.ThrowIfStopped() => ThrowIfStopped();

    Task IDeviceHost.WithStoreAsync(Action work, CancellationToken cancel) => Task.Run(work, cancel);   // a store can take its time

    async Task<ObjectHandle> IDeviceHost.CreateAsync(string name, Func<string, Literal.Map> create, RuleSet? rules, bool isPrivate, CancellationToken cancel)
    {
        // Its id does not follow from the name, so two nodes that are asked at once would make two.
        if (isPrivate && IsShared)
            throw HhsException.Invalid(
                $"'{name}' is new here, and a cluster makes a private object once, for all nodes: do that with 'hhs create ... {name} --private'");
        // Any of several nodes can be the first that is asked for a name, and two at once.
        string seed = IsShared ? (await _link.AskAsync<NodeProtocol.Seed>(new NodeProtocol.GetSeed(name), null, cancel).ConfigureAwait(false)).Text : NewSeed();
        var made = new ObjectsProtocol.Create(create(seed)) { Rules = rules, IsPrivate = isPrivate };
        return await CreateAsync(made, CancellationToken.None).ConfigureAwait(false);   // to the end, or it could be made and have no name
    }

    Task<ObjectHandle> IDeviceHost.FollowAsync(ContentHash id, PartTerms? part, CancellationToken cancel) =>
        part is null ? FollowAsync(id, cancel) : Parts.OpenPartAsync(id, part, cancel);

    async Task<ObjectSources> IDeviceHost.SourcesAsync(ContentHash id, CancellationToken cancel)
    {
        PeerAddress[] addresses = [.. Reachable.Select(address => new PeerAddress(KeyId.Hash, address))];
        var trackers = new List<InvitedTracker>();
        foreach (var address in Trackers)
        {
            if (!ObjectInvitations.TryEndpoint($"{address.Endpoint}", out var endpoint, out string bad)) throw HhsException.Invalid(bad);
            trackers.Add(new(address.KeyId?.Hash, endpoint));
        }
        var status = await (await OpenAsync(id, cancel).ConfigureAwait(false)).StatusAsync(cancel).ConfigureAwait(false);
        bool isFoundOtherwise = addresses.Length + trackers.Count > 0 || IsOnLan;
        if (!HasNamedAddress && status.Part is null)
            addresses = [.. addresses, .. await Holders.FindAsync(id, !isFoundOtherwise, cancel).ConfigureAwait(false)];
        if (addresses.Length > 0 || isFoundOtherwise) return new(status.TypeId, addresses, trackers, IsOnLan);
        throw HhsException.Invalid("an invitation would not work, since no peer of this node has the object: "
            + "have the node listen (hhs.listen), or give it a relay (hhs.peers) or a tracker (hhs.trackers)");
    }

    async Task IDeviceHost.DeleteAsync(ContentHash id)
    {
        Objects.Unfollow(id);
        _link.Node.Tell(new RelayProtocol.Drop(id));
        await _link.AskAsync<ObjectsProtocol.Dropped>(new ObjectsProtocol.Drop(id)).ConfigureAwait(false);
        _link.Node.Tell(new PeerExchangeActor.Forget(id));
        await Peers.OfferToAsync(id, new Audience.Everyone()).ConfigureAwait(false);   // last: until it has gone, the allow list holds
    }

    // A device that was revoked hears that here again and again.
    void IDeviceHost.Note(string what, Exception failure)
    {
        if (failure is HhsException or JournalException or ObjectDisposedException) System.Log.Info("{0}: {1}", what, failure.Message);
        else System.Log.Error(failure, "{0}", what);
    }
}
