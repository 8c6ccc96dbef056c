namespace Hhs.Protocols;

/// <summary>The topics (object ids) on this node that the peer of one session is allowed to sync.</summary>
internal interface IOpenTopics
{
    /// <summary>All topics except attachments and unshared objects, in the order in which they are requested from the peer.</summary>
    IEnumerable<string> All { get; }

    /// <summary>The topic to request first after dialling a TypeScript peer, or null if there is none left to try.</summary>
    string? First { get; }

    bool Contains(string topic);

    /// <summary>Returns the stored heads of an open topic. They are empty if the object has not arrived, and null if they are unknown.</summary>
    Position? HeadsOf(string topic) => null;

    /// <summary>
    /// Returns whether the topic (an object's id) belongs to an attachment.
    /// Such a topic is requested from the peer only on demand, during a <see cref="Visit"/>.
    /// </summary>
    bool IsQuiet(string topic) => false;

    /// <summary>Returns whether the user has not shared the topic's object. The peer may ask for it, but must not learn its id from this node.</summary>
    bool IsUnshared(string topic) => false;

    /// <summary>Returns whether the peer is allowed to receive the attachment with this id. The check can read the store, so call it sparingly.</summary>
    bool Shares(string topic, bool isVisited) => true;

    /// <summary>Returns whether the peer may ask the relay running on this node to fetch and host an object that does not exist here.</summary>
    bool MayFetch(string topic);

    /// <summary>Returns true once for each round of refusals that the peer was sent. A device leaves and rejoins the topic to replay its writes.</summary>
    bool TryExcuseLeave() => false;
}
