namespace Hhs.Protocols.Relay;

/// <summary>Quotas of a relay, in total and per key id. HOCON: <c>hhs.relay</c>.</summary>
public sealed record RelayQuotaSettings
{
    /// <summary>
    /// The maximum total number of objects. At the limit, objects unused for <see cref="Retain"/> are dropped to make room.
    /// If none can be dropped, a request for a new object is refused.
    /// </summary>
    public int ObjectsMax { get; init; } = 10_000;

    /// <summary>
    /// The maximum number of objects per key id. An object counts against the key id that first requested it.
    /// The default is 1,000, or unlimited on a relay with an allow list.
    /// </summary>
    public int ObjectsPerKeyMax { get => ObjectsPerKeyGiven ?? 1_000; init => ObjectsPerKeyGiven = value; }

    /// <summary>
    /// The maximum total stored size, in bytes. At the limit, new objects are refused, and a growing object stops syncing until space is free.
    /// </summary>
    public long BytesMax { get; init; } = 10L << 30;

    /// <summary>
    /// The maximum stored size per key id, in bytes. An object counts against the key id that first requested it.
    /// The limit is enforced like <see cref="BytesMax"/>.
    /// </summary>
    /// <remarks>
    /// The default is 1 GiB, or unlimited on a relay with an allow list.
    /// There, a removed member with no other object on the relay gets half of the remaining room for attachments, unless you set this limit.
    /// </remarks>
    public long BytesPerKeyMax { get => BytesPerKeyGiven ?? 1L << 30; init => BytesPerKeyGiven = value; }

    /// <summary>The maximum stored size of one object, in bytes. The relay stops syncing a larger object. This limit does not apply to attachments.</summary>
    public long ObjectBytesMax { get; init; } = 256L << 20;

    /// <summary>The retention period. An object that no peer has requested, synced or changed for this long may be dropped.</summary>
    /// <remarks>
    /// Only time in which the relay runs counts, so an outage, an old backup or a wrong clock deletes nothing.
    /// A user's home object, which is needed to restore data with the recovery phrase, is kept beyond this period while there is capacity.
    /// Attachments are kept 31 days longer, because devices renew each attachment by requesting it only once in 30 days.
    /// </remarks>
    public TimeSpan Retain { get => RetainGiven ?? TimeSpan.FromDays(90); init => RetainGiven = value; }

    /// <summary>Whether an object is dropped after its retention period even if there is room. It is, if you set only <see cref="Retain"/>.</summary>
    public bool DeleteUnused { get => DeleteUnusedGiven ?? RetainGiven is not null; init => DeleteUnusedGiven = value; }

    private TimeSpan? RetainGiven { get; init; }

    private bool? DeleteUnusedGiven { get; init; }

    internal int? ObjectsPerKeyGiven { get; init; }

    internal long? BytesPerKeyGiven { get; init; }

    /// <summary>Returns the quotas for a relay with an allow list, where the per-key limits default to unlimited.</summary>
    internal RelayQuotaSettings ForKnownKeys() =>
        this with { ObjectsPerKeyMax = ObjectsPerKeyGiven ?? int.MaxValue, BytesPerKeyMax = BytesPerKeyGiven ?? long.MaxValue };
}
