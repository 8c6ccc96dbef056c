using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Objects;

/// <summary>Tells the writes that count from those that were rejected or rolled back.</summary>
internal static class CountedEntries
{
    /// <summary>Whether an entry of an object counts; null if all entries do.</summary>
    /// <remarks>It judges from the latest version, because an earlier page of the history can lack the entry that has taken a right away.</remarks>
    public static Func<int, bool>? Of(ReplicatedObject obj)
    {
        var log = obj.Scope.Log;
        if (obj is ReplicatedSpace space)
        {
            var settled = space.Settle(log.FrontierVersion);
            return entry => settled.VerdictOf(log.HashOf(entry))?.IsLive != false;
        }
        var authority = (obj as GuardedObject)?.Authority ?? (obj as ReplicatedSet)?.Authority;
        return obj.Scope.Counting(authority, log.FrontierVersion);
    }
}
