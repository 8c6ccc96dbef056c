using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Actors.Objects;

/// <summary>Messages to and from <c>ObjectsActor</c>, the actor that manages all objects of a node.</summary>
public static class ObjectsProtocol
{
    /// <summary>Creates an object. <c>Payload</c> is the content of its first entry, which names the object's type.</summary>
    /// <remarks>The reply is <see cref="ObjectProtocol.Applied"/> with the object's id, or <see cref="ObjectProtocol.Refused"/>.</remarks>
    public sealed record Create(Model.Json.Literal.Map Payload)
    {
        /// <summary>
        /// The validation rules for the new object, or null for this node's default.
        /// They matter for data types from the TypeScript implementation, whose versions have different rules.
        /// </summary>
        internal RuleSet? Rules { get; init; }

        /// <summary>Whether the new object is end-to-end encrypted. If so, the user of this node becomes its owner.</summary>
        internal bool IsPrivate { get; init; }

        /// <summary>Returns the request with an encrypted payload if the object is private, and otherwise unchanged.</summary>
        internal Create Encrypted(ObjectServices services) => IsPrivate
            ? this with { Payload = new DeviceUser(services.Journal, services.Identity).Seal(Payload), IsPrivate = false } : this;
    }

    /// <summary>Loads an object from the store, or fetches it from peers.</summary>
    /// <remarks>The reply is <see cref="ObjectProtocol.Status"/> or <see cref="ObjectProtocol.Refused"/>.</remarks>
    public sealed record Open(ContentHash Id)
    {
        /// <inheritdoc cref="ObjectProtocol.Open.PiecesMax"/>
        internal int? PiecesMax { get; init; }
    }

    /// <summary>Fetches a partial copy of an object, and keeps it up to date. The reply is the same as for <see cref="Open"/>.</summary>
    internal sealed record TakePart(ContentHash Id, PartTerms Terms);

    /// <summary>
    /// Sent by the actor of a partial copy when it has downloaded the object's whole history. From then on, the object is treated like any other full copy.
    /// </summary>
    internal sealed record IsWhole(ContentHash Id);

    /// <summary>Deletes the partial copy of an object. The reply is the same as for <see cref="Drop"/>, or <see cref="ObjectProtocol.Refused"/>.</summary>
    internal sealed record DropPart(ContentHash Id);

    /// <summary>Asks for the list of partial copies. The reply is <see cref="Parts"/>.</summary>
    internal sealed record GetParts
    {
        public static readonly GetParts Instance = new();
    }

    /// <summary>Lists the objects of which this node has only a partial copy, each with a description of the part that was requested.</summary>
    internal sealed record Parts(IReadOnlyList<(ContentHash Id, PartTerms Terms)> Held);

    /// <summary>Opens or fetches an object, and subscribes the sender to its newly stored entries.</summary>
    /// <param name="Id">The object to subscribe to.</param>
    /// <param name="By">The object that depends on <c>Id</c>, or null. If it is set, a relay checks its quotas before it fetches <c>Id</c>.</param>
    internal sealed record Follow(ContentHash Id, ContentHash? By = null);

    /// <summary>Stops an object, and deletes it from the store. The reply is <see cref="Dropped"/> or <see cref="DropFailed"/>.</summary>
    internal sealed record Drop(ContentHash Id);

    /// <summary>The object has been deleted from the store.</summary>
    internal sealed record Dropped(ContentHash Id);

    /// <summary>The object could not be deleted, and is still in the store.</summary>
    internal sealed record DropFailed(ContentHash Id, string Why);

    /// <summary>Opens the topics of stored objects, on a node that has not listed them at its start. The mesh then gets <c>Then</c>, if it is set.</summary>
    internal sealed record OfferStored(IReadOnlyList<ContentHash> Ids, IReadOnlySet<ContentHash> Attachments, object? Then = null);

    /// <summary>Makes this node the owner of an object in a shared store.</summary>
    /// <remarks>The reply is <see cref="Acquired"/>. <see cref="Lost"/> may follow later.</remarks>
    internal sealed record Acquire(ContentHash Id);

    /// <summary>Reply to <c>Acquire</c>: this cluster node owns the object now, and accepts messages for it.</summary>
    internal sealed record Acquired(ContentHash Id);

    /// <summary>
    /// Reports that another node has taken over writing the object. The object has stopped on this node, and the cluster must assign it to a node again.
    /// </summary>
    internal sealed record Lost(ContentHash Id);

    /// <summary>
    /// Tells the sender of <c>Acquire</c> that this node may give up the object. The object has been inactive for a long time, and no peer syncs it.
    /// </summary>
    internal sealed record Unused(ContentHash Id);

    /// <summary>
    /// Stops an object after storing the entries that it has accepted, so that another cluster node can own it. The reply is <see cref="Released"/>.
    /// </summary>
    internal sealed record Release(ContentHash Id);

    /// <summary>The object has stopped on this node, and none of its writes are pending.</summary>
    internal sealed record Released(ContentHash Id);

    /// <summary>Envelope for a message of <see cref="ObjectProtocol"/> to an object on this node, active or passivated. The object sends the reply.</summary>
    public sealed record ToObject(ContentHash Id, object Message);

    /// <summary>Asks for the list of stored objects. The reply is <see cref="Objects"/>.</summary>
    public sealed record GetObjects
    {
        /// <summary>The only instance.</summary>
        public static readonly GetObjects Instance = new();
    }

    /// <summary>The ids and entry counts of the stored objects, in ordinal order of the ids.</summary>
    public sealed record Objects(IReadOnlyList<(ContentHash Id, long Entries)> Stored);

    /// <summary>
    /// Reports that a space has stored two conflicting seals.
    /// A seal is an entry that makes the order of earlier transactions final.
    /// </summary>
    internal sealed record Contradicted(ContentHash Id, string SealAuthority, IReadOnlyList<ContentHash> Seals);

    /// <summary>Sent by an object's actor that was asked to passivate and is about to stop. It carries the object's final entry count and frontier.</summary>
    internal sealed record FellAsleep(ObjectSummary Summary);

    /// <summary>Sent by an object's actor when the object is not stored locally and no peer has supplied it. It asks the parent to stop the actor.</summary>
    internal sealed record GaveUp(ContentHash Id);

    /// <summary>Sent by an object that declines a request to passivate or to stop.</summary>
    internal sealed record StaysAwake(ContentHash Id);
}
