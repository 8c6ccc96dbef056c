using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Parts;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Sync;

/// <summary>Record of a peer since its connection carries the topic. Losing a place among the peers does not clear it.</summary>
internal readonly record struct PeerRecord(
    TimeSpan AskedAt, bool IsProven = false, int Charged = 0, int Failures = 0, TimeSpan NotBefore = default, VainWork? Vain = null,
    bool IsAskedAlone = false);

/// <summary>State of one peer in a sync machine.</summary>
internal sealed class SyncPeer(PeerId id, PeerKind kind, bool takesEntries, SyncSettings settings)
{
    public PeerId Id { get; } = id;

    public PeerKind Kind { get; } = kind;

    public TimeSpan JoinedAt { get; init; }

    /// <summary>What it has done so far, also before it lost a place that it had.</summary>
    public PeerRecord Record
    {
        get => new(AskedAt, IsProven, Charged, Failures, NotBefore, Vain, IsAskedAlone);
        init => (AskedAt, IsProven, Charged, Failures, NotBefore, Vain, IsAskedAlone) =
            (value.AskedAt, value.IsProven, value.Charged, value.Failures, value.NotBefore, value.Vain ?? new(), value.IsAskedAlone);
    }

    /// <summary>Has brought something that was admitted, and not failed since.</summary>
    public bool IsProven { get; set; }

    /// <summary>Reads messages of packed entries: it is sent what is new itself, and asked for entries instead of headers and payloads.</summary>
    public bool TakesEntries => takesEntries;

    /// <summary>Reads entries with very many predecessors, as the original does.</summary>
    public bool TakesWide { get; init; }

    /// <summary>Reads entries whose payloads are hashed as RFC 8785 spells them, or is an original, of which nobody knows.</summary>
    public bool TakesRfc8785 { get; init; }

    /// <summary>Holds a part only: it is told what is new, and asked for nothing.</summary>
    public bool IsPart { get; set; }

    /// <summary>What it asks about states.</summary>
    public PartQuestions Questions { get; } = new();

    /// <summary>Tips of ours that it was sent with all that they lead to; it can still have dropped them.</summary>
    public Position Given { get; set; } = Position.Empty;

    /// <summary>There is something new for it, which waits until what it was sent before has left.</summary>
    public bool IsPushDue { get; set; }

    /// <summary>Has been told that what it sends is here already.</summary>
    public bool IsPruned { get; set; }

    /// <summary>Wants more than may be asked for beside other requests.</summary>
    public bool IsAskedAlone { get; set; }

    public int Charged { get; set; }

    /// <summary>It follows another version of the original with this object: it is neither asked nor answered.</summary>
    public bool IsMisfit { get; set; }

    /// <summary>Who it has proven to be; null if that was not said.</summary>
    public KeyId? KeyId { get; init; }

    /// <summary>What it was sent and has not drained.</summary>
    public UnreadMessages Unread { get; set; }

    /// <summary>Size of that.</summary>
    public int InFlight => Unread.Size;

    /// <summary>Size of what was drained since it joined.</summary>
    public long Drained { get; set; }

    /// <summary>The latest frontier it told us; null before the first, and after one that it could not back up.</summary>
    public Position? Announced
    {
        get;
        set => (field, IsAllHere) = (value, false);
    }

    /// <summary>All of that is here, and stays so: it need not be looked at again.</summary>
    public bool IsAllHere { get; set; }

    /// <summary>When it last told a frontier; null if it has told none since its first.</summary>
    public TimeSpan? HeardAt { get; set; }

    /// <summary>The newest tips of its frontiers that we know: it has all that they lead to.</summary>
    public Position Has { get; set; } = Position.Empty;

    /// <summary>What it has of ours and what it has been told of.</summary>
    public PeerStage Stage { get; } = new(kind == PeerKind.Original ? settings.OriginalStageEntries : settings.NativeStageEntries) { IsEarly = takesEntries };

    /// <summary>The latest frontier we told it.</summary>
    public Position? LastSent { get; set; }

    public TimeSpan LastSentAt { get; set; }

    /// <summary>How often the peer was told the same again, while its own frontier stayed the same.</summary>
    public int Repeats { get; set; }

    /// <summary>How many entries we had then.</summary>
    public int LastSentCount { get; set; }

    /// <summary>It had told us nothing when we told it, so it may not have been listening: that does not count as an answer.</summary>
    public bool ToldUnheard { get; set; }

    /// <summary>When it last brought news; null for never.</summary>
    public TimeSpan? BroughtAt { get; set; }

    /// <summary>Told of growth at once, not later (see <see cref="Plumtree"/>).</summary>
    public bool IsEager { get; set; } = true;

    /// <summary>Has been asked for what it announced, and not told since what has become of it.</summary>
    public bool IsOwedReceipt { get; set; }

    /// <summary>When it was first told at once of what it has not asked for since; null if it has, or has been told nothing.</summary>
    public TimeSpan? PushedAt { get; set; }

    /// <summary>The latest tips that it told us or that we told it.</summary>
    public BoundedSet<ContentHash> Common { get; } = new(32);

    /// <summary>Whether there is anything in the position that we have not told it, nor it us.</summary>
    public bool Lacks(Position target)
    {
        foreach (var tip in target.Hashes)
        {
            if (Announced?.Contains(tip) != true && LastSent?.Contains(tip) != true && !Common.Contains(tip)) return true;
        }
        return false;
    }

    /// <summary>The last entries that it asked for and that were not here: newer originals ask again only after the next frontier.</summary>
    public BoundedSet<ContentHash> Missed { get; } = new(64);

    /// <summary>One of these is here now: it is told our frontier, even the same again.</summary>
    public bool IsToldAgain { get; set; }

    /// <summary>A frontier was held back because too much is in flight.</summary>
    public bool FrontierOwed { get; set; }

    /// <summary>When it was last given something that it asked for.</summary>
    public TimeSpan ServedAt { get; set; }

    /// <summary>What is done about it if it is an original that got stuck.</summary>
    public Rescue Rescue { get; } = new();

    /// <summary>Not asked for anything before this time.</summary>
    public TimeSpan NotBefore
    {
        get => Vain.PaidAt > field ? Vain.PaidAt : field;
        set;
    }

    /// <summary>It is not asked because all that it had for us has to wait for another object.</summary>
    public bool IsForLater { get; set; }

    /// <summary>What it has had us do for nothing.</summary>
    public VainWork Vain { get; private init; } = new();

    /// <summary>Entries of its that were refused since the last keep-alive.</summary>
    public int Refused { get; set; }

    /// <summary>News that it sent while it had us do too much for nothing.</summary>
    public byte[]? PutAside { get; set; }

    /// <summary>When it last brought something that was admitted, or got its place.</summary>
    public TimeSpan UsefulAt { get; set; }

    /// <summary>When it was last asked for something; before that, when it joined.</summary>
    public TimeSpan AskedAt { get; set; }

    /// <summary>An original is not asked for a walk before this time.</summary>
    public TimeSpan NoWalkBefore { get; set; }

    /// <summary>How fast it brings payloads.</summary>
    public PeerSpeed Speed { get; } = new();

    /// <summary>Failures since it last brought something good: the exponent of its back-off.</summary>
    public int Failures { get; set; }

    /// <summary>Requests to it that are over; their late answers are no fault.</summary>
    public BoundedSet<string> Retired { get; } = new(64);

    /// <summary>Requests that we never made and that it answered soon after joining.</summary>
    /// <remarks>Whoever had the object before may have made them: an earlier start of it, or another node.</remarks>
    public HashSet<string> Inherited { get; } = new(StringComparer.Ordinal);

    /// <summary>Its requests that wait for their turn.</summary>
    public Queue<SyncMessage> Requests { get; } = new();

    /// <summary>The response that is being sent to it.</summary>
    public Response? Responding { get; set; }

    /// <summary>The last payloads sent to it along with a walk: an original may have lost them all.</summary>
    public Response.Payloads? LastAuto { get; set; }

    /// <summary>Nothing of a response is sent before this time.</summary>
    public TimeSpan PausedUntil { get; set; }
}
