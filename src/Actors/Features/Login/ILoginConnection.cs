using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Actors.Singletons;
using Hhs.Actors.Transport;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Actors.Mesh;

/// <summary>Connection of a user who has logged in to the host app. Its session has an allow list of its own, which begins empty.</summary>
internal interface ILoginConnection : IFrameConnection
{
    /// <summary>The peer has proved its key. From now on the session takes an <see cref="AllowList"/>.</summary>
    void Identified(PublicKey key, IActorRef session);

    /// <summary>See <see cref="Protocols.Session.IOpenTopics.Shares"/>.</summary>
    bool Shares(ContentHash file, bool isVisited);
}

/// <summary>The objects that are open to the peer of an <see cref="ILoginConnection"/> from now on.</summary>
internal sealed record AllowList(ImmutableHashSet<string> Topics);

/// <summary>A user's rights may have changed. Each node of a cluster publishes it on its event stream.</summary>
internal sealed record UserChanged(ContentHash User) : ISingletonMessage;
