using Akka.Actor;
using Hhs.Actors.Audiences;
using Hhs.Actors.Discovery;
using Hhs.Actors.Mesh;
using Hhs.Actors.Relay;
using Hhs.Actors.Settings;
using Hhs.Actors.Tracker;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>Manages a node's peers: discovery, connections, blocking, and the allow lists of objects.</summary>
/// <remarks>Source: docs/operations/connections.md.</remarks>
public sealed class NodePeers
{
    private readonly NodeClient _client;
    private readonly NodeProtocol.Ready _ready;
    private readonly bool _isMembersOnly;

    internal NodePeers(NodeClient link, NodeProtocol.Ready ready, RelaySettings relay) =>
        (_client, _ready, _isMembersOnly) = (link, ready, relay is { Enabled: true, MembersOnly: true });

    /// <summary>The addresses on which the node accepts connections, with the ports that were actually bound.</summary>
    public IReadOnlyList<Uri> Listening => _ready.Listening;

    /// <summary>The addresses through which peers can reach this node at blind relays (servers that only forward encrypted connections).</summary>
    /// <remarks><see cref="HhsSettings.Via"/> configures the relays. The addresses stay the same as long as the node keeps its store.</remarks>
    public IReadOnlyList<PeerAddress> Doors => _ready.BlindRelayAddresses;

    /// <summary>Connects to a peer, and reconnects whenever the connection is lost.</summary>
    public void Add(PeerAddress address)
    {
        _client.AddedPeers.TryAdd(ArgumentChecks.NotNull(address), true);
        _client.KnowsPeers = true;
        _client.Node.Tell(new MeshProtocol.AddPeer(address));
    }

    /// <summary>Stops dialling a peer, and deletes its addresses from the stored invitations. Returns false if none of those named it.</summary>
    /// <remarks>
    /// The next start dials the peer again if <see cref="HhsSettings.Peers"/> names it.
    /// Discovery can still find a peer that runs. To refuse it, call <see cref="Block"/>.
    /// </remarks>
    public bool Forget(KeyId key)
    {
        bool wasStored = new StoredInviters(_ready.Journal).Remove(key.Hash);
        foreach (var address in _client.AddedPeers.Keys.Where(address => address.KeyId == key.Hash)) _client.AddedPeers.TryRemove(address, out _);
        _client.Node.Tell(new MeshProtocol.ForgetPeer(key));
        return wasStored;
    }

    /// <summary>Adds a tracker. The node announces its objects to the tracker, and asks it for peers.</summary>
    public void AddTracker(TrackerAddress address)
    {
        ArgumentNullException.ThrowIfNull(address);
        _client.KnowsPeers = true;
        _client.Node.Tell(new NodeProtocol.AddTracker(address));
    }

    /// <summary>Blocks a peer until <see cref="Unblock"/>: closes its sessions, and refuses new connections. The block survives restarts.</summary>
    public void Block(KeyId key)
    {
        _ready.Journal.PutSetting(StoreKeys.Blocked + key, ReadOnlyMemory<byte>.Empty);
        _client.Node.Tell(new MeshProtocol.Block(key));
    }

    /// <summary>Allows connections with a blocked peer again.</summary>
    public void Unblock(KeyId key)
    {
        _ready.Journal.PutSetting(StoreKeys.Blocked + key, null);
        _client.Node.Tell(new MeshProtocol.Unblock(key));
    }

    /// <summary>Adds your own source of peers, in addition to trackers.</summary>
    /// <param name="source">An actor that handles the messages of <see cref="DiscoveryProtocol"/>.</param>
    /// <param name="priority">Sources with a lower number are asked first. Trackers have 100.</param>
    public void AddDiscovery(IActorRef source, int priority) => _client.Node.Tell(new DiscoveryProtocol.AddSource(ArgumentChecks.NotNull(source), priority));

    /// <summary>
    /// Sets whether the node searches for peers that have the object, and whether it accepts peers that ask for the object.
    /// The mode does not survive a restart.
    /// </summary>
    public void SetMode(ContentHash id, TopicMode mode) => _client.Node.Tell(new DiscoveryActor.SetMode(id, mode));

    /// <summary>Sets an object's allow list: from now on, only these peers may sync the object with this node. The list survives restarts.</summary>
    /// <remarks>
    /// A peer that already has the object keeps its copy, and can pass it on. You can set the list before the object has arrived.
    /// The call shares an unencrypted object with the allowed peers.
    /// </remarks>
    public Task OfferToAsync(ContentHash id, Audience audience, CancellationToken cancel = default) =>
        _client.AskAsync<Status.Success>(new AllowListsActor.Set(id, ArgumentChecks.NotNull(audience) switch
        {
            Audience.Keys(var keys) => new Audience.Keys(ArgumentChecks.CopyNotNull(keys)),
            Audience.Holders(var authority, var capability) => new Audience.Holders(authority, ArgumentChecks.NotNull(capability)),
            var everyone => everyone,
        }), cancel: cancel);

    /// <summary>Returns an object's allow list.</summary>
    public Task<Audience> AudienceAsync(ContentHash id, CancellationToken cancel = default) =>
        _client.AskAsync<Audience>(new AllowListsActor.Get(id), cancel: cancel);

    /// <summary>Returns the open sessions with peers.</summary>
    public async Task<IReadOnlyList<MeshProtocol.PeerInfo>> ListAsync(CancellationToken cancel = default) =>
        (await _client.AskAsync<MeshProtocol.Peers>(MeshProtocol.GetPeers.Instance, cancel: cancel).ConfigureAwait(false)).Sessions;

    /// <summary>Returns the key ids of the blocked peers.</summary>
    public async Task<IReadOnlyList<KeyId>> BlockedAsync(CancellationToken cancel = default) =>
        (await _client.AskAsync<MeshProtocol.Peers>(MeshProtocol.GetPeers.Instance, cancel: cancel).ConfigureAwait(false)).Blocked;

    /// <summary>Returns the objects that this node hosts as a relay. The list is empty if the node is not a relay.</summary>
    public async Task<IReadOnlyList<HostedObject>> HostedAsync(CancellationToken cancel = default) =>
        (await HostingAsync(cancel).ConfigureAwait(false)).Objects;

    /// <summary>Lets a device bring its groups and private objects to this relay for an hour. They and their members then stay admitted.</summary>
    /// <remarks>Without <see cref="RelaySettings.MembersOnly"/>, the call does nothing. Dropping an object ends its admission.</remarks>
    public async Task AdmitGroupsOfAsync(KeyId device, CancellationToken cancel = default)
    {
        cancel.ThrowIfCancellationRequested();
        if (!_isMembersOnly) return;
        await _client.AskAsync<Status.Success>(new AdmissionProtocol.AdmitGroupsOf(device), cancel: cancel).ConfigureAwait(false);
    }

    /// <summary>Declares that the store was restored. Each group that this node seals then waits for its devices, for up to three days.</summary>
    /// <remarks>It does what <c>hhs relay wait</c> does, and holds for a whole cluster. Source: docs/operations/restore.md.</remarks>
    public Task DeclareRestoreAsync(CancellationToken cancel = default) => ChangeWaitAsync(watch => watch.Declare(), cancel);

    /// <summary>Ends that wait for all groups, as <c>hhs relay resume</c> does. Call it if the store lacks nothing, as after a planned move.</summary>
    public Task ResumeSealingAsync(CancellationToken cancel = default) => ChangeWaitAsync(watch => watch.Resume(), cancel);

    internal async Task ChangeWaitAsync(Action<RestoreWatch> change, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        _client.ThrowIfStopped();
        await StoreThreads.RunAsync(_client.System, Change).WaitAsync(cancel).ConfigureAwait(false);

        bool Change()
        {
            change(_ready.Restores);
            _client.System.EventStream.Publish(SharedSettings.Changed.Instance);
            return true;
        }
    }

    internal Task<WaitReport> ReadWaitsAsync(CancellationToken cancel = default) => WaitReport.ReadAsync(_client, _ready.Journal, _ready.Restores, cancel);

    /// <summary>Shares an object, or marks one that is about to be created as unshared. See <see cref="Hhs.Replicas.UnsharedObjects"/>.</summary>
    internal Task SetSharedAsync(ContentHash id, bool isShared, CancellationToken cancel) =>
        _client.AskAsync<Status.Success>(new AllowListsActor.SetShared(id, isShared), cancel: cancel);

    /// <summary>Returns the objects that this members-only relay has admitted. The list is empty for any other node.</summary>
    internal async Task<AdmissionProtocol.Admitted[]> AdmittedAsync(CancellationToken cancel = default) =>
        _isMembersOnly ? await _client.AskAsync<AdmissionProtocol.Admitted[]>(new AdmissionProtocol.GetAdmitted(), cancel: cancel).ConfigureAwait(false) : [];

    /// <summary>Drops an object from this members-only relay, and ends its admission. Returns false if it was not admitted.</summary>
    internal async Task<bool> RevokeAsync(ContentHash id, CancellationToken cancel = default) =>
        _isMembersOnly && await _client.AskAsync<bool>(new AdmissionProtocol.Revoke(id), cancel: cancel).ConfigureAwait(false);

    /// <summary>
    /// Waits up to three seconds for the peers that this node has dialled to send the addresses of further peers that sync the same objects (peer exchange).
    /// </summary>
    internal Task WhenIntroducedAsync(CancellationToken cancel) =>
        _client.AskAsync<Status.Success>(new PeerExchangeActor.WaitForIntroductions(), cancel: cancel);

    /// <summary>Returns the peers that were discovered on the local network.</summary>
    internal Task<LocalDiscoveryActor.NearbyNodes> LanPeersAsync(CancellationToken cancel = default) =>
        _client.AskAsync<LocalDiscoveryActor.NearbyNodes>(new LocalDiscoveryActor.GetNearbyNodes(), cancel: cancel);

    /// <summary>
    /// Returns the configured blind relays (servers that forward encrypted connections to this node) that do not work at the moment, each with the reason.
    /// </summary>
    internal Task<BlindRelayStatus[]> BlindRelayErrorsAsync(CancellationToken cancel = default) =>
        _client.AskAsync<BlindRelayStatus[]>(new NodeProtocol.GetBlindRelayErrors(), cancel: cancel);

    /// <summary>Searches the local network for peers that sync an object.</summary>
    internal void SearchLan(ContentHash id, IReadOnlyList<KeyId> keys, bool startDiscovery)
    {
        _client.KnowsPeers = true;
        _client.Node.Tell(new LocalDiscoveryActor.Seek(id, keys, startDiscovery));
    }

    /// <summary>
    /// Returns the objects that this node stores for peers in its role as a relay.
    /// The result also lists the keys of the peers that it refused because it was full.
    /// </summary>
    internal Task<RelayProtocol.Hosted> HostingAsync(CancellationToken cancel = default) =>
        _client.AskAsync<RelayProtocol.Hosted>(RelayProtocol.GetHosted.Instance, cancel: cancel);
}
