using System.Diagnostics;

namespace Hhs.Cluster;

/// <summary>Describes one attempt to write a commit to the database.</summary>
/// <param name="Additions">
/// The events to write in one transaction. The last item contains a random number, so that reading it back shows whether this attempt was stored.
/// </param>
/// <param name="Objects">The objects whose cached states are discarded if the attempt fails.</param>
/// <param name="OnStored">Runs after the events have been stored.</param>
internal sealed record CommitPlan(IReadOnlyList<StreamAppend> Additions, IReadOnlyList<ContentHash> Objects, Action OnStored);

/// <summary>Retry loop that writes each commit of an <see cref="AkkaPersistenceJournal"/>, with optimistic concurrency.</summary>
internal sealed class StreamCommitter(StreamClient streams, SharedTable table, StreamStateCache states)
{
    /// <summary>Prepares and writes a commit, and repeats both steps after a conflict or a transient failure.</summary>
    /// <remarks>
    /// The database refuses a commit if another node has written first.
    /// The next call of <paramref name="prepare"/> then finds out whether this node still owns the object.
    /// A write that reports a failure may have succeeded, with only the response lost. So before a retry, an event of the commit is read back to check that.
    /// </remarks>
    internal void Commit(Func<CommitPlan> prepare)
    {
        long started = Stopwatch.GetTimestamp();
        var pause = StreamClient.FirstRetryDelay;
        for (int conflicts = 0; ;)
        {
            var plan = prepare();
            if (plan.Additions.Count == 0) return;
            bool isOutdated = plan.Additions.Any(table.IsOutdated);
            var failure = isOutdated ? new InvalidOperationException("other nodes keep writing settings") : streams.Write(plan.Additions);
            if (failure is null || IsStored(plan.Additions[^1]))
            {
                plan.OnStored();
                return;
            }
            if (!plan.Additions.Any(a => streams.LastSequence(a.Stream) >= a.Sequence)) streams.WaitBeforeRetry(failure, started, ref pause);
            else if (++conflicts > ConflictsMax) throw streams.ToJournalException(failure);
            foreach (var id in plan.Objects) states.Evict(id);
            table.Refresh();
        }
    }

    /// <summary>Commits changes of the shared table.</summary>
    internal void Put(params IReadOnlyList<SharedTable.Change> changes) => Commit(() =>
    {
        var addition = table.Prepare(changes);
        return new([addition], [], () => table.OnStored(addition, changes));
    });

    /// <summary>Commits one row of the shared table. A null value removes the row.</summary>
    internal void Put(string key, byte[]? value) => Put(new SharedTable.Change(key, value));

    private bool IsStored(StreamAppend addition) =>
        streams.Read(addition.Stream, addition.Sequence, addition.Sequence).Events is [var e] && e.Bytes.AsSpan().SequenceEqual(addition.Events[0].Bytes);

    private const int ConflictsMax = 100;
}
