using System.Diagnostics.CodeAnalysis;
using Hhs.Protocols;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>
/// The topics (ids of objects) that one peer may sync with this node.
/// These are all topics without an allow list, and the topics whose allow list contains the peer's key.
/// </summary>
internal sealed class PeerTopics : IOpenTopics, IStoppedTopics
{
    private readonly KeyId _peer;
    private readonly SessionSetup _setup;
    private readonly Dictionary<string, CarriedTopic> _permittedRestricted = new(StringComparer.Ordinal);
    private CarriedTopics _topics = CarriedTopics.None;
    // The topics of a logged-in device, which apply instead of each object's own allow list. Null for other peers.
    private readonly TopicSubscriptions? _subscriptions;

    public PeerTopics(KeyId peer, SessionSetup setup, CarriedTopics topics, TopicSubscriptions? subscriptions)
    {
        (_peer, _setup, _subscriptions) = (peer, setup, subscriptions);
        Update(topics, topics.Restricted.Keys);
    }

    public IEnumerable<string> All =>
        _topics.Unrestricted.Concat(_permittedRestricted).Where(topic => topic.Value.IsAnnounced).OrderBy(topic => topic.Value.Rank).Select(topic => topic.Key);

    public string? First
    {
        get
        {
            var topics = _setup.Wanted.Where(topic => Contains(topic) && !IsUnshared(topic));
            if (_setup.WantsAll) topics = topics.Concat(All.Order(StringComparer.Ordinal));
            return FirstRequested = topics.FirstOrDefault(topic => !_setup.Declined.Contains(topic));
        }
    }

    /// <summary>
    /// The first topic (object id) that this node requested, or null if none was left to request.
    /// It is set only when this node dials a peer that runs the TypeScript implementation.
    /// It is reported as <see cref="SessionEnd.FirstTopic"/>.
    /// </summary>
    public string? FirstRequested { get; private set; }

    public bool Contains(string topic) => TryFind(topic, out _);

    public bool IsQuiet(string topic) => TryFind(topic, out var carried) && carried.IsQuiet;

    public bool IsUnshared(string topic) => _subscriptions is null && TryFind(topic, out var carried) && carried.IsUnshared;

    // Returns whether the peer may access the attachment with the id `topic`.
    // For a user who logged in to the host app, the connection decides.
    // For other peers, the store is read only if some object on this node is restricted.
    public bool Shares(string topic, bool isVisited)
    {
        if (_setup.Connection is ILoginConnection login) return login.Shares(ContentHash.Parse(topic), isVisited);
        bool isAllShared = _topics.Restricted.IsEmpty && !_setup.HasHiddenTopics;
        return isAllShared || _setup.Journal is not { } journal
            || AttachmentAudience.MayDownload(journal, ContentHash.Parse(topic), isVisited, id => Contains(id.ToString()));
    }

    public bool TryExcuseLeave() => _setup.Connection is ILoginConnection login && login.TryExcuseLeave();

    public bool MayFetch(string topic) => MayUseRelay && !_topics.Contains(topic) && ContentHash.TryParse(topic, out _);

    public RelayLimit? WhyStopped(string topic) => MayUseRelay && _setup.Relay!.Stopped.TryGetValue(topic, out var limit) ? limit : null;

    private bool MayUseRelay => _setup.Relay?.Admits(_peer) == true;

    // Finds a topic (an object's id) that this peer may sync.
    // The lookup takes the same steps for a forbidden topic as for an unknown one, so the response time does not tell the peer which
    // objects this node has.
    public bool TryFind(string topic, [NotNullWhen(true)] out CarriedTopic? carried)
    {
        if (_subscriptions is not null) return _subscriptions.TryFind(topic, out carried);
        return _topics.Unrestricted.TryGetValue(topic, out carried) || _permittedRestricted.TryGetValue(topic, out carried);
    }

    /// <summary>Replaces the node's topics, and checks again whether the peer may sync each changed topic.</summary>
    public void Update(CarriedTopics topics, IEnumerable<string> changed)
    {
        _topics = topics;
        foreach (string topic in changed)
        {
            if (topics.Restricted.TryGetValue(topic, out var restricted) && restricted.Policy.Admits(_peer)) _permittedRestricted[topic] = restricted;
            else _permittedRestricted.Remove(topic);
        }
    }
}
