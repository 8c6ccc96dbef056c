using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Protocols;
using Hhs.Protocols.Parts;

namespace Hhs.Actors.Objects;

/// <summary>An action that a <see cref="ObjectMachineBase"/> asks its driver to carry out. The driver does so immediately.</summary>
/// <remarks>
/// Callers and subscribers are the opaque values that the driver passed to <see cref="ObjectMachineBase.Submit"/>:
/// actors in a node, and pending calls or change readers on the event loop.
/// </remarks>
internal abstract record ObjectEffect
{
    private ObjectEffect() { }   // The hierarchy is closed, because a driver must handle every effect.

    /// <summary>Sends the response to a request. A refusal also ends a subscription.</summary>
    public sealed record Answer(object To, object Message) : ObjectEffect;

    /// <summary>Call <see cref="ObjectMachine.TimerFired"/> after the given delay. This replaces a running timer of the same kind.</summary>
    public sealed record ArmTimer(ObjectTimer Timer, TimeSpan After) : ObjectEffect;

    /// <summary>
    /// Waiting requests may be answerable now. Take them with <see cref="ObjectMachineBase.TakeWaiting"/>, and pass each to the machine again.
    /// </summary>
    public sealed record RetryWaiting : ObjectEffect
    {
        public static readonly RetryWaiting Instance = new();
    }

    /// <summary>The object has no entries on this device, and an attempt to get it has failed.</summary>
    public sealed record GiveUp(Reject Why) : ObjectEffect;

    /// <summary>Passes entries that became durable, or the validation results of an offer, to the sync machine, which informs the peers.</summary>
    /// <param name="Judged">The entries, grouped by result.</param>
    /// <param name="OfferedBy">The sender of the offer; null for entries that became durable.</param>
    public sealed record Gossip(ObjectProtocol.Judged Judged, object? OfferedBy = null) : ObjectEffect;

    /// <summary>Entries became durable. Notify the objects that depend on this object, for example for their permissions.</summary>
    public sealed record NotifyDependents(IReadOnlyList<JournalEntry> Entries) : ObjectEffect;

    /// <summary>A request needs another object, and no peer will connect. Refuse the request, unless a local write makes it answerable first.</summary>
    public sealed record RefuseSoon(object To, ObjectProtocol.Refused Refusal) : ObjectEffect;

    /// <summary>Tells the sync machine to offer again the entries that were waiting for another object.</summary>
    public sealed record RetryDeferred : ObjectEffect
    {
        public static readonly RetryDeferred Instance = new();
    }

    /// <summary>A caller is waiting for the object. Fetch it from peers.</summary>
    public sealed record Fetch : ObjectEffect
    {
        public static readonly Fetch Instance = new();

        /// <summary>See <see cref="ObjectProtocol.Open.PiecesMax"/>.</summary>
        public int? PiecesMax { get; init; }
    }

    /// <summary>A partial copy has moved to a new snapshot, which may depend on further objects.</summary>
    public sealed record SnapshotChanged : ObjectEffect
    {
        public static readonly SnapshotChanged Instance = new();
    }

    /// <summary>Entries were admitted. Pass <see cref="LocalObject.TakeUnstored"/> to the journal, then call <see cref="ObjectMachine.Stored"/>.</summary>
    /// <remarks>Store only one batch at a time. The effect is raised again after each batch while entries remain.</remarks>
    /// <param name="MayCompleteInline">True if the driver may call <see cref="ObjectMachine.Stored"/> before it returns from this effect.</param>
    public sealed record Store(bool MayCompleteInline) : ObjectEffect
    {
        public static readonly Store AtOnce = new(true), Later = new(false);
    }

    /// <summary>Sends a change to a subscriber.</summary>
    public sealed record Notify(object To, object Change) : ObjectEffect;

    /// <summary>
    /// Sends a message through the sync machine to a peer that holds a partial copy. <c>Took</c> is the time spent on building the message.
    /// </summary>
    public sealed record SendToPartialCopy(PeerId Peer, PartMessage Message, TimeSpan Took) : ObjectEffect;

    /// <summary>Logs a warning about the object.</summary>
    public sealed record Warn(string Message) : ObjectEffect;

    /// <summary>Reports that entries were written locally and admitted. They may not be durable yet.</summary>
    /// <param name="Entries">The entries; at least one.</param>
    /// <param name="By">The caller, or null for the upkeep of members.</param>
    public sealed record Wrote(IReadOnlyList<ContentHash> Entries, object? By) : ObjectEffect;
}

/// <summary>Timers of an <see cref="ObjectMachine"/>.</summary>
internal enum ObjectTimer
{
    /// <summary>A new signed snapshot is due for the peers that hold a partial copy.</summary>
    Claim,

    /// <summary>The upkeep of a private object's members and invitations is due. See <see cref="MemberUpkeep"/>.</summary>
    Upkeep,
}
