using Hhs.Actors.Private;
using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>Queries that presence sends to a private object.</summary>
internal static class PresenceMessages
{
    /// <summary>A query for the current <see cref="PresenceKeys"/>. It never leaves the process, because clusters do not support presence.</summary>
    public sealed record GetKeys : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => Of(null);

        /// <summary>
        /// Returns this device's keys with a process-wide sequence number, which orders results even if the object was reloaded between them.
        /// </summary>
        public static PresenceKeys Of(MemberView? members) => (members?.KeysOfPresence() ?? new([])) with { Number = Interlocked.Increment(ref _sequence) };

        private static long _sequence;
    }
}
