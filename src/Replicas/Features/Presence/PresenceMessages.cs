using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>The queries that the presence feature (who has an object open now) sends to a private object to get encryption keys.</summary>
internal static class PresenceMessages
{
    /// <summary>
    /// A query for the current <see cref="PresenceKeys"/>.
    /// It is never sent to another process: only a cluster would do that, and clusters do not support presence.
    /// </summary>
    public sealed record GetKeys : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => Of(null);

        /// <summary>
        /// Returns this device's presence keys with a sequence number, which tells the receiver which of two results is newer.
        /// The counter is process-wide, so it keeps increasing when the object is reloaded.
        /// </summary>
        public static PresenceKeys Of(MemberView? members) => Numbered(members?.KeysOfPresence() ?? new([]));

        /// <inheritdoc cref="Of"/>
        public static PresenceKeys Numbered(PresenceKeys keys) => keys with { Number = Interlocked.Increment(ref _sequence) };

        private static long _sequence;
    }
}
