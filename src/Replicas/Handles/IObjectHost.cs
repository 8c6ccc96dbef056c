using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Protocols.Relay;

namespace Hhs.Replicas;

/// <summary>The node or peer that runs the objects behind handles. Its methods report errors as <see cref="HhsException"/>.</summary>
internal interface IObjectHost : IPresenceHost
{
    /// <summary>
    /// Access to the user's own records about members and invitations: the user's names for people, expiry times,
    /// and revoked devices.
    /// </summary>
    IOwnNotes Notes { get; }

    /// <summary>The clock that the host uses for sync.</summary>
    TimeProvider Time { get; }

    /// <summary>On an app's server, returns the id of the user who signs with a key in an object. Other hosts have no such function.</summary>
    Func<ContentHash, KeyId, string?>? UserIdOf => null;

    /// <summary>The node or peer itself, if this host only passes requests on to it.</summary>
    IObjectHost Runtime => this;

    /// <summary>The component that redeems access invitations. Only the <see cref="Runtime"/> has one.</summary>
    InvitationRedeemer? Entrance => null;

    /// <summary>True if the objects may run in other processes. Only the <see cref="Runtime"/> knows.</summary>
    bool IsCluster => false;

    /// <summary>Runs the calls of a handle that use <see cref="Notes"/>, or other parts of the <see cref="Runtime"/>.</summary>
    CallScope Scope => CallScope.Direct;

    /// <summary>Passes a warning to the app. Call it on the <see cref="Runtime"/>.</summary>
    void Warn(string message)
    {
    }

    /// <summary>Sends an <see cref="ObjectProtocol"/> message to an object, and returns the response.</summary>
    Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel = default);

    /// <summary>Waits without a timeout until the object's first entry has arrived, and returns the object's status.</summary>
    Task<ObjectProtocol.Status> WhenHereAsync(ContentHash id, CancellationToken cancel);

    /// <summary>Offers an object to peers from now on, if the user has not shared it before. The change is stored.</summary>
    Task ShareAsync(ContentHash id, CancellationToken cancel) => Runtime == this ? Task.CompletedTask : Runtime.ShareAsync(id, cancel);

    /// <summary>Returns the limit because of which a connected relay refuses an object, or null if none does.</summary>
    Task<RelayLimit?> FindRelayRefusalAsync(ContentHash id, CancellationToken cancel) =>
        Runtime == this ? Task.FromResult<RelayLimit?>(null) : Runtime.FindRelayRefusalAsync(id, cancel);

    /// <summary>Creates the text of an invitation by which other peers can find an object.</summary>
    /// <param name="id">The object.</param>
    /// <param name="link">The secret key that gives access to a private object; null for an invitation without access.</param>
    /// <param name="cancel">Cancels the wait.</param>
    Task<string> InviteAsync(ContentHash id, SecretKey? link, CancellationToken cancel);

    /// <summary>Waits until another peer that a new invitation names has all that a guest needs. See <see cref="InvitationDelivery"/>.</summary>
    Task DeliverAsync(string invitation, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>Streams an object's changes from now on. If a query is given, its result appears in the same stream, in order with the changes.</summary>
    IAsyncEnumerable<object> ChangesAsync(ContentHash id, IObjectDelta delta, IObjectQuery? first, CancellationToken cancel);
}
