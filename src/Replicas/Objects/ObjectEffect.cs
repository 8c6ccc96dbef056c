using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>
/// An action that a <see cref="ObjectMachineBase"/> asks its driver (the actor or event loop code that runs it) to carry out. The driver does so immediately.
/// </summary>
/// <remarks>
/// An effect identifies a caller or subscriber by the opaque value that the driver passed to <see cref="ObjectMachineBase.Submit"/>.
/// In a node, that value is an actor. On the event loop, it is a pending call or a reader of changes.
/// </remarks>
internal abstract record ObjectEffect
{
    // The constructor is private so that no other effects can be defined, because the code that carries out effects must handle every kind.
    private ObjectEffect() { }

    /// <summary>Sends the response to a request. If the response is a refusal and the receiver is a subscriber, its subscription ends.</summary>
    public sealed record Answer(object To, object Message) : ObjectEffect;

    /// <summary>Call <see cref="ObjectMachine.TimerFired"/> after the given delay. This replaces a running timer of the same kind.</summary>
    public sealed record ArmTimer(ObjectTimer Timer, TimeSpan After) : ObjectEffect;

    /// <summary>When the task has ended in any way, queue <c>Then</c> on the object's thread.</summary>
    public sealed record Await(Task Task, Action Then) : ObjectEffect;

    /// <summary>
    /// Waiting requests may be answerable now. Take them with <see cref="ObjectMachineBase.TakeWaiting"/>, and pass each to the machine again.
    /// </summary>
    public sealed record RetryWaiting : ObjectEffect
    {
        public static readonly RetryWaiting Instance = new();
    }

    /// <summary>
    /// Reports that an attempt to get the object has failed, and that this device has none of its entries. The driver may then stop running the object.
    /// </summary>
    public sealed record GiveUp(Reject Why) : ObjectEffect;

    /// <summary>
    /// Passes results to the sync state machine, which informs the peers.
    /// The results are either entries that became durable, or the outcome of validating entries that a peer sent.
    /// </summary>
    /// <param name="Judged">The entries, grouped by result.</param>
    /// <param name="OfferedBy">The sender of the validated entries; null for entries that became durable.</param>
    public sealed record Gossip(ObjectProtocol.Judged Judged, object? OfferedBy = null) : ObjectEffect;

    /// <summary>Entries became durable. Notify the objects that depend on this object, for example for their permissions.</summary>
    public sealed record NotifyDependents(IReadOnlyList<JournalEntry> Entries) : ObjectEffect;

    /// <summary>
    /// Asks the driver to refuse a request that needs a missing object, because no peer will connect to deliver that object.
    /// The driver may wait briefly first, in case a local write makes the request answerable.
    /// </summary>
    public sealed record RefuseSoon(object To, ObjectProtocol.Refused Refusal) : ObjectEffect;

    /// <summary>Call <see cref="ObjectMachine.OnProgress"/> once, in a later work item, as soon as a peer has announced its heads.</summary>
    public sealed record ReportProgress : ObjectEffect
    {
        public static readonly ReportProgress Instance = new();
    }

    /// <summary>Some entries were waiting for another object. Tells the sync state machine to resubmit them for validation.</summary>
    public sealed record RetryDeferred : ObjectEffect
    {
        public static readonly RetryDeferred Instance = new();
    }

    /// <summary>A caller is waiting for the object. Fetch it from peers.</summary>
    public sealed record Fetch : ObjectEffect
    {
        public static readonly Fetch Instance = new();

        /// <summary>If set, the object must be an attachment of at most this many pieces. See <see cref="ObjectProtocol.Open.PiecesMax"/>.</summary>
        public int? PiecesMax { get; init; }
    }

    /// <summary>
    /// Reports that a partial copy now starts from a new snapshot. The new snapshot may depend on other objects that the old one did not need.
    /// </summary>
    public sealed record SnapshotChanged : ObjectEffect
    {
        public static readonly SnapshotChanged Instance = new();
    }

    /// <summary>
    /// Asks the driver to store new entries. Pass the result of <see cref="LocalObject.TakeUnstored"/> to the journal, then call
    /// <see cref="ObjectMachine.Stored"/>.
    /// </summary>
    /// <remarks>Store only one batch at a time. The effect is raised again after each batch while entries remain.</remarks>
    /// <param name="MayCompleteInline">True if the driver may call <see cref="ObjectMachine.Stored"/> before it returns from this effect.</param>
    public sealed record Store(bool MayCompleteInline) : ObjectEffect
    {
        public static readonly Store AtOnce = new(true), Later = new(false);
    }

    /// <summary>The create entry of a group has become durable. Call <see cref="ObjectMachine.StartGroup"/>, but not during a commit.</summary>
    public sealed record StartGroup : ObjectEffect
    {
        public static readonly StartGroup Instance = new();
    }

    /// <summary>Asks the driver to store the batches of <see cref="GroupHost.PrepareCommit"/> in one commit.</summary>
    public sealed record StoreGroup : ObjectEffect
    {
        public static readonly StoreGroup Instance = new();
    }

    /// <summary>Sends a message of a group on the object's topic.</summary>
    public sealed record SendToGroupPeer(PeerId Peer, ReadOnlyMemory<byte> Message) : ObjectEffect;

    /// <summary>A group's machine is throwing an exception, and takes no more inputs. <c>IsDamage</c> is true if the store has lost records.</summary>
    public sealed record GroupFailed(bool IsDamage) : ObjectEffect;

    /// <summary>Sends a change to a subscriber.</summary>
    public sealed record Notify(object To, object Change) : ObjectEffect
    {
        /// <summary>For a group, the version after the change. Null for other objects, whose change leads to the stored version of their log.</summary>
        public Position? Reached { get; init; }
    }

    /// <summary>
    /// Sends a message through the sync machine to a peer that holds a partial copy. <c>Took</c> is the time spent on building the message.
    /// </summary>
    public sealed record SendToPartialCopy(PeerId Peer, PartMessage Message, TimeSpan Took) : ObjectEffect;

    /// <summary>Logs a warning about the object.</summary>
    public sealed record Warn(string Message) : ObjectEffect;

    /// <summary>Reports that entries were written locally and added to the log. They may not be durable yet.</summary>
    /// <param name="Entries">The entries; at least one.</param>
    /// <param name="By">The caller that requested the write. Null for automatic writes: a private object's keys, invitations and seals.</param>
    public sealed record Wrote(IReadOnlyList<ContentHash> Entries, object? By) : ObjectEffect;
}

/// <summary>Timers of an <see cref="ObjectMachine"/>.</summary>
internal enum ObjectTimer
{
    /// <summary>Fires when it is time to sign a new snapshot of the object, and to send it to the peers that hold a partial copy.</summary>
    Claim,

    /// <summary>Fires when it is time to maintain a private object's keys and invitations. See <see cref="MemberUpkeep"/>.</summary>
    Upkeep,

    /// <summary>Fires when the entries that an app's check has approved must be stored, although further checks are running.</summary>
    Commit,

    /// <summary>Fires regularly while an app's server holds entries, to end the holds that have expired. See <see cref="IServerChecks"/>.</summary>
    Hold,

    /// <summary>Fires regularly while the object waits for the rest of a transaction. See <see cref="PartialTransactions"/>.</summary>
    Parts,

    /// <summary>Fires when it is time to look for the notice of an upgrade. See <see cref="UpgradeWatch"/>.</summary>
    Upgrade,

    /// <summary>Fires regularly while a private object catches up with its peers for the first time.</summary>
    SyncPoll,

    /// <summary>Fires regularly while a private object's snapshot is due. See <see cref="SnapshotSaver"/>.</summary>
    Snapshot,

    /// <summary>The timer of a group's machine. See <see cref="IGroupHost.ArmTimer"/>.</summary>
    Group,
}
