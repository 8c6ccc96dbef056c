namespace Hhs.Actors.Telemetry;

/// <summary>A snapshot of one actor in a running node.</summary>
/// <param name="Name">The actor's name within its parent.</param>
/// <param name="Purpose">A one-line description of the actor's job. For an actor from outside this library, the name of its class.</param>
/// <param name="Phase">The actor's current phase, or null if it has no phases.</param>
/// <param name="About">The actor's subject, such as a peer, or null if its name already shows that.</param>
/// <param name="Waiting">The number of messages in the actor's mailbox.</param>
/// <param name="Restarts">How often the actor was restarted after a failure.</param>
/// <param name="Age">The time since the actor was first started, or null for an actor from outside this library.</param>
/// <param name="ChildCount">The total number of child actors.</param>
/// <param name="Children">The children, up to the requested limit. If there are more, these are the children with the fullest mailboxes.</param>
public sealed record ActorInfo(
    string Name, string Purpose, string? Phase, string? About, int Waiting, int Restarts, TimeSpan? Age, int ChildCount, IReadOnlyList<ActorInfo> Children)
{
    /// <summary>The logs of the actor's group, up to the limit for children.</summary>
    internal IReadOnlyList<ActorLog> Logs { get; init; } = [];

    /// <summary>The total number of those logs.</summary>
    internal int LogCount { get; init; }
}
