using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>
/// The host that runs a <see cref="Device"/>: a node, or a peer on an event loop. This interface covers everything in which the two kinds of host differ.
/// </summary>
internal interface IDeviceHost : IPersonHost, IAttachmentHost
{
    /// <summary>The reasons why the host's connections fail. It is empty for a host that logs them itself. Any thread may read it.</summary>
    IEnumerable<string> ConnectionErrors => [];

    /// <summary>Returns the keys of the peers that the app has chosen to stay connected to.</summary>
    Task<IReadOnlyList<KeyId>> ConfiguredPeersAsync();

    /// <summary>Throws if the host has stopped.</summary>
    /// <exception cref="ObjectDisposedException">The host has stopped.</exception>
    void ThrowIfStopped();

    /// <summary>Runs work on a thread that may use the store, after all earlier writes have reached the store.</summary>
    Task WithStoreAsync(Action work, CancellationToken cancel = default);

    /// <summary>
    /// Creates the object for a new name. <paramref name="create"/> builds the create payload from a seed. Completes when the object is stored.
    /// </summary>
    Task<ObjectHandle> CreateAsync(string name, Func<string, Literal.Map> create, RuleSet? rules, bool isPrivate, CancellationToken cancel);

    /// <summary>Starts syncing an object, or only a partial copy if <paramref name="part"/> is given.</summary>
    Task<ObjectHandle> FollowAsync(ContentHash id, PartTerms? part, CancellationToken cancel);

    /// <summary>Dials the peers of an invitation. <paramref name="isNew"/> is false if the invitation was stored by an earlier join.</summary>
    void DialInviters(ObjectInvitation invitation, bool isNew);

    /// <summary>Returns the peers and trackers from which guests can get an object.</summary>
    /// <exception cref="HhsException">Guests could not reach the object. The message says how to configure this driver for invitations.</exception>
    Task<ObjectSources> SourcesAsync(ContentHash id, CancellationToken cancel);

    /// <summary>Deletes an object's entries and its allow list, and ends its sync.</summary>
    /// <exception cref="HhsException">The store cannot be written.</exception>
    Task DeleteAsync(ContentHash id);

    /// <summary>Logs a failure of background work.</summary>
    void LogFailure(string message, Exception failure);
}

/// <summary>
/// The data that goes into an invitation: the object's type, and the peers and trackers from which a guest can get the object.
/// <c>IsOnLocalNetwork</c> is true if guests on the local network can find this device by its key.
/// </summary>
internal sealed record ObjectSources(string TypeId, IReadOnlyList<PeerAddress> Peers, IReadOnlyList<InvitedTracker> Trackers, bool IsOnLocalNetwork = false);
