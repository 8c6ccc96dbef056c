using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>All that a <see cref="GroupReplica"/> needs from outside. The replica has no clock, thread or I/O of its own.</summary>
/// <param name="Keys">Returns the device's member keys. The first is the node's key, which also seals.</param>
/// <param name="UtcNow">The wall clock, for seals, links and the numbers of writes.</param>
/// <param name="Elapsed">The time since an arbitrary start, for delays.</param>
/// <param name="Random">Randomness for delays and local encryption.</param>
/// <param name="Send">Sends a message. The owner holds it back until the store's changes are durable.</param>
internal sealed record GroupEnvironment(
    Func<IReadOnlyList<MemberSecret>> Keys, Func<DateTimeOffset> UtcNow, Func<TimeSpan> Elapsed, IRandomSource Random, Action<PeerId, byte[]> Send)
{
    /// <summary>Returns true for a peer that the settings, the app or an invitation names.</summary>
    public Predicate<KeyId> IsChosenPeer { get; init; } = _ => false;

    /// <summary>Returns true while this node has no room for its peers' writes.</summary>
    public Func<bool> IsFull { get; init; } = () => false;

    /// <summary>Returns true if a full disk has refused the latest commit.</summary>
    public Func<bool> IsDiskFull { get; init; } = () => false;

    /// <summary>Tells whether the store may have been restored, so that its sealer must wait.</summary>
    public SealerWaits Waits { get; init; } = new(UtcNow);

    /// <summary>The node's attachments, or null if it has no store for them.</summary>
    public IAttachmentKeeper? Attachments { get; set; }

    /// <summary>The way to the push services, or null if this node sends no notifications.</summary>
    public IPushSender? Push { get; set; }

    /// <summary>Asks for a further step when a task has ended.</summary>
    public Action<Task> WakeAfter { get; init; } = _ => { };

    public MultiplyAll Multiply { get; init; } = KeyBoxes.MultiplyNow;

    public Action<string> Warn { get; init; } = _ => { };

    /// <summary>The earliest time of <see cref="Elapsed"/> at which the last step wanted to go on, or null.</summary>
    public TimeSpan? WakeUpAt { get; set; }

    public long Seconds() => Math.Max(0, UtcNow().ToUnixTimeSeconds());

    /// <summary>Returns true if a time has come, and otherwise asks to be woken then.</summary>
    public bool HasCome(TimeSpan time)
    {
        if (Elapsed() >= time) return true;
        if (!(WakeUpAt <= time)) WakeUpAt = time;
        return false;
    }

    /// <summary>Returns a random time within the next seconds, so that mostly one device does the work that many could do.</summary>
    public TimeSpan Soon()
    {
        Span<byte> random = stackalloc byte[1];
        Random.Fill(random);
        return Elapsed() + TimeSpan.FromMilliseconds(1_000 + (random[0] * 35));
    }
}
