using Hhs.Model;

namespace Hhs.Protocols.Pool;

/// <summary>End of a session, as far as the next dial depends on it.</summary>
/// <param name="Why">Why it was closed here; null when the remote has closed it.</param>
/// <param name="OpenFor">How long it was open; null if it never was.</param>
/// <param name="WasOfUse">Whether it ever carried a topic.</param>
/// <param name="IsFault">Whether it was closed for what the peer did.</param>
/// <param name="FirstTopic">The topic that a dialled original was asked for; null if none was left.</param>
internal sealed record SessionEnd(Reject? Why, TimeSpan? OpenFor, bool WasOfUse = false, bool IsFault = false, string? FirstTopic = null)
{
    /// <summary>Whether the peer has misbehaved until it was disconnected.</summary>
    public bool IsExpelled => IsFault && OpenFor is not null;

    /// <summary>Whether an original has nothing of what it was asked for.</summary>
    public bool IsDeclined => IsFault && OpenFor is null && Why?.Code == RejectCode.Declined;
}
