using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Distinguishes the writes that take effect from the writes that were rejected or rolled back.</summary>
internal static class EffectiveEntries
{
    /// <summary>Returns a predicate for whether an entry of the object takes effect, or null if all entries do.</summary>
    /// <remarks>
    /// The predicate always judges by the latest version, even for old entries, because a revocation that arrives later can invalidate an earlier write.
    /// </remarks>
    public static Func<int, bool>? Of(ReplicatedObject obj)
    {
        var log = obj.Scope.Log;
        if (obj is ReplicatedSpace space)
        {
            var settled = space.Settle(log.FrontierVersion);
            return entry => settled.VerdictOf(log.HashOf(entry))?.IsLive != false;
        }
        var authority = (obj as GuardedObject)?.Authority ?? (obj as ReplicatedSet)?.Authority;
        return obj.Scope.EffectiveEntries(authority, log.FrontierVersion);
    }
}
