using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Objects;

/// <summary>A local operation that is yet to be built on the object's present state. Immutable.</summary>
public interface IObjectCommand
{
    /// <summary>The operation's payload, signed where the object asks for it; null and the reason where it makes no sense for this object.</summary>
    Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why);

    /// <summary>More about a refusal, as an immutable value: asked at the version at which the operation was refused. Null for nothing.</summary>
    object? Explain(ReplicatedObject target, DagVersion at, SecretKey author) => null;
}

/// <summary>A question about an object's state at a version. Immutable.</summary>
public interface IObjectQuery
{
    /// <summary>The answer: an immutable value.</summary>
    object Answer(ReplicatedObject target, DagVersion at);
}

/// <summary>Form in which a subscriber is told of changes. Immutable.</summary>
public interface IObjectDelta
{
    /// <summary>What changed between two versions, as an immutable value; null for nothing.</summary>
    object? Between(ReplicatedObject target, DagVersion before, DagVersion after);
}

/// <summary>Messages to and from an object.</summary>
public static class ObjectProtocol
{
    /// <summary>Write. Answered by <see cref="Applied"/> once it is durable, or by <see cref="Refused"/>.</summary>
    public sealed record Apply(IObjectCommand Command)
    {
        /// <summary>The writer's wishes; null for none.</summary>
        internal Byline? By { get; init; }
    }

    /// <summary>The write is durable as this entry.</summary>
    public sealed record Applied(ContentHash Entry)
    {
        /// <summary>All entries that the write has made, in their order; null unless it had a <see cref="Byline"/>.</summary>
        internal IReadOnlyList<ContentHash>? Entries { get; init; }
    }

    /// <summary>Nothing was written, or nothing is known of the object.</summary>
    public sealed record Refused(Reject Why)
    {
        /// <summary>What the command has to say about it, see <see cref="IObjectCommand.Explain"/>.</summary>
        public object? More { get; init; }

        /// <summary>The entries that a write with a <see cref="Byline"/> has made before it was refused. They may be on their way to the store.</summary>
        internal IReadOnlyList<ContentHash>? Entries { get; init; }
    }

    /// <summary>Read, at the durable frontier or at a version of the past. Answered by <see cref="Answered"/> or <see cref="Refused"/>.</summary>
    /// <param name="Query">What is asked.</param>
    /// <param name="At">Durable entries whose history is looked at; null for all that is durable.</param>
    public sealed record Ask(IObjectQuery Query, Position? At = null);

    /// <summary>The answer to a question.</summary>
    public sealed record Answered(object Value);

    /// <summary>Have the object here, asking peers for it if need be. Answered by <see cref="Status"/> or <see cref="Refused"/>.</summary>
    internal sealed record Open
    {
        public static readonly Open Instance = new();

        /// <summary>The same, and of a part all that is wanted by now: an earlier one can be here.</summary>
        public static readonly Open AsWanted = new() { IsAsWanted = true };

        public bool IsAsWanted { get; private init; }

        /// <summary>Where only an attachment of at most so many pieces will do: its topic is quiet from the start. Null for any object.</summary>
        public int? PiecesMax { get; init; }
    }

    /// <summary>How the object stands. Answered by <see cref="Status"/>.</summary>
    public sealed record GetStatus
    {
        /// <summary>The only instance.</summary>
        public static readonly GetStatus Instance = new();
    }

    /// <summary>Counts and frontier of what is durable here of an object.</summary>
    public sealed record Status(ContentHash Id, string TypeId, int Entries, Position Frontier)
    {
        /// <summary>What answers rest on where only a part of the object is here; null where all is that is known.</summary>
        public PartStatus? Part { get; init; }

        /// <summary>Whether only members can read it: then <see cref="TypeId"/> is what it is for them, where this node is one.</summary>
        public bool IsPrivate { get; init; }

        /// <summary>What this device may do in a private object; <see cref="MemberAccess.None"/> for an open one.</summary>
        public MemberAccess Access { get; init; }

        /// <summary>The person who removed this device, where <see cref="Access"/> has ended; else null.</summary>
        public KeyId? EndedBy { get; init; }

        /// <summary>How many changes this device wrote before it heard of its removal. It shows them, and they count for nobody else.</summary>
        public int OnlyHere { get; init; }

        /// <summary>How many changes of a private object are here and not shown, since this device has not got their key yet.</summary>
        public int WaitingForKey { get; init; }

        /// <summary>The number of entries that are missing because the store is damaged. Reads lack their changes until a peer supplies them again.</summary>
        /// <remarks>It is a lower bound if the damage has also destroyed the ids of entries.</remarks>
        public int MissingEntries { get; init; }

        /// <summary>The objects that a private one goes on as, since its owner has a new recovery phrase; mostly none. With one it is read-only.</summary>
        public IReadOnlyList<ObjectMove> Moves { get; init; } = [];

        /// <summary>How the access has ended, where it has.</summary>
        internal AccessEnd.Causes EndCause { get; init; }

        /// <summary>All about that; null where it has not ended.</summary>
        internal AccessEnd? End => EndedBy is { } by ? new(EndCause, by, OnlyHere) : null;
    }

    /// <summary>Share the object with a version of the TypeScript original. Answered by <see cref="Applied"/> with its id, or <see cref="Refused"/>.</summary>
    internal sealed record ShareWith(string Original);

    /// <summary>How far the object has come up with its connected peers. Answered by a <see cref="Hhs.Protocols.Sync.SyncProgress"/>.</summary>
    public sealed record GetProgress
    {
        /// <summary>The only instance.</summary>
        public static readonly GetProgress Instance = new();
    }

    /// <summary>The same of a whole object, with only the peers that have one of these key ids.</summary>
    internal sealed record GetProgressWith(ContentHash[] Keys);

    /// <summary>The same as a long poll: see <see cref="ProgressWaiters"/>. Without keys all peers count.</summary>
    internal sealed record AwaitProgress(SyncGoal Goal, ContentHash[]? Keys)
    {
        public bool IsMetBy(SyncProgress progress) =>
            (!Goal.HasFlag(SyncGoal.WeHaveTheirs) || progress.IsSynced) && (!Goal.HasFlag(SyncGoal.PeerHasOurs) || progress is { Peers: > 0, Untaken: 0 });
    }

    /// <summary>The log's entries from a number on, in arrival order. Answered by <see cref="Log"/>.</summary>
    public sealed record GetLog(int From, int CountMax);

    /// <summary>Durable entries with their payloads.</summary>
    public sealed record Log(IReadOnlyList<Entry> Entries, int Total);

    /// <summary>Tell the sender of each change from now on, as <see cref="Changed"/>, until it stops. Answered by <see cref="Subscribed"/>.</summary>
    public sealed record Subscribe(IObjectDelta Delta)
    {
        /// <summary>What the sender knows already: it is told what has changed since, and not that it has subscribed. Null for one that begins.</summary>
        internal Position? From { get; init; }
    }

    /// <summary>Changes after this frontier will be told.</summary>
    public sealed record Subscribed(Position Frontier);

    /// <summary>The object changed.</summary>
    public sealed record Changed(ContentHash Id, object Delta);

    /// <summary>The refusal of whoever asks an object of which nothing is here.</summary>
    internal static Refused NotHere(ContentHash id) => new(new Reject(RejectCode.Declined, $"object {id} is not here"));

    /// <summary>A question with the time at which its asker gives up: afterwards nothing is done about it, so that who is behind catches up.</summary>
    /// <param name="Question">What is to be written or answered.</param>
    /// <param name="Until">That time, as <see cref="Stopwatch.GetTimestamp"/> of this process counts.</param>
    internal sealed record Awaited(object Question, long Until)
    {
        public static Awaited For(object question, TimeSpan patience) =>
            new(question, Stopwatch.GetTimestamp() + (long)(patience.TotalSeconds * Stopwatch.Frequency));

        public TimeSpan Left => Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp(), Until);

        public bool IsLate => Left <= TimeSpan.Zero;
    }

    /// <summary>Whether the sender of a message waits for an answer.</summary>
    internal static bool IsQuestion(object message) =>
        message is Awaited or ShareWith or Apply or Ask or GetLog or GetProgress or GetProgressWith or GetStatus or Open or Subscribe or CreateWith or Take
            or ApplyAll or AwaitProgress;

    /// <summary>Tell the sender, another object, of all that becomes durable here, as <see cref="Grew"/>.</summary>
    internal sealed record Follow
    {
        public static readonly Follow Instance = new();
    }

    /// <summary>The sender begins anew and has forgotten who follows it.</summary>
    internal sealed record FollowLost
    {
        public static readonly FollowLost Instance = new();
    }

    /// <summary>The object has so many durable entries, the last of them these.</summary>
    internal sealed record Grew(ContentHash Id, int Count, IReadOnlyList<JournalEntry> Last);

    /// <summary>The object's first entry, from this node or fetched from a peer. Answered by <see cref="Applied"/>.</summary>
    internal sealed record CreateWith(Entry Create)
    {
        /// <summary>Rule set that was chosen for it; null for the one that is assumed.</summary>
        public RuleSet? Rules { get; init; }
    }

    /// <summary>Entries from peers, in topological order. The gossip channel is answered with sync inputs.</summary>
    internal sealed record Offered(IReadOnlyList<Entry> Entries)
    {
        /// <summary>Whether what becomes of each entry is to be told as spans.</summary>
        public bool IsTraced { get; init; }
    }

    /// <summary>Write several, each on top of the one before. Answered by <see cref="Applied"/> with the last entry, or by <see cref="Refused"/>.</summary>
    /// <remarks>The commands before a refused one are written.</remarks>
    internal sealed record ApplyAll(IReadOnlyList<IObjectCommand> Commands)
    {
        /// <inheritdoc cref="Apply.By"/>
        public Byline? By { get; init; }
    }

    /// <summary>Entries from a file, in topological order, judged as those of a peer. The create entry is first if nothing of the object is here.</summary>
    /// <remarks>
    /// Judging ends at the first refusal. Answered by <see cref="Applied"/> with the last entry that is stored, or by <see cref="Refused"/> if none is.
    /// </remarks>
    /// <param name="Entries">The entries.</param>
    /// <param name="Rules">What is known of the rule set of an object that is not here yet, as <see cref="Replica.KnownRules"/>; null for nothing.</param>
    internal sealed record Take(IReadOnlyList<Entry> Entries, string? Rules = null)
    {
        /// <summary>The answer where all of them wait for others of the object.</summary>
        public static readonly Reject Early = new(RejectCode.InvalidOperation, "it builds on an entry that is not here");
    }

    /// <summary>Verdicts on offered entries, and what else became durable.</summary>
    internal sealed record Judged(
        IReadOnlyList<ContentHash> Admitted,
        IReadOnlyList<(ContentHash Entry, Reject Why)> Refused,
        IReadOnlyList<ContentHash> Deferred)
    {
        /// <summary>Those of the admitted ones that have spans.</summary>
        public IReadOnlyList<ContentHash> Traced { get; init; } = [];

        public bool IsEmpty => Admitted.Count + Refused.Count + Deferred.Count == 0;

        /// <summary>What a sync machine is to hear of it.</summary>
        public IEnumerable<SyncInput> Inputs(TimeSpan now)
        {
            if (Admitted.Count > 0) yield return new SyncInput.EntriesAdmitted(Admitted, now);
            foreach (var (entry, why) in Refused) yield return new SyncInput.EntryRefused(entry, why, now);
            foreach (var entry in Deferred) yield return new SyncInput.EntryDeferred(entry, now);
        }
    }
}
