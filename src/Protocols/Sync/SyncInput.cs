using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Parts;

namespace Hhs.Protocols.Sync;

/// <summary>Inputs of a sync machine.</summary>
/// <param name="Now">Time since any fixed start; never goes back between two inputs.</param>
[EditorBrowsable(Never)] public abstract record SyncInput(TimeSpan Now)
{
    /// <summary>Our replica grew: by local writes, by offered entries, or otherwise. The replica already contains them.</summary>
    public sealed record EntriesAdmitted(IReadOnlyList<ContentHash> Entries, TimeSpan Now) : SyncInput(Now);

    /// <summary>An offered entry needs something of another object first: keep it, and offer it again on <see cref="RetryDeferred"/>.</summary>
    public sealed record EntryDeferred(ContentHash Entry, TimeSpan Now) : SyncInput(Now);

    /// <summary>An offered entry breaks a rule of the object's type: forget it with all that depends on it, and charge its source.</summary>
    public sealed record EntryRefused(ContentHash Entry, Reject Why, TimeSpan Now) : SyncInput(Now);

    /// <summary>A message came in on the object's topic, as the secure channel delivered it. The bytes are not kept.</summary>
    public sealed record MessageArrived(PeerId Peer, ReadOnlyMemory<byte> Message, TimeSpan Now) : SyncInput(Now);

    /// <summary>The session has written so many bytes of <see cref="SyncEffect.Send"/> to the peer's socket: room for more.</summary>
    public sealed record Drained(PeerId Peer, int Bytes, TimeSpan Now) : SyncInput(Now);

    /// <summary>A connection carries the object's topic from now on.</summary>
    public sealed record PeerJoined(PeerId Peer, PeerKind Kind, TimeSpan Now) : SyncInput(Now)
    {
        /// <summary>Whether it reads messages of packed entries.</summary>
        internal bool TakesEntries { get; init; }

        /// <summary>Whether it reads messages about parts.</summary>
        internal bool TakesParts { get; init; }

        /// <summary>Whether it reads entries with more than <see cref="Limits.PrevEntryHashesMax"/> predecessors. The original has no bound.</summary>
        internal bool TakesWide { get; init; }

        /// <summary>Whether it reads entries whose payloads are hashed as RFC 8785 spells them. Of originals nobody knows: older ones do not.</summary>
        internal bool TakesRfc8785 { get; init; }

        /// <summary>The key that it has proven to have; null if nobody needs to know.</summary>
        internal KeyId? KeyId { get; init; }

        /// <summary>Whether it has said that it holds a part, before it lost its place to another.</summary>
        internal bool IsPart { get; init; }

        /// <summary>Whether it wanted to be told of claims then.</summary>
        internal bool IsFollowing { get; init; }

        /// <summary>What it had done until then; null for a new one.</summary>
        internal PeerRecord? Record { get; init; }
    }

    /// <summary>Somebody waits for peers to have what was written to the part here.</summary>
    internal sealed record Awaited(TimeSpan Now) : SyncInput(Now);

    /// <summary>What the object says to a peer that holds a part of it, or wants to: answers to <see cref="SyncEffect.PartAsked"/>, and claims.</summary>
    internal sealed record PartTold(PeerId Peer, PartMessage Message, TimeSpan Now) : SyncInput(Now)
    {
        /// <summary>Time that the object needed to answer.</summary>
        public TimeSpan Took { get; init; }
    }

    /// <summary>The connection is gone, and with it everything in flight on it.</summary>
    public sealed record PeerLeft(PeerId Peer, TimeSpan Now) : SyncInput(Now);

    /// <summary>Another object grew: entries that were deferred may be admissible now.</summary>
    public sealed record RetryDeferred(TimeSpan Now) : SyncInput(Now);

    /// <summary>A timer that an <see cref="SyncEffect.ArmTimer"/> asked for has run out. A late or repeated one is harmless.</summary>
    public sealed record TimerFired(SyncTimer Timer, TimeSpan Now) : SyncInput(Now);
}
