using Hhs.Actors.Attachments;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Parts;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.LocalDevice;

/// <summary>Driver of a <see cref="Device"/>: a node, or a peer on one thread. Its members are all in which the two differ.</summary>
internal interface IDeviceHost : IPersonHost, IAttachmentHost
{
    /// <exception cref="ObjectDisposedException">It has stopped.</exception>
    void ThrowIfStopped();

    /// <summary>Does work on the thread that may use the store. All that was written before is in the store by then.</summary>
    Task WithStoreAsync(Action work, CancellationToken cancel = default);

    /// <summary>Creates the object for a new name, from its create payload by a seed. Done when the object is stored.</summary>
    Task<ObjectHandle> CreateAsync(string name, Func<string, Literal.Map> create, RuleSet? rules, bool isPrivate, CancellationToken cancel);

    /// <summary>Looks for an object from now on, or takes a part of it.</summary>
    Task<ObjectHandle> FollowAsync(ContentHash id, PartTerms? part, CancellationToken cancel);

    /// <summary>Dials the peers of an invitation that was just joined, or of one that is kept from an earlier join.</summary>
    void DialInviters(ObjectInvitation invitation, bool isNew);

    /// <summary>Finds out where guests can get an object.</summary>
    /// <exception cref="HhsException">An invitation would not work. The message says what this driver needs for one.</exception>
    Task<ObjectSources> SourcesAsync(ContentHash id, CancellationToken cancel);

    /// <summary>Deletes an object's entries and its allow list, and ends its sync.</summary>
    /// <exception cref="HhsException">The store cannot be written.</exception>
    Task DeleteAsync(ContentHash id);

    /// <summary>Logs a failure of work that nobody waits for.</summary>
    void Note(string what, Exception failure);
}

/// <summary>Contents of an invitation. <c>IsNear</c> says that guests on the local network find this device by its key.</summary>
internal sealed record ObjectSources(string TypeId, IReadOnlyList<PeerAddress> Peers, IReadOnlyList<InvitedTracker> Trackers, bool IsNear = false);
