using Hhs.Actors.Journal;
using Hhs.Actors.Parts;
using Hhs.Actors.Private;
using Hhs.Model.Hashing;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>Messages to and from the registry of objects.</summary>
public static class ObjectsProtocol
{
    /// <summary>Make an object of this create payload.</summary>
    /// <remarks>Answered by <see cref="ObjectProtocol.Applied"/> with the object's id, or <see cref="ObjectProtocol.Refused"/>.</remarks>
    public sealed record Create(Model.Json.Literal.Map Payload)
    {
        /// <summary>Rule set that the object is to follow, if it is of one of the original's types; null for the one that is assumed here.</summary>
        internal RuleSet? Rules { get; init; }

        /// <summary>Whether only members are to read it: it belongs to whom the node belongs to.</summary>
        internal bool IsPrivate { get; init; }

        /// <summary>The same as everybody sees it.</summary>
        internal Create Sealed(ObjectServices services) => IsPrivate
            ? this with { Payload = new OwnPerson(services.Journal, services.Identity).Seal(Payload), IsPrivate = false } : this;
    }

    /// <summary>Have the object here: from the store, or fetched from peers.</summary>
    /// <remarks>Answered by <see cref="ObjectProtocol.Status"/> or <see cref="ObjectProtocol.Refused"/>.</remarks>
    public sealed record Open(ContentHash Id)
    {
        /// <inheritdoc cref="ObjectProtocol.Open.PiecesMax"/>
        internal int? PiecesMax { get; init; }
    }

    /// <summary>Have a part of the object here, and keep it up. Answered as <see cref="Open"/> is.</summary>
    internal sealed record TakePart(ContentHash Id, PartTerms Terms);

    /// <summary>From a part whose object is here whole by now: it is an object like any other.</summary>
    internal sealed record IsWhole(ContentHash Id);

    /// <summary>Forget the part of an object that is here. Answered as <see cref="Drop"/> is, or by <see cref="ObjectProtocol.Refused"/>.</summary>
    internal sealed record DropPart(ContentHash Id);

    /// <summary>Which objects are here in part. Answered by <see cref="Parts"/>.</summary>
    internal sealed record GetParts
    {
        public static readonly GetParts Instance = new();
    }

    /// <summary>The objects that are here in part, with what was asked for.</summary>
    internal sealed record Parts(IReadOnlyList<(ContentHash Id, PartTerms Terms)> Held);

    /// <summary>An object observes this one: it is to be here, and the sender told of its growth.</summary>
    /// <param name="Id">The object observed.</param>
    /// <param name="By">The object that observes it; null for who may have anything fetched.</param>
    internal sealed record Follow(ContentHash Id, ContentHash? By = null);

    /// <summary>Stop the object and forget all that is stored of it. Answered by <see cref="Dropped"/> or <see cref="DropFailed"/>.</summary>
    internal sealed record Drop(ContentHash Id);

    /// <summary>The object is gone from the store.</summary>
    internal sealed record Dropped(ContentHash Id);

    /// <summary>The object is still in the store.</summary>
    internal sealed record DropFailed(ContentHash Id, string Why);

    /// <summary>The object is this node's from now on. Said to a registry that shares its store with others.</summary>
    /// <remarks>Answered by <see cref="Acquired"/>, and later perhaps by <see cref="Lost"/>.</remarks>
    internal sealed record Acquire(ContentHash Id);

    /// <summary>The registry takes what is for the object.</summary>
    internal sealed record Acquired(ContentHash Id);

    /// <summary>The object has another writer: it has stopped here, and whoever places objects is to place it anew.</summary>
    internal sealed record Lost(ContentHash Id);

    /// <summary>To who has acquired the object: it has slept for long, or is not there, and nobody takes part in it. It may be released.</summary>
    internal sealed record Unused(ContentHash Id);

    /// <summary>The object is to be another node's: stop it, with all that it has admitted stored. Answered by <see cref="Released"/>.</summary>
    internal sealed record Release(ContentHash Id);

    /// <summary>Nothing of the object is here any more, and nothing of it is under way to the store.</summary>
    internal sealed record Released(ContentHash Id);

    /// <summary>A message of <see cref="ObjectProtocol"/> for an object that is here, asleep or not; the object answers.</summary>
    public sealed record ToObject(ContentHash Id, object Message);

    /// <summary>What is stored here. Answered by <see cref="Objects"/>.</summary>
    public sealed record GetObjects
    {
        /// <summary>The only instance.</summary>
        public static readonly GetObjects Instance = new();
    }

    /// <summary>Ids and entry counts, in ordinal order of the ids.</summary>
    public sealed record Objects(IReadOnlyList<(ContentHash Id, long Entries)> Stored);

    /// <summary>From a space: a seal has come that contradicts another one.</summary>
    internal sealed record Contradicted(ContentHash Id, string SealAuthority, IReadOnlyList<ContentHash> Seals);

    /// <summary>From an object that was asked to sleep: it is about to stop, and this is how it stands.</summary>
    internal sealed record FellAsleep(ObjectSummary Summary);

    /// <summary>From an object of which nothing is known, and nobody had it: let it end.</summary>
    internal sealed record GaveUp(ContentHash Id);

    /// <summary>From an object that was asked to sleep, or to end: it does not.</summary>
    internal sealed record StaysAwake(ContentHash Id);
}
