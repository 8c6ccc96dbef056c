using Hhs.Actors.Spaces;
using Hhs.Model.Dag;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Objects;

/// <summary>Queries about the further course of a rolled-back transaction.</summary>
internal static class RollbackMessages
{
    /// <summary>Returns a notice for each of the <see cref="RevivedDismissals"/>, as an array of strings.</summary>
    public sealed record GetNotices : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at) =>
            RevivedDismissals.In(target.Settle(at)).Select(RevivedDismissals.NoticeOf).ToArray();
    }

    /// <summary>Returns true if a retry of a transaction counts.</summary>
    public sealed record IsRetried(ContentHash Transaction) : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at)
        {
            if (!target.Scope.Log.TryIndex(Transaction, out int entry)) return false;
            for (var node = target.Settle(at).Last; node is not null && node.Entry != entry; node = node.Before)
            {
                if (node.Verdict.IsLive && target.Format.EntryAt(node.Entry) is SpaceEntry.Resolve resolve && resolve.Transaction == entry)
                    return resolve.IsRetried;
            }
            return false;
        }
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
