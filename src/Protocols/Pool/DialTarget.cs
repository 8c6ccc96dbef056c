namespace Hhs.Protocols;

/// <summary>An address to dial, and the key id that the peer at that address must prove.</summary>
internal readonly record struct Destination(KeyId KeyId, Uri Endpoint);

/// <summary>State of one address that is dialled or connected. Only the <see cref="Dialler"/> changes it.</summary>
internal sealed class DialTarget(Destination where)
{
    public Destination Where => where;

    /// <summary>Whether the dialler stays connected to this address, and asks the peer there to sync all objects.</summary>
    public bool IsPersistent { get; set; }

    /// <summary>Whether a failure to reach the target is reported to the user.</summary>
    public bool ReportsFailures { get; set; }

    /// <summary>The topics (object ids) that peer discovery wants to sync with the peer at this address.</summary>
    public HashSet<string> Topics { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether a dial to this target is queued or in progress.</summary>
    public bool IsDialling { get; set; }

    /// <summary>The session with this target, regardless of which side dialled. Null if there is none.</summary>
    public PeerId? Session { get; set; }

    public bool IsActive => IsDialling || Session is not null;

    /// <summary>Whether the device woke up or changed networks during the current attempt. A failure then causes no back-off.</summary>
    public bool IsAttemptStale { get; set; }

    /// <summary>The time of the next dial, or null if none is scheduled.</summary>
    public TimeSpan? DueAt { get; set; }

    /// <summary>The earliest time for the next dial. Opening a new object can cut the ordinary back-off short, but not this delay.</summary>
    public TimeSpan NotBefore { get; set; }

    /// <summary>Whether the last connection to this address reached this node itself.</summary>
    public bool IsSelf { get; set; }

    /// <summary>Whether another key than the expected one was the last to answer at this address.</summary>
    public bool IsWrongKey { get; set; }

    /// <summary>The number of consecutive failures.</summary>
    public int Failures { get; set; }

    /// <summary>The time of the last dial that reached nobody, or null if none has failed.</summary>
    public TimeSpan? FailedAt { get; set; }

    /// <summary>The reason why the last dial or session ended.</summary>
    public string? LastError { get; set; }

    /// <summary>
    /// The topics (object ids) that a TypeScript peer has declined.
    /// Such a peer disconnects if it lacks the first topic requested, so each dial tries another topic. The set is cleared when all have been tried.
    /// </summary>
    public HashSet<string> DeclinedTopics { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether the last session ended because a TypeScript peer declined the first topic.</summary>
    public bool IsDeclined { get; set; }
}
