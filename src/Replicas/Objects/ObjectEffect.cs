using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Protocols;
using Hhs.Protocols.Parts;

namespace Hhs.Actors.Objects;

/// <summary>Effects of a <see cref="ReplicaMachine"/>. Its driver carries each out as it comes.</summary>
/// <remarks>Askers and subscribers are what the driver gave to <see cref="ReplicaMachine.Say"/>: actors in a node, calls and readers in a page.</remarks>
internal abstract record ObjectEffect
{
    private ObjectEffect() { }   // closed: a driver must know them all

    /// <summary>Answers a question. A refusal also ends a subscription.</summary>
    public sealed record Answer(object To, object Message) : ObjectEffect;

    /// <summary>Call <see cref="ObjectMachine.TimerFired"/> after the time given; replaces an armed timer of the same name.</summary>
    public sealed record ArmTimer(ObjectTimer Timer, TimeSpan After) : ObjectEffect;

    /// <summary>Waiting questions may have an answer now: say each of <see cref="ReplicaMachine.TakeWaiting"/> again.</summary>
    public sealed record AskAgain : ObjectEffect
    {
        public static readonly AskAgain Instance = new();
    }

    /// <summary>Nothing of the object is here, and an attempt to get it has failed.</summary>
    public sealed record GiveUp(Reject Why) : ObjectEffect;

    /// <summary>For the sync machine, which tells peers: entries that became durable, or verdicts on an offer.</summary>
    /// <param name="Judged">The entries.</param>
    /// <param name="OfferedBy">The sender of the offer; null for entries that became durable.</param>
    public sealed record Gossip(ObjectProtocol.Judged Judged, object? OfferedBy = null) : ObjectEffect;

    /// <summary>Entries are durable: tell the objects that are judged by this one.</summary>
    public sealed record Grew(IReadOnlyList<JournalEntry> Entries) : ObjectEffect;

    /// <summary>A question needs an object that no peer can bring. Refuse it, unless something written here answers it first.</summary>
    public sealed record RefuseSoon(object To, ObjectProtocol.Refused Refusal) : ObjectEffect;

    /// <summary>The sync machine is to offer again what was put off for another object.</summary>
    public sealed record RetryDeferred : ObjectEffect
    {
        public static readonly RetryDeferred Instance = new();
    }

    /// <summary>Somebody waits for what only peers can bring.</summary>
    public sealed record Seek : ObjectEffect
    {
        public static readonly Seek Instance = new();

        /// <summary>See <see cref="ObjectProtocol.Open.PiecesMax"/>.</summary>
        public int? PiecesMax { get; init; }
    }

    /// <summary>A part stands on a new state, which may name other objects that it is judged by.</summary>
    public sealed record Stands : ObjectEffect
    {
        public static readonly Stands Instance = new();
    }

    /// <summary>Entries were admitted: give <see cref="LocalObject.TakeUnstored"/> to the journal, then call <see cref="ObjectMachine.Stored"/>.</summary>
    /// <remarks>One batch at a time is with the journal. The effect comes again after each, while entries are left.</remarks>
    /// <param name="MayBeAtOnce">Whether <see cref="ObjectMachine.Stored"/> may be called while this is carried out.</param>
    public sealed record Store(bool MayBeAtOnce) : ObjectEffect
    {
        public static readonly Store AtOnce = new(true), Later = new(false);
    }

    /// <summary>Tells a subscriber of a change.</summary>
    public sealed record Tell(object To, object Change) : ObjectEffect;

    /// <summary>For the sync machine: a message to a peer that holds a part, and the time that it took to make.</summary>
    public sealed record TellPart(PeerId Peer, PartMessage Message, TimeSpan Took) : ObjectEffect;

    /// <summary>Something about the object for the log.</summary>
    public sealed record Warn(string What) : ObjectEffect;

    /// <summary>Entries were written here, and admitted.</summary>
    /// <param name="Entries">The entries; at least one.</param>
    /// <param name="By">The asker; null for upkeep.</param>
    public sealed record Wrote(IReadOnlyList<ContentHash> Entries, object? By) : ObjectEffect;
}

/// <summary>Timers of an <see cref="ObjectMachine"/>.</summary>
internal enum ObjectTimer
{
    /// <summary>A new state is due for the peers that hold a part.</summary>
    Claim,

    /// <summary>A member of a private object may lack a key: see <see cref="LinkMessages.Tend"/>.</summary>
    Upkeep,
}
