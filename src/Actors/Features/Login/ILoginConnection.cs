using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Actors.Transport;

namespace Hhs.Actors;

/// <summary>
/// A connection from a user who has logged in to the app that hosts this node.
/// The user may sync only the objects on the connection's own allow list, which starts empty.
/// </summary>
internal interface ILoginConnection : IFrameConnection
{
    /// <summary>The maximum number of objects on the allow list.</summary>
    long TopicsMax { get; }

    /// <summary>Called when the peer has authenticated its key. From now on, the session accepts <see cref="AllowList"/> messages.</summary>
    void Identified(PublicKey key, IActorRef session);

    /// <summary>Returns true if the attachment may be synced with this peer: see <see cref="Hhs.Protocols.IOpenTopics.Shares"/>.</summary>
    bool Shares(ContentHash file, bool isVisited);

    /// <summary>Called with each outgoing sync message, before its encrypted frame is sent. The connection can send a receipt first.</summary>
    void OnSending(string topic, ReadOnlyMemory<byte> message);

    /// <summary>Called with each incoming sync message, before it has been validated.</summary>
    void OnReceived(string topic, ReadOnlyMemory<byte> message);

    /// <inheritdoc cref="Hhs.Protocols.IOpenTopics.TryExcuseLeave"/>
    bool TryExcuseLeave();
}

/// <summary>The objects that the peer of an <see cref="ILoginConnection"/> may sync from now on, and those that were added or removed.</summary>
internal sealed record AllowList(ImmutableHashSet<string> Topics, string[] Changed)
{
    /// <summary>The allowed objects of which the peer gets nothing but requests for its own entries. An object must leave the list to change sides.</summary>
    public ImmutableHashSet<string> UploadOnly { get; init; } = [];

    /// <summary>The allowed objects that hold the permissions of a collection.</summary>
    public ImmutableHashSet<string> Permissions { get; init; } = [];
}

/// <summary>Event: a user's access rights may have changed. Each node of a cluster publishes it on its event stream.</summary>
internal sealed record UserChanged(ContentHash User) : ISingletonMessage;

/// <summary>Event: a collection of the app has a new generation, was deleted, or is in use again. Each node of a cluster publishes it.</summary>
internal sealed record CollectionReplaced(string Name) : ISingletonMessage;
