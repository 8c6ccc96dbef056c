using Hhs.Actors.Journal;

namespace Hhs.Actors;

/// <summary>Messages to and from <see cref="JournalActor"/>.</summary>
internal static class JournalProtocol
{
    /// <summary>
    /// Asks the actor to store entries. The sender gets <see cref="Appended"/> or <see cref="AppendFailed"/>, in the order of its requests.
    /// </summary>
    /// <param name="Batch">The entries of one object.</param>
    /// <param name="Tag">Any value. The response returns it unchanged.</param>
    public sealed record Append(ObjectBatch Batch, object Tag)
    {
        /// <summary>Further batches, which are stored in the same commit.</summary>
        internal IReadOnlyList<ObjectBatch> More { get; init; } = [];
    }

    /// <summary>Response to <see cref="Append"/>: the entries are durable.</summary>
    public sealed record Appended(object Tag);

    /// <summary>Response to <see cref="Append"/>: the batch was refused, or its commit failed.</summary>
    public sealed record AppendFailed(object Tag, JournalFault Fault, string Reason)
    {
        /// <summary>Whether the error is transient, so that the same request may succeed later.</summary>
        internal bool IsTransient { get; init; }
    }

    /// <summary>Asks the actor to delete an object after all earlier appends. The response is <see cref="Dropped"/> or <see cref="DropFailed"/>.</summary>
    public sealed record Drop(ContentHash ObjectId);

    /// <summary>Response to <see cref="Drop"/>: the object has been deleted from the store.</summary>
    public sealed record Dropped(ContentHash ObjectId);

    /// <summary>Response to <see cref="Drop"/>: the object could not be deleted.</summary>
    public sealed record DropFailed(ContentHash ObjectId, string Reason);

    /// <summary>Asks the actor to commit all earlier appends. The response is <see cref="Drained"/>.</summary>
    internal sealed record Drain(ContentHash ObjectId);

    /// <summary>Response to <see cref="Drain"/>: every earlier append of the object has been stored or refused.</summary>
    internal sealed record Drained(ContentHash ObjectId);

    /// <summary>Subscribes the sender to <see cref="ObjectGrew"/> for all objects. It replaces the previous subscriber.</summary>
    internal sealed record WatchSizes
    {
        public static readonly WatchSizes Instance = new();
    }

    /// <summary>Reports an object's new total size in bytes after a commit.</summary>
    internal sealed record ObjectGrew(ContentHash ObjectId, long Bytes);

    /// <summary>
    /// Published on the event stream when the store fails. Writes fail until a restart or, after a transient error, until the store recovers.
    /// </summary>
    public sealed record JournalFailed(JournalFault Fault, string Reason);

    /// <summary>Published on the event stream when the store accepts writes again after a transient error, such as a full disk.</summary>
    internal sealed record JournalRecovered
    {
        public static readonly JournalRecovered Instance = new();
    }
}
