using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Finds the entries that a revoke can void although they precede the ref-advance that applies it.</summary>
/// <remarks>That happens only after a restore, if the revoke is concurrent with permissions that the collection has already applied.</remarks>
internal static class ConcurrentRevokes
{
    /// <summary>Returns the entries of a version whose authors have been revoked in that way since.</summary>
    public static IEnumerable<int> FindAffected(ObjectAuthority authority, DagVersion before)
    {
        if (authority.References is not [var reference] || !authority.Scope.Foreign.TryGet(reference, out var found)) return [];
        if (found is not ReplicatedCapabilities { Simple.IsSimple: false } caps) return [];
        var (log, capsLog) = (authority.Scope.Log, caps.Scope.Log);
        if (!capsLog.TryVersion(authority.RefVersion(before, before), out var earlier)) return [];
        if (!capsLog.TryVersion(authority.RefVersion(log.FrontierVersion, log.FrontierVersion), out var applied)) return [];

        var revoked = capsLog.EntriesBetween(earlier, applied).Where(IsConcurrentRevoke).Select(caps.Simple.PairOf).ToHashSet();
        return revoked.Count == 0 ? [] : log.EntriesIn(before).Where(HasRevokedAuthor);

        bool IsConcurrentRevoke(int operation) =>
            caps.Simple.PairOf(operation) is not null
            && caps.Index.OperationOf(operation).IsRevoke
            && !capsLog.Includes(capsLog.VersionOf(operation), earlier);

        bool HasRevokedAuthor(int entry) =>
            authority.AuthorOf(entry) is { } author && revoked.Contains(ReplicatedCapabilities.PairOf(author, WriterMessages.Permission));
    }
}
