using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Transport;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>The one place where a feature is registered with a node. <see cref="NodeActor"/> calls it at each step of its start.</summary>
/// <remarks>The steps are in the order of the calls. A feature that has state keeps it in a class in its own folder, such as <see cref="NodeRelay"/>.</remarks>
internal sealed class NodeFeatures
{
    private readonly NodeContext _node;
    private readonly NodeAllowLists _allowLists;
    private readonly NodeBlindRelays _blindRelays;
    private readonly NodeDiscovery _discovery;
    private readonly NodeRelay _relay;
    private readonly AttachmentNews _attachmentEvents = new();
    private readonly AttachmentPeerEvents _joins = new();
    private readonly LoginTopics _logins = new();

    public NodeFeatures(NodeContext node)
    {
        _node = node;
        _allowLists = new(node);
        _blindRelays = new(node);
        _discovery = new(node, _blindRelays);
        _relay = new(node);
    }

    /// <inheritdoc cref="ZeroMetrics.OfCore"/>
    public static void InitializeMetrics()
    {
        PartMetrics.Zero();
        RelayMetrics.Zero();
        SpaceMetrics.Zero();
        TrackerMetrics.ZeroOfClient();
    }

    public void OnStoreOpened()
    {
        _blindRelays.Subscribe();
        _node.Restores.Waits.Changed += _relay.Groups.WakeAll;
        if (_node.HidesCollections) StoreSearch.SkipIfEmpty(_node.Journal);
    }

    /// <summary>Returns the handler of the requests that the node's listeners do not pass to the mesh, or null.</summary>
    public Func<WebSocketRequest, Task?>? StartPathHandler(ConnectionLimits limits) => _blindRelays.Start(limits);

    public MeshSetup AddTo(MeshSetup mesh) => mesh with
    {
        Joins = _joins,
        Logins = _logins,
        Rank = NodeAttachments.RankOf(_node.Settings),
        TakesIntroductions = _discovery.UsesPeerExchange,
        // Presence (short-lived state, such as who is online) is off in a cluster, because the nodes do not pass it to each other.
        TakesPresence = !_node.Settings.Singletons.IsShared,
    };

    public void OnMeshStarted() => _discovery.Start();

    public void BeforeObjectsStart()
    {
        _allowLists.Start();
        _relay.Start(_discovery.Actor);
    }

    public ObjectServices AddTo(ObjectServices objects) => objects with
    {
        Mesh = _relay.Actor.IsNobody() ? objects.Mesh : _relay.Actor,
        Relay = _relay.Actor,
        Groups = _relay.Groups,
        Restores = _node.Restores,
        Push = _relay.Push,
        Logins = _logins,
        MayName = _attachmentEvents.Notice,
        Checks = _node.Settings.Checks,
    };

    public void OnObjectsStarted()
    {
        _discovery.StartPeerExchange();
        _relay.OnObjectsStarted();
        _allowLists.OnObjectsStarted();
    }

    public void OnDialling() => _blindRelays.RegisterAll();

    public void OnListening()
    {
        if (_node.Settings.Singletons.IsShared) _attachmentEvents.Share(_node.Settings.Singletons, _node.Actor);
        _discovery.OnListening();
    }

    // The following methods are called while the node runs.

    public NodeProtocol.Ready AddTo(NodeProtocol.Ready ready) =>
        ready with { BlindRelayAddresses = [.. _blindRelays.Addresses], AttachmentEventSink = _attachmentEvents, Joins = _joins, Restores = _node.Restores };

    public void OnPeerAdded(MeshProtocol.AddPeer add) => _discovery.OnPeerAdded(add);

    public void OnStopped() => _relay.OnStopped();

    public void OnStoreFailed() => _attachmentEvents.Refused();

    // Outside a cluster, a reload means that a command-line process has finished, and it may have written attachments to the store.
    // In a cluster, a reload is only a periodic refresh.
    public void OnReloadRequested()
    {
        if (!_node.Settings.Singletons.IsShared) _attachmentEvents.CommandEnded();
    }

    // Reload the allow lists only now that the store has answered. During a database outage, requests would pile up in their actor's mailbox.
    public void OnReloaded() => _allowLists.Reload();

    /// <summary>Passes a message of the node's actor to its feature. Returns false if it belongs to none.</summary>
    public bool TryHandle(object message)
    {
        switch (message)
        {
            case PresenceRequest or VisitProtocol.IToMesh:
                _node.Mesh.Forward(message);
                return true;
            case WatchGrowth:
                GrowthActor.ChildOf(_node.Actor).Forward(message);
                return true;
            case UserChanged or CollectionReplaced or CheckReported:
                _node.Actor.System.EventStream.Publish(message);
                return true;
            default:
                return _allowLists.TryHandle(message) || _blindRelays.TryHandle(message) || _discovery.TryHandle(message) || _relay.TryHandle(message);
        }
    }
}
