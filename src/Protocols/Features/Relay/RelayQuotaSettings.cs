namespace Hhs.Protocols.Relay;

/// <summary>Quotas of a relay, in all and for one key id. HOCON: <c>hhs.relay</c>.</summary>
public sealed record RelayQuotaSettings
{
    /// <summary>Objects in all; when full, those that are due by <see cref="Retain"/> make room, else a request is refused.</summary>
    public int ObjectsMax { get; init; } = 10_000;

    /// <summary>Objects that one key id asked for first. Unless it is set: 1,000, and no bound of its own on a relay with an allow list.</summary>
    public int ObjectsPerKeyMax { get => ObjectsPerKeyGiven ?? 1_000; init => ObjectsPerKeyGiven = value; }

    /// <summary>Stored bytes in all; beyond it nothing is taken, and an object that grows is not carried until there is room.</summary>
    public long BytesMax { get; init; } = 10L << 30;

    /// <summary>Stored bytes of the objects that one key id asked for first; the same for them.</summary>
    /// <remarks>Unless it is set: 1 GiB, and no bound of its own on a relay with an allow list.</remarks>
    public long BytesPerKeyMax { get => BytesPerKeyGiven ?? 1L << 30; init => BytesPerKeyGiven = value; }

    /// <summary>Stored bytes of one object; beyond it the object is not carried any more. Not for attachments.</summary>
    public long ObjectBytesMax { get; init; } = 256L << 20;

    /// <summary>An object that nobody has asked for, taken part in or written to for so long is dropped. A person's home stays while there is room.</summary>
    /// <remarks>Attachments stay 31 days longer, since devices ask for each only once in 30 days.</remarks>
    public TimeSpan Retain { get; init; } = TimeSpan.FromDays(90);

    internal int? ObjectsPerKeyGiven { get; init; }

    internal long? BytesPerKeyGiven { get; init; }

    /// <summary>The quotas of a relay whose operator knows every key.</summary>
    internal RelayQuotaSettings ForKnownKeys() =>
        this with { ObjectsPerKeyMax = ObjectsPerKeyGiven ?? int.MaxValue, BytesPerKeyMax = BytesPerKeyGiven ?? long.MaxValue };
}
