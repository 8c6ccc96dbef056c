using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Actors;

/// <summary>Group commit: combines the batches of many objects into one durable write, and then acknowledges each batch.</summary>
/// <remarks>
/// <para>On the first append after a commit, the actor sends itself a <see cref="Flush"/>.
/// All appends that are ahead of that message in the mailbox join the same commit.
/// So a single append is not delayed, and under load all appends that arrived during one commit share the cost of the next.</para>
/// <para>If a commit fails, none of its batches is acknowledged. After a transient error, such as a full disk, the next write tries again.
/// After any other failure of the store, all later writes are refused.</para>
/// <para>While no write is pending, the actor lets a SQLite store compact itself, one block at a time.
/// Reads do not use this actor, and a single entry can bypass it: see <see cref="SqliteJournal.TryAppendInline"/>.</para>
/// </remarks>
internal sealed class JournalActor : HandlerActor
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "writes the batches of many objects in one go");
    private readonly IJournal _journal;
    private readonly JournalSettings _settings;
    private readonly Queue<PendingAppend> _pending = [];
    private long _pendingBytes;
    private JournalProtocol.JournalFailed? _failed;
    private string? _transientError;   // The message of the current transient error, or null while the store accepts writes.
    private bool _isFull;   // Whether that error is a full disk.
    private IActorRef _watcher = ActorRefs.Nobody;
    private bool _isCompactionScheduled;   // Whether a message for the next compaction step is in the mailbox.
    private ICancelable? _probeTimer;

    /// <summary>Returns props that give the actor its own thread (dispatcher <c>hhs.journal.dispatcher</c>), because commits block.</summary>
    /// <remarks>The caller still owns the journal, and disposes it after the actor has stopped.</remarks>
    public static Props Props(IJournal journal, JournalSettings settings) =>
        Akka.Actor.Props.Create(() => new JournalActor(journal, settings)).WithDispatcher(Dispatcher);

    /// <summary>Creates the actor. Use <see cref="Props"/> instead of calling this constructor.</summary>
    public JournalActor(IJournal journal, JournalSettings settings)
    {
        (_journal, _settings) = (journal, settings);
        Become(_note.Enter(Writing));
        ScheduleCompaction();
        ScheduleProbe();
    }

    internal sealed record Probe
    {
        internal static readonly Probe Instance = new();
    }

    private sealed record Flush
    {
        internal static readonly Flush Instance = new();
    }

    private sealed record Compact
    {
        internal static readonly Compact Instance = new();
    }

    private sealed record FinishDrop(ContentHash ObjectId);

    private readonly record struct PendingAppend(IActorRef Sender, JournalProtocol.Append Append, long Bytes)
    {
        public IEnumerable<ObjectBatch> Batches => Append.More.Prepend(Append.Batch);

        public int EntryCount => Append.Batch.Entries.Count + Append.More.Sum(batch => batch.Entries.Count);
    }

    private void Writing()
    {
        Receive<JournalProtocol.Append>(Enqueue);
        Receive<JournalProtocol.Drop>(drop => OnDrop(drop.ObjectId, mayDetach: true));
        Receive<FinishDrop>(drop => OnDrop(drop.ObjectId, mayDetach: false));
        Receive<JournalProtocol.Drain>(drain =>
        {
            while (_failed is null && _pending.Count > 0) CommitNext();
            _journal.Server?.Release(drain.ObjectId);
            Sender.Tell(new JournalProtocol.Drained(drain.ObjectId));
        });
        Receive<JournalProtocol.WatchSizes>(_ => _watcher = Sender);
        Receive<Flush>(_ =>
        {
            CommitNext();
            if (_failed is not null) return;
            if (_pending.Count == 0)
            {
                ScheduleCompaction();
                return;
            }
            // If compaction has fallen behind, run one step now although writes are waiting.
            // It normally runs only when the queue is empty, which never happens under steady load.
            if (_journal.Sqlite is { IsCompactionBehind: true } behind) TryCompact(behind);
            Self.Tell(Flush.Instance);
        });
        Receive<Compact>(_ =>
        {
            _isCompactionScheduled = false;
            if (_pending.Count == 0 && _journal.Sqlite is { } store && TryCompact(store)) ScheduleCompaction();
        });
        Receive<Probe>(_ => OnProbe(_journal.Database!));
    }

    // Checks the store's health periodically, so that a failure is reported even while nothing is written.
    // This check is also needed to notice recovery.
    // A node with a failed store reports itself as not ready, so it gets no writes that could show that the store works again.
    private void OnProbe(IDatabaseJournal store)
    {
        try
        {
            store.CheckHealth(write: _transientError is not null);
            // The probe's small write can fit into the write-ahead log while the disk is still full.
            bool isStillFull = _isFull && _journal.Sqlite is { IsDiskNearlyFull: true };
            if (!isStillFull) ClearTransientError();
            ScheduleProbe();
        }
        catch (JournalException e) when (e.IsTransient)
        {
            OnTransientError([], e);
        }
        catch (Exception e)
        {
            Fail([], e);
        }
    }

    // Only one probe is scheduled at a time. A probe blocks while the server is unreachable, so queued probes would delay the writes.
    private void ScheduleProbe()
    {
        if (_journal.Database is not { } store) return;
        _probeTimer?.Cancel();
        _probeTimer = GuestSystem.SchedulerOf(Context.System).ScheduleTellOnceCancelable(store.OutageReason is null
            ? ProbeInterval
            : ProbeIntervalDuringOutage, Self, Probe.Instance, Self);
    }

    private void ClearTransientError()
    {
        if (_transientError is null) return;
        (_transientError, _isFull) = (null, false);
        JournalMetrics.Unavailable(-1);
        Context.GetLogger().Warning("The store takes writes again");
        Context.System.EventStream.Publish(JournalProtocol.JournalRecovered.Instance);
    }

    // Schedules a compaction step through the mailbox, so that writes which have already arrived run first.
    private void ScheduleCompaction()
    {
        if (_isCompactionScheduled || _journal.Sqlite is null) return;
        _isCompactionScheduled = true;
        Self.Tell(Compact.Instance);
    }

    private bool TryCompact(SqliteJournal store)
    {
        try
        {
            return store.CompactOneBlock();
        }
        catch (JournalException e)
        {
            // A failed compaction loses no data, and a lasting error will surface in the next read or write.
            // Compaction of the object is tried again after its next append.
            Context.GetLogger().Debug("An object was not compacted. {0}", e.Message);
            return true;
        }
    }

    private void Failed()
    {
        Receive<JournalProtocol.Append>(append => Sender.Tell(Refusal(append)));
        Receive<JournalProtocol.Drop>(drop => Sender.Tell(new JournalProtocol.DropFailed(drop.ObjectId, _failed!.Reason)));
        Receive<FinishDrop>(drop => Sender.Tell(new JournalProtocol.DropFailed(drop.ObjectId, _failed!.Reason)));
        Receive<JournalProtocol.Drain>(drain => Sender.Tell(new JournalProtocol.Drained(drain.ObjectId)));
        // Ignore the subscription to object sizes. The failed store accepts no writes, so no size will change.
        Receive<JournalProtocol.WatchSizes>(_ => { });
        Receive<Flush>(_ => { });   // This message was already in the mailbox when the store failed.
        Receive<Compact>(_ => { });
        Receive<Probe>(_ => { });
    }

    private void Enqueue(JournalProtocol.Append append)
    {
        long bytes = BatchBytes.Of(append.Batch) + append.More.Sum(BatchBytes.Of);
        if (_pendingBytes + bytes > _settings.PendingBytesMax && _pending.Count > 0)
        {
            Sender.Tell(new JournalProtocol.AppendFailed(append.Tag, JournalFault.Overloaded, $"{_pendingBytes} bytes are waiting to be written already"));
            return;
        }
        _pending.Enqueue(new(Sender, append, bytes));
        _pendingBytes += bytes;
        if (_pending.Count == 1) Self.Tell(Flush.Instance);
    }

    private void OnDrop(ContentHash id, bool mayDetach)
    {
        while (_failed is null && _pending.Count > 0) CommitNext();
        try
        {
            if (_failed is null && mayDetach && TryDropDetached(id)) return;
            if (_failed is null) GroupLogs.DropWithLogs(_journal, id);
        }
        catch (JournalException e) when (e.Fault == JournalFault.Fenced || e.IsTransient)
        {
            Sender.Tell(new JournalProtocol.DropFailed(id, e.Message));
            return;
        }
        catch (Exception e)
        {
            Fail([], e);
        }
        Sender.Tell(_failed is null ? new JournalProtocol.Dropped(id) : new JournalProtocol.DropFailed(id, _failed.Reason));
    }

    // SQLite overwrites all that it deletes, so a large object gets a thread of its own. The drop is then repeated here, which reports any error.
    private bool TryDropDetached(ContentHash id)
    {
        if (_journal.Sqlite is not { } store || GroupLogs.BytesOf(store, id, GroupLogs.Of(store, id)) <= InlineDropBytesMax) return false;
        var finish = new FinishDrop(id);
        _ = Task.Factory.StartNew(() => GroupLogs.DropWithLogs(store, id), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .PipeTo(Self, Sender, () => finish, _ => finish);
        return true;
    }

    private void CommitNext()
    {
        var group = new List<PendingAppend>();
        long entries = 0, bytes = 0;
        while (_pending.TryPeek(out var next))
        {
            int count = next.EntryCount;
            bool isTooMuch = entries + count > _settings.CommitEntriesMax || bytes + next.Bytes > _settings.CommitBytesMax;
            if (isTooMuch && group.Count > 0) break;
            group.Add(_pending.Dequeue());
            (entries, bytes, _pendingBytes) = (entries + count, bytes + next.Bytes, _pendingBytes - next.Bytes);
        }
        if (group.Count > 0) Commit(group, entries, bytes);
    }

    private void Commit(List<PendingAppend> group, long entries, long bytes)
    {
        long started = Stopwatch.GetTimestamp();
        try
        {
            _journal.Append([.. group.SelectMany(w => w.Batches)]);
        }
        catch (JournalException e) when (e.Fault is JournalFault.MissingPredecessor or JournalFault.Fenced)
        {
            if (e.Fault == JournalFault.Fenced && group.Count == 1) JournalMetrics.Fenced();
            // The commit failed because of one bad batch. If it held several batches, retry each alone, so that the other callers' writes still succeed.
            if (group.Count == 1) group[0].Sender.Tell(new JournalProtocol.AppendFailed(group[0].Append.Tag, e.Fault, e.Message));
            else foreach (var pending in group) CommitAlone(pending);
            return;
        }
        catch (JournalException e) when (e.IsTransient)
        {
            OnTransientError(group, e);
            return;
        }
        catch (Exception e)
        {
            Fail(group, e);
            return;
        }
        ClearTransientError();
        JournalMetrics.Committed(entries, bytes, Stopwatch.GetElapsedTime(started));
        foreach (var pending in group) pending.Sender.Tell(new JournalProtocol.Appended(pending.Append.Tag));
        if (_watcher.IsNobody()) return;
        // A group reports the size of its logs itself.
        var grown = group.Select(w => w.Append.Batch.ObjectId).Where(id => !GroupLogs.IsLog(id));
        foreach (var id in grown.Distinct()) _watcher.Tell(new JournalProtocol.ObjectGrew(id, _journal.BytesOf(id)));
    }

    private void CommitAlone(PendingAppend pending)
    {
        if (_failed is null) Commit([pending], pending.EntryCount, pending.Bytes);
        else pending.Sender.Tell(Refusal(pending.Append));
    }

    // Handles a transient error, such as a full disk or an unreachable server. The node needs no restart, and the next write tries again.
    private void OnTransientError(List<PendingAppend> group, JournalException cause)
    {
        if (group.Count > 0) JournalMetrics.Failed();
        if (_transientError is null) JournalMetrics.Unavailable(1);
        if (_transientError != cause.Message) Context.GetLogger().Error("Nothing can be written for now. {0}", cause.Message);
        (_transientError, _isFull) = (cause.Message, cause.Fault == JournalFault.Full);
        // Publish before refusing the writes, so that a caller who sees the refusal also sees that the node is not ready.
        Context.System.EventStream.Publish(new JournalProtocol.JournalFailed(cause.Fault, cause.Message));
        foreach (var pending in group)
            pending.Sender.Tell(new JournalProtocol.AppendFailed(pending.Append.Tag, cause.Fault, cause.Message) { IsTransient = true });
        if (group.Count == 0 || _journal.Database?.OutageReason is not null) ScheduleProbe();
    }

    // Handles a permanent store failure by refusing all further writes.
    // It is unknown which earlier writes reached the store, so a new entry might refer to one that was lost.
    private void Fail(List<PendingAppend> group, Exception cause)
    {
        var fault = cause is JournalException known ? known.Fault : JournalFault.InputOutput;
        _failed = new(fault, cause.Message);
        if (_transientError is null) JournalMetrics.Unavailable(1);
        JournalMetrics.Failed();
        Context.GetLogger().Error(cause, "The journal failed ({0}); this node accepts no more writes until it is restarted", fault);
        Context.System.EventStream.Publish(_failed);
        foreach (var pending in group.Concat(_pending)) pending.Sender.Tell(Refusal(pending.Append));
        _pending.Clear();
        _pendingBytes = 0;
        Become(_note.Enter(Failed));
    }

    private JournalProtocol.AppendFailed Refusal(JournalProtocol.Append append) => new(append.Tag, _failed!.Fault, _failed.Reason);

    /// <summary>Commits the appends that were accepted and are still pending.</summary>
    protected override void PostStop()
    {
        _probeTimer?.Cancel();
        while (_failed is null && _pending.Count > 0) CommitNext();
        if (_transientError is not null || _failed is not null) JournalMetrics.Unavailable(-1);
        base.PostStop();
    }

    private const int InlineDropBytesMax = 1 << 20;
    private const string Dispatcher = "hhs.journal.dispatcher";
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ProbeIntervalDuringOutage = TimeSpan.FromMilliseconds(250);
}
