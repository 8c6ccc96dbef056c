using Akka.Actor;
using Hhs.Actors.Audiences;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Relay;
using Hhs.Actors.Settings;
using Hhs.Actors.Tracker;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Relay;

namespace Hhs.Actors.Node;

/// <summary>Peers of a node: how they are found and reached, which are blocked, and which may have an object.</summary>
/// <remarks>Source: docs/operations/connections.md.</remarks>
public sealed class NodePeers
{
    private readonly NodeLink _link;
    private readonly NodeProtocol.Ready _ready;

    internal NodePeers(NodeLink link, NodeProtocol.Ready ready) => (_link, _ready) = (link, ready);

    /// <summary>The addresses that the node accepts connections on, with the ports really bound.</summary>
    public IReadOnlyList<Uri> Listening => _ready.Listening;

    /// <summary>The addresses at which relays pass callers on to this node, by <see cref="HhsSettings.Via"/>.</summary>
    /// <remarks>They stay the same for as long as the store is there.</remarks>
    public IReadOnlyList<PeerAddress> Doors => _ready.Doors;

    /// <summary>Stays connected to a peer from now on.</summary>
    public void Add(PeerAddress address)
    {
        _link.AddedPeers.TryAdd(Given.NotNull(address), true);
        _link.KnowsPeers = true;
        _link.Node.Tell(new MeshProtocol.AddPeer(address));
    }

    /// <summary>Announces objects to a tracker from now on, and finds peers by it.</summary>
    public void AddTracker(TrackerAddress address)
    {
        ArgumentNullException.ThrowIfNull(address);
        _link.KnowsPeers = true;
        _link.Node.Tell(new NodeProtocol.AddTracker(address));
    }

    /// <summary>Talks to the owner of a key no more, until <see cref="Unblock"/>: sessions are closed, dials refused. Kept over restarts.</summary>
    public void Block(KeyId key)
    {
        _ready.Journal.PutSetting(StoreKeys.Blocked + key, ReadOnlyMemory<byte>.Empty);
        _link.Node.Tell(new MeshProtocol.Block(key));
    }

    /// <summary>Talks to the owner of a key again.</summary>
    public void Unblock(KeyId key)
    {
        _ready.Journal.PutSetting(StoreKeys.Blocked + key, null);
        _link.Node.Tell(new MeshProtocol.Unblock(key));
    }

    /// <summary>Finds peers in another way beside trackers; see <see cref="DiscoveryProtocol"/> for what the actor is told.</summary>
    /// <param name="source">The actor.</param>
    /// <param name="priority">Lower ones are asked first; trackers have 100.</param>
    public void AddDiscovery(IActorRef source, int priority) => _link.Node.Tell(new DiscoveryProtocol.AddSource(Given.NotNull(source), priority));

    /// <summary>Whether peers are looked for and let in for an object. Not kept over a restart.</summary>
    public void SetMode(ContentHash id, TopicMode mode) => _link.Node.Tell(new DiscoveryActor.SetMode(id, mode));

    /// <summary>Offers an object to these alone from now on; kept over restarts.</summary>
    /// <remarks>Whoever has it already keeps it, and can pass it on. It can be said before the object is here.</remarks>
    public Task OfferToAsync(ContentHash id, Audience audience, CancellationToken cancel = default) =>
        _link.AskAsync<Status.Success>(new AudiencesActor.Set(id, Given.NotNull(audience) switch
        {
            Audience.Keys(var keys) => new Audience.Keys(Given.Items(keys)),
            Audience.Holders(var authority, var capability) => new Audience.Holders(authority, Given.NotNull(capability)),
            var everyone => everyone,
        }), cancel: cancel);

    /// <summary>To whom an object is offered.</summary>
    public Task<Audience> AudienceAsync(ContentHash id, CancellationToken cancel = default) =>
        _link.AskAsync<Audience>(new AudiencesActor.Get(id), cancel: cancel);

    /// <summary>The open sessions.</summary>
    public async Task<IReadOnlyList<MeshProtocol.PeerInfo>> ListAsync(CancellationToken cancel = default) =>
        (await _link.AskAsync<MeshProtocol.Peers>(MeshProtocol.GetPeers.Instance, cancel: cancel).ConfigureAwait(false)).Sessions;

    /// <summary>Who is blocked.</summary>
    public async Task<IReadOnlyList<KeyId>> BlockedAsync(CancellationToken cancel = default) =>
        (await _link.AskAsync<MeshProtocol.Peers>(MeshProtocol.GetPeers.Instance, cancel: cancel).ConfigureAwait(false)).Blocked;

    /// <summary>What this node hosts for others, if it is a relay.</summary>
    public async Task<IReadOnlyList<HostedObject>> HostedAsync(CancellationToken cancel = default) =>
        (await _link.AskAsync<RelayProtocol.Hosted>(RelayProtocol.GetHosted.Instance, cancel: cancel).ConfigureAwait(false)).Objects;
}
