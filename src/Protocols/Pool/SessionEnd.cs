namespace Hhs.Protocols;

/// <summary>The facts about a closed session that determine when to redial.</summary>
/// <param name="Why">The reason why this node closed the session, or null if the peer closed it.</param>
/// <param name="OpenFor">How long the session was open, or null if it never opened.</param>
/// <param name="WasOfUse">Whether the session ever synced a topic.</param>
/// <param name="IsFault">Whether the session was closed because of the peer's behaviour.</param>
/// <param name="FirstTopic">The topic requested from a dialled TypeScript peer, or null if no topic was left to request.</param>
internal sealed record SessionEnd(Reject? Why, TimeSpan? OpenFor, bool WasOfUse = false, bool IsFault = false, string? FirstTopic = null)
{
    /// <summary>Whether the peer was disconnected from an open session for misbehaving.</summary>
    public bool IsExpelled => IsFault && OpenFor is not null;

    /// <summary>Whether a TypeScript peer declined the session because it lacks the requested topic.</summary>
    public bool IsDeclined => IsFault && OpenFor is null && Why?.Code == RejectCode.Declined;
}
