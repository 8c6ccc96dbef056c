using Hhs.Protocols.Relay;

namespace Hhs.Protocols;

/// <summary>The topics that a relay has stopped syncing. A node's open topics have this role too.</summary>
internal interface IStoppedTopics
{
    /// <summary>Returns why this node's relay has stopped syncing the topic, or is dropping it. Always null if the peer may not use the relay.</summary>
    RelayLimit? WhyStopped(string topic);
}
