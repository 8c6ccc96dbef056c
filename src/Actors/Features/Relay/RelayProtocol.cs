using Hhs.Protocols;
using Hhs.Protocols.Relay;

namespace Hhs.Actors;

/// <summary>Messages to and from a node's relay.</summary>
internal static class RelayProtocol
{
    /// <summary>Event for a hosted object that has exceeded a quota. The relay no longer accepts its changes or serves it.</summary>
    /// <remarks>Published on the event stream. In a cluster, only the node that runs the relay singleton publishes it.</remarks>
    public sealed record Stopped(ContentHash Id, Reject Why);

    /// <summary>
    /// Published on the event stream when the relay has dropped an object. In a cluster, only the node that runs the relay singleton publishes it.
    /// </summary>
    public sealed record Dropped(ContentHash Id);

    /// <summary>Asks for the hosted objects. The reply is <see cref="Hosted"/>.</summary>
    public sealed record GetHosted : ISingletonMessage
    {
        /// <summary>The only instance.</summary>
        public static readonly GetHosted Instance = new();
    }

    /// <summary>The objects that are hosted or being fetched, in ordinal order of their ids.</summary>
    public sealed record Hosted(IReadOnlyList<HostedObject> Objects) : ISingletonMessage
    {
        /// <summary>The keys whose requests the relay has most recently refused because of a quota.</summary>
        public IReadOnlyList<RefusedKey> Refused { get; init; } = [];
    }

    /// <summary>Stops hosting an object until a peer requests it again. Does nothing if the object is not hosted.</summary>
    internal sealed record Drop(ContentHash Id) : ISingletonMessage;

    /// <summary>Tells the node's <c>RelayDeskActor</c> to start the relay, and passes it the object registry.</summary>
    internal sealed record Begin(Akka.Actor.IActorRef Objects);
}
