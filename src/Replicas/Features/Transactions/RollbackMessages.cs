using Hhs.Actors.Objects;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Queries about the further course of a rolled-back transaction.</summary>
internal static class RollbackMessages
{
    /// <summary>Returns a notice for each of the <see cref="RevivedDismissals"/>, as an array of strings.</summary>
    public sealed record GetNotices : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at) =>
            RevivedDismissals.In(target.Settle(at)).Select(RevivedDismissals.NoticeOf).ToArray();
    }

    /// <summary>Returns true if a rolled-back transaction counts through a retry.</summary>
    public sealed record IsRetried(ContentHash Transaction) : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at) =>
            target.Scope.Log.TryIndex(Transaction, out int entry) && new Attempts(target.Settle(at)).AnyCounts(entry);
    }

    /// <summary>Returns the warnings of <see cref="RollbackWatch"/> about an entry that this device has just written, as an array of strings.</summary>
    public sealed record GetWarnings(ContentHash Written) : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at)
        {
            List<string> warnings = [];
            new RollbackWatch((_, warning) => warnings.Add(warning)).OnWritten(target.Settle(at), Written);
            return warnings.ToArray();
        }
    }
}
