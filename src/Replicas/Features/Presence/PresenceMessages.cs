using Hhs.Actors.Private;
using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>Questions that presence asks of a private object.</summary>
internal static class PresenceMessages
{
    /// <summary>The keys as they are now; answers <see cref="PresenceKeys"/>. It leaves no process: clusters have no presence.</summary>
    public sealed record GetKeys : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => Of(null);

        /// <summary>The answer of a device. Its number orders it also where the object has been loaded anew meanwhile.</summary>
        public static PresenceKeys Of(MemberSide? members) => (members?.KeysOfPresence() ?? new([])) with { Number = Interlocked.Increment(ref _answers) };

        private static long _answers;
    }
}
