using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Actors.Objects;

/// <summary>
/// A request to change an object on this device. It builds the operation for the object's state at the time of the write. Implementations must be immutable.
/// </summary>
public interface IObjectCommand
{
    /// <summary>
    /// Builds the operation's payload, signed if the object requires it. Returns null and the reason if the command does not apply to the object.
    /// </summary>
    Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why);

    /// <summary>
    /// Returns immutable details about a refusal, or null if there are none. It is called with the version at which the operation was refused.
    /// </summary>
    object? Explain(ReplicatedObject target, DagVersion at, SecretKey author) => null;
}

/// <summary>A query of an object's state at a version. Implementations must be immutable.</summary>
public interface IObjectQuery
{
    /// <summary>Runs the query, and returns an immutable result.</summary>
    object Answer(ReplicatedObject target, DagVersion at);
}

/// <summary>
/// Describes the change between two versions of an object, in the form that a subscriber wants to receive. Implementations must be immutable.
/// </summary>
public interface IObjectDelta
{
    /// <summary>Returns the change between two versions as an immutable value, or null if there is nothing to report.</summary>
    object? Between(ReplicatedObject target, DagVersion before, DagVersion after);
}

/// <summary>Messages to and from an object.</summary>
public static class ObjectProtocol
{
    /// <summary>Writes a command. The response is <see cref="Applied"/> once the entry is durable, or <see cref="Refused"/>.</summary>
    public sealed record Apply(IObjectCommand Command)
    {
        /// <summary>Options for the metadata that is stored in the new entry, such as the author's name. Null for the defaults.</summary>
        internal Byline? By { get; init; }
    }

    /// <summary>The response to a successful write. It names the entry, which is durable.</summary>
    public sealed record Applied(ContentHash Entry)
    {
        /// <summary>All entries that the write created, in order. Null unless the request specified author metadata (a <see cref="Byline"/>).</summary>
        internal IReadOnlyList<ContentHash>? Entries { get; init; }
    }

    /// <summary>The response to a request that failed, for example because a write is invalid or the object has not arrived.</summary>
    public sealed record Refused(Reject Why)
    {
        /// <summary>Details from <see cref="IObjectCommand.Explain"/>, or null.</summary>
        public object? More { get; init; }

        /// <summary>
        /// The entries that the write created before it was refused. They may not be durable yet.
        /// Null unless the request specified author metadata (a <see cref="Byline"/>).
        /// </summary>
        internal IReadOnlyList<ContentHash>? Entries { get; init; }
    }

    /// <summary>Runs a query at the latest durable version, or at an earlier one. The response is <see cref="Answered"/> or <see cref="Refused"/>.</summary>
    /// <param name="Query">The query.</param>
    /// <param name="At">The heads of the version to read, which must be durable. Null for the latest durable version.</param>
    public sealed record Ask(IObjectQuery Query, Position? At = null);

    /// <summary>The response that carries a query's result.</summary>
    public sealed record Answered(object Value);

    /// <summary>
    /// Waits until the object is on this device, and fetches it from peers if necessary. The response is <see cref="Status"/> or <see cref="Refused"/>.
    /// </summary>
    internal sealed record Open
    {
        public static readonly Open Instance = new();

        /// <summary>
        /// A request that also waits until a partial copy is complete. The app chooses which part of the object to copy.
        /// If the app has changed its choice, the existing copy may lack some of that part.
        /// </summary>
        public static readonly Open AsWanted = new() { IsAsWanted = true };

        public bool IsAsWanted { get; private init; }

        /// <summary>
        /// If set, the object must be an attachment (a file) of at most this many pieces.
        /// Like all attachments, it is then not announced to peers, even while it is being fetched. Null accepts any kind of object.
        /// </summary>
        public int? PiecesMax { get; init; }
    }

    /// <summary>Requests the object's status. The response is <see cref="Status"/>.</summary>
    public sealed record GetStatus
    {
        /// <summary>The only instance.</summary>
        public static readonly GetStatus Instance = new();
    }

    /// <summary>The status of this device's copy of an object: its type, its number of durable entries, and their heads.</summary>
    public sealed record Status(ContentHash Id, string TypeId, int Entries, Position Frontier)
    {
        /// <summary>Describes the partial copy that queries read. Null for a full copy.</summary>
        public PartStatus? Part { get; init; }

        /// <summary>
        /// True if the object is end-to-end encrypted. If this device can read it, <see cref="TypeId"/> is the type of the decrypted contents.
        /// </summary>
        public bool IsPrivate { get; init; }

        /// <summary>This device's access to a private object. It is <see cref="MemberAccess.None"/> for an unencrypted object.</summary>
        public MemberAccess Access { get; init; }

        /// <summary>The user who removed this device if <see cref="Access"/> has ended, and otherwise null.</summary>
        public KeyId? EndedBy { get; init; }

        /// <summary>
        /// The number of changes that this device wrote after it was removed from the private object, but before it learned of that.
        /// This device shows these changes, and all other devices ignore them.
        /// </summary>
        public int OnlyHere { get; init; }

        /// <summary>The number of changes of a private object that have arrived but are not shown, because this device lacks their key.</summary>
        public int WaitingForKey { get; init; }

        /// <summary>The number of entries that are missing because the store is damaged. Reads lack their changes until a peer supplies them again.</summary>
        /// <remarks>It is a lower bound if the damage has also destroyed the ids of entries.</remarks>
        public int MissingEntries { get; init; }

        /// <summary>
        /// The new objects that replace this encrypted object.
        /// The owner creates a replacement after changing to a new recovery phrase, and this object then becomes read-only. Usually empty.
        /// </summary>
        public IReadOnlyList<ObjectMove> Moves { get; init; } = [];

        /// <summary>The reason why the access ended. Meaningful only if <see cref="EndedBy"/> is set.</summary>
        internal AccessEnd.Causes EndCause { get; init; }

        /// <summary>True if the object is a group. Once it is readable, its <see cref="TypeId"/> is <c>GroupSpace.Id</c>.</summary>
        internal bool IsGroup { get; init; }

        /// <summary>The type that an invitation names.</summary>
        internal string InvitedTypeId => IsGroup ? GroupType.Id : TypeId;

        /// <summary>The details of how the access ended, or null if it has not ended.</summary>
        internal AccessEnd? End => EndedBy is { } by ? new(EndCause, by, OnlyHere) : null;
    }

    /// <summary>Requests the object's sync progress with the connected peers. The response is a <see cref="Hhs.Protocols.Sync.SyncProgress"/>.</summary>
    public sealed record GetProgress
    {
        /// <summary>The only instance.</summary>
        public static readonly GetProgress Instance = new();
    }

    /// <summary>Requests the sync progress of a full copy, counting only the peers with these key ids.</summary>
    internal sealed record GetProgressWith(ContentHash[] Keys);

    /// <summary>Requests the sync progress as a long poll (see <see cref="ProgressWaiters"/>). If <c>Keys</c> is null, all peers count.</summary>
    internal sealed record AwaitProgress(SyncGoal Goal, ContentHash[]? Keys)
    {
        public bool IsMetBy(SyncProgress progress) =>
            (!Goal.HasFlag(SyncGoal.WeHaveTheirs) || progress.IsSynced) && (!Goal.HasFlag(SyncGoal.PeerHasOurs) || progress is { Peers: > 0, Untaken: 0 });
    }

    /// <summary>Requests up to <c>CountMax</c> entries in arrival order, starting at the index <c>From</c>. The response is <see cref="Log"/>.</summary>
    public sealed record GetLog(int From, int CountMax);

    /// <summary>A range of durable entries with their payloads, and the total number of entries in the log.</summary>
    public sealed record Log(IReadOnlyList<Entry> Entries, int Total);

    /// <summary>
    /// Subscribes the sender to later changes, which arrive as <see cref="Changed"/> until the sender stops. The response is <see cref="Subscribed"/>.
    /// </summary>
    public sealed record Subscribe(IObjectDelta Delta)
    {
        /// <summary>
        /// For a resumed subscription, the version that the subscriber last received; null for a new subscription.
        /// A resumed subscription gets the changes since that version, and no <see cref="Subscribed"/> response.
        /// </summary>
        internal Position? From { get; init; }
    }

    /// <summary>Confirms a subscription. All changes after the version <c>Frontier</c> will be sent.</summary>
    public sealed record Subscribed(Position Frontier);

    /// <summary>Notifies a subscriber of a change.</summary>
    public sealed record Changed(ContentHash Id, object Delta);

    /// <summary>Returns the refusal for a request to an object that has no entries on this device.</summary>
    internal static Refused NotHere(ContentHash id) => new(new Reject(RejectCode.Declined, $"object {id} is not here"));

    /// <summary>A request with a deadline. An expired request is skipped, so that an overloaded object can catch up.</summary>
    /// <param name="Question">The request.</param>
    /// <param name="Until">The deadline, as a <see cref="Stopwatch.GetTimestamp"/> value of this process.</param>
    internal sealed record Awaited(object Question, long Until)
    {
        public static Awaited For(object question, TimeSpan timeout) =>
            new(question, Stopwatch.GetTimestamp() + (long)(timeout.TotalSeconds * Stopwatch.Frequency));

        public TimeSpan Left => Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp(), Until);

        public bool IsLate => Left <= TimeSpan.Zero;
    }

    /// <summary>Returns true if the sender of the message expects a response.</summary>
    internal static bool IsRequest(object message) =>
        message is Awaited or Apply or Ask or GetLog or GetProgress or GetProgressWith or GetStatus or Open or Subscribe or CreateWith or Take
            or ApplyAll or AwaitProgress or ShowReceipt or Recheck or Freeze;

    /// <summary>Closes the object to all writes for good. The response is its final <see cref="Status"/>, once all its entries are stored.</summary>
    internal sealed record Freeze
    {
        public static readonly Freeze Instance = new();
    }

    /// <summary>
    /// Reports that a device has valid receipts for these heads, so that their history needs no check.
    /// It replaces the device's earlier report. The response is <see cref="Applied"/> with the object's id.
    /// </summary>
    /// <param name="Device">The key with which the device's connection is authenticated.</param>
    /// <param name="Heads">The heads of the receipts.</param>
    internal sealed record ShowReceipt(KeyId Device, Position Heads);

    /// <summary>Has the app check a device's held entry again. The response is <see cref="Applied"/> with the object's id.</summary>
    /// <param name="Device">The key with which the device's connection is authenticated.</param>
    /// <param name="InOrder">The entries that may be refused now, because the device's earlier writes are judged.</param>
    /// <param name="Bounds">The device's description of its backlog, or null if it has sent none.</param>
    internal sealed record Recheck(KeyId Device, Position InOrder, BacklogBounds? Bounds = null);

    /// <summary>
    /// Subscribes the sender to this object's new entries.
    /// The sender is another object that depends on this one, for example for permissions.
    /// Entries arrive as <see cref="Grew"/> once they are durable.
    /// </summary>
    internal sealed record Follow
    {
        public static readonly Follow Instance = new();
    }

    /// <summary>
    /// Tells a dependent object that the object it subscribed to has restarted and lost its subscribers.
    /// The dependent object must send <see cref="Follow"/> again.
    /// </summary>
    internal sealed record FollowLost
    {
        public static readonly FollowLost Instance = new();
    }

    /// <summary>
    /// Tells a subscribed object that the object <c>Id</c> now has <c>Count</c> durable entries. <c>Last</c> holds the newest of these entries.
    /// </summary>
    internal sealed record Grew(ContentHash Id, int Count, IReadOnlyList<JournalEntry> Last);

    /// <summary>Creates the object from its first entry, which was made locally or fetched from a peer. The response is <see cref="Applied"/>.</summary>
    internal sealed record CreateWith(Entry Create)
    {
        /// <summary>The protocol rules for hashing and validating the object's entries, or null to assume the default rules.</summary>
        public RuleSet? Rules { get; init; }
    }

    /// <summary>
    /// Asks the object to validate and store entries that peers have sent, in topological order.
    /// The validation results go to the component that syncs the object with peers.
    /// </summary>
    internal sealed record Offered(IReadOnlyList<Entry> Entries)
    {
        /// <summary>True if tracing spans should be recorded for each entry.</summary>
        public bool IsTraced { get; init; }

        /// <inheritdoc cref="SyncEffect.Offer.Sender"/>
        public KeyId? Sender { get; init; }
    }

    /// <summary>
    /// Writes several commands, each based on the previous one. The response is <see cref="Applied"/> with the last entry, or <see cref="Refused"/>.
    /// </summary>
    /// <remarks>The commands before a refused command stay written.</remarks>
    internal sealed record ApplyAll(IReadOnlyList<IObjectCommand> Commands)
    {
        /// <inheritdoc cref="Apply.By"/>
        public Byline? By { get; init; }
    }

    /// <summary>Imports entries from a file, and validates them like entries from a peer.</summary>
    /// <remarks>
    /// Validation stops at the first refusal. The response is <see cref="Applied"/> with the last stored entry, or <see cref="Refused"/> if
    /// none was accepted.
    /// </remarks>
    /// <param name="Entries">The entries, in topological order. For a new object, the create entry must be first.</param>
    /// <param name="Rules">The rule set of a new object, in the format of <see cref="Replica.StoredRuleSetName"/>. Null if it is unknown.</param>
    internal sealed record Take(IReadOnlyList<Entry> Entries, string? Rules = null)
    {
        /// <summary>The reason for refusing an import in which no entry can be stored yet, because each builds on an entry that this device lacks.</summary>
        public static readonly Reject Early = new(RejectCode.InvalidOperation, "it builds on an entry that is not here");
    }

    /// <summary>
    /// The results of validating entries from peers.
    /// <c>Admitted</c> lists the entries that are valid and now durable, and can include locally written ones.
    /// <c>Deferred</c> lists the entries that wait for another object.
    /// </summary>
    internal sealed record Judged(
        IReadOnlyList<ContentHash> Admitted,
        IReadOnlyList<(ContentHash Entry, Reject Why)> Refused,
        IReadOnlyList<ContentHash> Deferred)
    {
        /// <summary>The accepted entries for which tracing spans are recorded.</summary>
        public IReadOnlyList<ContentHash> Traced { get; init; } = [];

        /// <summary>The valid entries that the app's check has refused.</summary>
        public IReadOnlyList<ContentHash> Declined { get; init; } = [];

        /// <summary>The entries that the app's check could not decide. They must be fetched again later.</summary>
        public IReadOnlyList<ContentHash> Postponed { get; init; } = [];

        /// <summary>The headers that the object needs from a peer before it can judge that peer's entries, or null.</summary>
        public (KeyId Peer, IReadOnlyList<ContentHash> Start)? WantedHeaders { get; init; }

        /// <summary>A peer whose postponed entries must be fetched again now, or null.</summary>
        public KeyId? ResumedPeer { get; init; }

        /// <summary>The entries that a private object has not taken. See <see cref="SyncInput.EntrySkipped"/>.</summary>
        public IReadOnlyList<(ContentHash Entry, bool IsWanted)> Skipped { get; init; } = [];

        /// <summary>True if all skipped entries must be fetched again now.</summary>
        public bool RetriesSkipped { get; init; }

        public bool IsEmpty =>
            Admitted.Count + Refused.Count + Deferred.Count + Declined.Count + Postponed.Count + Skipped.Count == 0
            && WantedHeaders is null && ResumedPeer is null && !RetriesSkipped;

        /// <summary>Converts the validation results to inputs for the state machine that syncs the object with peers.</summary>
        public IEnumerable<SyncInput> Inputs(TimeSpan now)
        {
            if (Admitted.Count > 0) yield return new SyncInput.EntriesAdmitted(Admitted, now);
            foreach (var (entry, why) in Refused) yield return new SyncInput.EntryRefused(entry, why, now);
            foreach (var entry in Deferred) yield return new SyncInput.EntryDeferred(entry, now);
            foreach (var entry in Declined) yield return new SyncInput.EntryDeclined(entry, IsRefused: true, now);
            foreach (var entry in Postponed) yield return new SyncInput.EntryDeclined(entry, IsRefused: false, now);
            foreach (var (entry, isWanted) in Skipped) yield return new SyncInput.EntrySkipped(entry, isWanted, now);
            if (RetriesSkipped) yield return new SyncInput.FetchSkipped(now);
            if (WantedHeaders is var (peer, start)) yield return new SyncInput.FetchHeaders(peer, start, now);
            if (ResumedPeer is { } resumed) yield return new SyncInput.FetchDeclined(resumed, now);
        }
    }
}
