using Hhs.Actors.Singletons;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Protocols.Relay;

namespace Hhs.Actors.Relay;

/// <summary>Messages to and from a node's relay.</summary>
[EditorBrowsable(Never)] public static class RelayProtocol
{
    /// <summary>The object has grown beyond a bound: the relay takes no more of it, and no longer serves it.</summary>
    /// <remarks>Published on the event stream. In a cluster, that is the stream of the node that decides.</remarks>
    public sealed record Stopped(ContentHash Id, Reject Why);

    /// <summary>Published on the event stream (in a cluster, of the node that decides): the object is not hosted any more.</summary>
    public sealed record Dropped(ContentHash Id);

    /// <summary>What is hosted. Answered by <see cref="Hosted"/>.</summary>
    public sealed record GetHosted : ISingletonMessage
    {
        /// <summary>The only instance.</summary>
        public static readonly GetHosted Instance = new();
    }

    /// <summary>What is hosted or being fetched, in ordinal order of the ids.</summary>
    public sealed record Hosted(IReadOnlyList<HostedObject> Objects) : ISingletonMessage
    {
        /// <summary>The keys for which the relay last had no room.</summary>
        public IReadOnlyList<RefusedKey> Refused { get; init; } = [];
    }

    /// <summary>Host the object no more, if it is hosted, until somebody asks for it again.</summary>
    internal sealed record Drop(ContentHash Id) : ISingletonMessage;

    /// <summary>To the desk: this is the registry.</summary>
    internal sealed record Begin(Akka.Actor.IActorRef Objects);
}
