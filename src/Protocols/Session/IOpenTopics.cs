namespace Hhs.Protocols.Session;

/// <summary>Topics of this node that are open to the peer of one session.</summary>
internal interface IOpenTopics
{
    /// <summary>The topics, in the order in which the peer is asked for them; without the quiet ones.</summary>
    IEnumerable<string> All { get; }

    /// <summary>The one that a dialled original is asked for before any other; null where there is none left to ask for.</summary>
    string? First { get; }

    bool Contains(string topic);

    /// <summary>Whether the topic is that of an attachment: the peer is asked for it only during a <see cref="Visit"/>.</summary>
    bool IsQuiet(string topic) => false;

    /// <summary>Whether the peer may have the attachment of a quiet topic. It can read the store, so it is asked seldom.</summary>
    bool Shares(string topic, bool isVisited) => true;

    /// <summary>Whether a relay may be asked for a topic that is not here.</summary>
    bool MayFetch(string topic);

    /// <summary>Whether a relay that the peer may use has stopped carrying the topic, because its object has grown too large.</summary>
    bool IsStopped(string topic) => false;
}
