using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>Questions that presence asks of a private object.</summary>
internal static class PresenceMessages
{
    /// <summary>The keys as they are now; answers <see cref="PresenceKeys"/>. It leaves no process: clusters have no presence.</summary>
    public sealed record GetKeys : IObjectQuery
    {
        /// <summary>The answer of whoever has no member's side of the object.</summary>
        public object Answer(ReplicatedObject target, DagVersion at) => Numbered([]);
    }

    /// <summary>Keys that were just read. The number orders them also where an object has been loaded anew meanwhile.</summary>
    public static PresenceKeys Numbered(IReadOnlyList<(ContentHash Name, byte[] Key)> epochs) =>
        new(epochs) { Number = Interlocked.Increment(ref _answers) };

    private static long _answers;
}
