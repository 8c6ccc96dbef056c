using Hhs.Actors.Journal;
using Hhs.Actors.Parts;
using Hhs.Actors.Private;
using Hhs.Model.Hashing;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>Messages to and from the registry of objects.</summary>
public static class ObjectsProtocol
{
    /// <summary>Creates an object from its create payload.</summary>
    /// <remarks>The reply is <see cref="ObjectProtocol.Applied"/> with the object's id, or <see cref="ObjectProtocol.Refused"/>.</remarks>
    public sealed record Create(Model.Json.Literal.Map Payload)
    {
        /// <summary>The rule set for an object whose type comes from the TypeScript version, or null for this node's default.</summary>
        internal RuleSet? Rules { get; init; }

        /// <summary>Whether the object is end-to-end encrypted. It then belongs to the node's user.</summary>
        internal bool IsPrivate { get; init; }

        /// <summary>Returns the request with an encrypted payload if the object is private, and otherwise unchanged.</summary>
        internal Create Sealed(ObjectServices services) => IsPrivate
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

    /// <summary>Sent by a partial copy that has become a full copy. The registry now treats it like any other object.</summary>
    internal sealed record IsWhole(ContentHash Id);

    /// <summary>Deletes the partial copy of an object. The reply is the same as for <see cref="Drop"/>, or <see cref="ObjectProtocol.Refused"/>.</summary>
    internal sealed record DropPart(ContentHash Id);

    /// <summary>Asks for the list of partial copies. The reply is <see cref="Parts"/>.</summary>
    internal sealed record GetParts
    {
        public static readonly GetParts Instance = new();
    }

    /// <summary>The node's partial copies, each with the selection that was requested.</summary>
    internal sealed record Parts(IReadOnlyList<(ContentHash Id, PartTerms Terms)> Held);

    /// <summary>Opens or fetches an object, and subscribes the sender to its newly stored entries.</summary>
    /// <param name="Id">The object to follow.</param>
    /// <param name="By">The object that refers to it, or null if the sender may fetch any object without the relay's approval.</param>
    internal sealed record Follow(ContentHash Id, ContentHash? By = null);

    /// <summary>Stops an object, and deletes it from the store. The reply is <see cref="Dropped"/> or <see cref="DropFailed"/>.</summary>
    internal sealed record Drop(ContentHash Id);

    /// <summary>The object has been deleted from the store.</summary>
    internal sealed record Dropped(ContentHash Id);

    /// <summary>The object could not be deleted, and is still in the store.</summary>
    internal sealed record DropFailed(ContentHash Id, string Why);

    /// <summary>Makes this node the owner of an object in a shared store.</summary>
    /// <remarks>The reply is <see cref="Acquired"/>. <see cref="Lost"/> may follow later.</remarks>
    internal sealed record Acquire(ContentHash Id);

    /// <summary>The node owns the object now, and the registry accepts messages for it.</summary>
    internal sealed record Acquired(ContentHash Id);

    /// <summary>Another writer has taken the object. It has stopped on this node, and the cluster must assign it to a node again.</summary>
    internal sealed record Lost(ContentHash Id);

    /// <summary>Notifies the acquirer that the object may be released: it has long been passivated or missing, and no peer syncs it.</summary>
    internal sealed record Unused(ContentHash Id);

    /// <summary>Stops an object after storing its admitted entries, so that another node can own it. The reply is <see cref="Released"/>.</summary>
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

    /// <summary>Sent by a space that has stored a seal which contradicts another seal.</summary>
    internal sealed record Contradicted(ContentHash Id, string SealAuthority, IReadOnlyList<ContentHash> Seals);

    /// <summary>Sent by an object that was asked to passivate and is about to stop. It carries the object's final summary.</summary>
    internal sealed record FellAsleep(ObjectSummary Summary);

    /// <summary>Sent by an object that has no entries and that no peer supplied. It asks the registry to stop the actor.</summary>
    internal sealed record GaveUp(ContentHash Id);

    /// <summary>Sent by an object that declines a request to passivate or to stop.</summary>
    internal sealed record StaysAwake(ContentHash Id);
}
