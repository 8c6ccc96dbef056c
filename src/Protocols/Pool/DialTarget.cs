using Hhs.Model.Identity;

namespace Hhs.Protocols.Pool;

/// <summary>Address to dial, and the key that has to answer there.</summary>
internal readonly record struct Destination(KeyId KeyId, Uri Endpoint);

/// <summary>State of one address that is dialled or connected. Only the <see cref="Dialler"/> changes it.</summary>
internal sealed class DialTarget(Destination where)
{
    public Destination Where => where;

    /// <summary>Whether to stay connected and to offer every topic.</summary>
    public bool IsKept { get; set; }

    /// <summary>Whether people are told when it cannot be reached.</summary>
    public bool IsNamed { get; set; }

    /// <summary>Topics that discovery wants of it.</summary>
    public HashSet<string> Topics { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether it waits for its turn, or is being dialled.</summary>
    public bool IsDialling { get; set; }

    /// <summary>The session that serves it, whichever side has dialled.</summary>
    public PeerId? Session { get; set; }

    public bool IsUnderWay => IsDialling || Session is not null;

    /// <summary>Whether a wake-up came during its present attempt. A failure then says nothing about the new network, so no pause follows.</summary>
    public bool IsAttemptStale { get; set; }

    /// <summary>End of its pause; null if it does not pause.</summary>
    public TimeSpan? DueAt { get; set; }

    /// <summary>End of a pause that no news shortens.</summary>
    public TimeSpan RestsUntil { get; set; }

    /// <summary>Whether it has led to this very node the last time.</summary>
    public bool IsOwn { get; set; }

    /// <summary>Failures in a row.</summary>
    public int Failures { get; set; }

    /// <summary>Why the last dial or session has ended.</summary>
    public string? Trouble { get; set; }

    /// <summary>An original hangs up when it lacks the topic that it is asked for first. These it has declined in this round.</summary>
    public HashSet<string> Declined { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether its last session has ended so.</summary>
    public bool IsDeclined { get; set; }
}
