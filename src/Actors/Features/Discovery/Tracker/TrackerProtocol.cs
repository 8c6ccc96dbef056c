using Akka.Actor;
using Hhs.Actors.Tracker;

namespace Hhs.Actors;

/// <summary>Messages and events of trackers and tracker clients. Clients also handle the messages of <see cref="Discovery.DiscoveryProtocol"/>.</summary>
internal static class TrackerProtocol
{
    /// <summary>Waits for a tracker to start. The reply is <see cref="Ready"/> once the tracker is listening, or a <see cref="Status.Failure"/>.</summary>
    public sealed record GetReady
    {
        /// <summary>The only instance.</summary>
        public static readonly GetReady Instance = new();
    }

    /// <summary>Reply to <see cref="GetReady"/>: the tracker is running.</summary>
    /// <param name="KeyId">The tracker's key id, which clients pin.</param>
    /// <param name="Listening">The listening addresses, with the ports that were actually bound.</param>
    public sealed record Ready(KeyId KeyId, IReadOnlyList<Uri> Listening);

    /// <summary>Asks a tracker for its statistics. The reply is <see cref="Counts"/>.</summary>
    public sealed record GetCounts
    {
        /// <summary>The only instance.</summary>
        public static readonly GetCounts Instance = new();
    }

    /// <summary>The number of announcements that a tracker holds, and the number of its open connections.</summary>
    public sealed record Counts(int Announcements, int Connections);

    /// <summary>Published on the event stream when a request to a tracker fails or is refused.</summary>
    /// <param name="Tracker">The tracker's address.</param>
    /// <param name="Why">
    /// The tracker's protocol violation or refusal, such as <see cref="RejectCode.UnexpectedRemote"/> if it proved a different key.
    /// Null if the tracker was unreachable.
    /// </param>
    /// <param name="Detail">A human-readable reason, which may contain text from the tracker.</param>
    public sealed record TrackerFailed(TrackerAddress Tracker, Reject? Why, string Detail);

    /// <summary>Published on the event stream when a tracker has responded to a request.</summary>
    public sealed record TrackerAnswered(TrackerAddress Tracker);

    /// <summary>
    /// Published on the event stream after the first contact with a tracker whose address has no key. The tracker must prove this key from now on.
    /// </summary>
    public sealed record TrackerLearnt(TrackerAddress Tracker, KeyId KeyId);
}
