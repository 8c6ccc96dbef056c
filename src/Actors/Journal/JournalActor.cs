using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Telemetry;

namespace Hhs.Actors.Journal;

/// <summary>Group commit: gathers the batches of many objects into one durable write, then acknowledges each.</summary>
/// <remarks>
/// The first append after a commit sends the actor a <see cref="Flush"/>; what stands in the mailbox before that joins the
/// same commit. So a lone append waits for nothing, and under load a commit's cost is shared by all that came during the last.
/// When the store fails, nothing of that commit is acknowledged and every later write is refused; reads do not pass here. One
/// that is full, or cannot be written for the moment, is well: it is asked again with the next write.
/// When nothing waits, a store that folds (<see cref="IFoldsWhenIdle"/>) does so, one block at a time.
/// A lone entry can bypass this actor: see <see cref="IAppendsAlone"/>.
/// </remarks>
[EditorBrowsable(Never)] public sealed class JournalActor : HandlerActor
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "writes the batches of many objects in one go");
    private readonly IJournal _journal;
    private readonly JournalSettings _settings;
    private readonly Queue<Waiting> _waiting = [];
    private long _waitingBytes;
    private JournalProtocol.JournalFailed? _failed;
    private string? _waitsFor;   // why the last commit was not possible, where the next may be
    private IActorRef _watcher = ActorRefs.Nobody;
    private bool _folds;   // a Fold is on its way
    private ICancelable? _look;

    /// <summary>Props with a thread of the actor's own (dispatcher <c>hhs.journal.dispatcher</c>), since commits block.</summary>
    /// <remarks>The journal stays the caller's to dispose, after the actor has stopped.</remarks>
    public static Props Props(IJournal journal, JournalSettings settings) =>
        Akka.Actor.Props.Create(() => new JournalActor(journal, settings)).WithDispatcher(Dispatcher);

    /// <summary>Makes the actor; use <see cref="Props"/>.</summary>
    public JournalActor(IJournal journal, JournalSettings settings)
    {
        (_journal, _settings) = (journal, settings);
        Become(_note.Enter(Writing));
        FoldLater();
        LookLater();
    }

    private sealed record Look
    {
        internal static readonly Look Instance = new();
    }

    private sealed record Flush
    {
        internal static readonly Flush Instance = new();
    }

    private sealed record Fold
    {
        internal static readonly Fold Instance = new();
    }

    private readonly record struct Waiting(IActorRef Sender, JournalProtocol.Append Append, long Bytes);

    private void Writing()
    {
        Receive<JournalProtocol.Append>(Take);
        Receive<JournalProtocol.Drop>(OnDrop);
        Receive<JournalProtocol.Drain>(drain =>
        {
            while (_failed is null && _waiting.Count > 0) CommitNext();
            Sender.Tell(new JournalProtocol.Drained(drain.ObjectId));
        });
        Receive<JournalProtocol.Watch>(_ => _watcher = Sender);
        Receive<Flush>(_ =>
        {
            CommitNext();
            if (_failed is not null) return;
            if (_waiting.Count == 0)
            {
                FoldLater();
                return;
            }
            // Under steady load the queue is never empty, and unfolded rows would pile up.
            if (_journal is IFoldsWhenIdle { FoldsLate: true } late) TryFold(late);
            Self.Tell(Flush.Instance);
        });
        Receive<Fold>(_ =>
        {
            _folds = false;
            if (_waiting.Count == 0 && _journal is IFoldsWhenIdle store && TryFold(store)) FoldLater();
        });
        Receive<Look>(_ => OnLook((ILookedAfter)_journal));
    }

    // A disk or a server can go away while nobody writes. The log, the health check and a metric should say so at once.
    // A node that is reported as not ready gets no writes, so only a look shows that its store is back.
    private void OnLook(ILookedAfter store)
    {
        try
        {
            store.Look(write: _waitsFor is not null);
            Resumed();
            LookLater();
        }
        catch (JournalException e) when (e.MayPass)
        {
            Postpone([], e);
        }
        catch (Exception e)
        {
            Fail([], e);
        }
    }

    // One at a time: a look waits for a server that is away, and writes would stand behind all that piled up.
    private void LookLater()
    {
        if (_journal is not ILookedAfter store) return;
        _look?.Cancel();
        _look = Context.System.Scheduler.ScheduleTellOnceCancelable(store.WhyAway is null ? LookEvery : LookWhileAway, Self, Look.Instance, Self);
    }

    private void Resumed()
    {
        if (_waitsFor is null) return;
        _waitsFor = null;
        JournalMetrics.Unavailable(-1);
        Context.GetLogger().Warning("The store takes writes again");
        Context.System.EventStream.Publish(JournalProtocol.JournalWritesAgain.Instance);
    }

    // By way of the mailbox, where writes that came meanwhile go first.
    private void FoldLater()
    {
        if (_folds || _journal is not IFoldsWhenIdle) return;
        _folds = true;
        Self.Tell(Fold.Instance);
    }

    private bool TryFold(IFoldsWhenIdle store)
    {
        try
        {
            return store.Fold();
        }
        catch (JournalException e)
        {
            // Nothing is lost by it, and whoever writes or reads next learns what is wrong. The object has its next turn when it has grown.
            Context.GetLogger().Debug("An object was not compacted. {0}", e.Message);
            return true;
        }
    }

    private void Failed()
    {
        Receive<JournalProtocol.Append>(append => Sender.Tell(Refusal(append)));
        Receive<JournalProtocol.Drop>(drop => Sender.Tell(new JournalProtocol.DropFailed(drop.ObjectId, _failed!.Reason)));
        Receive<JournalProtocol.Drain>(drain => Sender.Tell(new JournalProtocol.Drained(drain.ObjectId)));
        Receive<JournalProtocol.Watch>(_ => { });   // nothing grows any more
        Receive<Flush>(_ => { });   // was under way when the store failed
        Receive<Fold>(_ => { });
        Receive<Look>(_ => { });
    }

    private void Take(JournalProtocol.Append append)
    {
        long bytes = BatchSize.Of(append.Batch);
        if (_waitingBytes + bytes > _settings.PendingBytesMax && _waiting.Count > 0)
        {
            Sender.Tell(new JournalProtocol.AppendFailed(append.Tag, JournalFault.Overloaded, $"{_waitingBytes} bytes are waiting to be written already"));
            return;
        }
        _waiting.Enqueue(new(Sender, append, bytes));
        _waitingBytes += bytes;
        if (_waiting.Count == 1) Self.Tell(Flush.Instance);
    }

    private void OnDrop(JournalProtocol.Drop drop)
    {
        while (_failed is null && _waiting.Count > 0) CommitNext();
        try
        {
            if (_failed is null) _journal.Drop(drop.ObjectId);
        }
        catch (JournalException e) when (e.Fault == JournalFault.Fenced || e.MayPass)
        {
            Sender.Tell(new JournalProtocol.DropFailed(drop.ObjectId, e.Message));
            return;
        }
        catch (Exception e)
        {
            Fail([], e);
        }
        Sender.Tell(_failed is null ? new JournalProtocol.Dropped(drop.ObjectId) : new JournalProtocol.DropFailed(drop.ObjectId, _failed.Reason));
    }

    private void CommitNext()
    {
        var group = new List<Waiting>();
        long entries = 0, bytes = 0;
        while (_waiting.TryPeek(out var next))
        {
            int count = next.Append.Batch.Entries.Count;
            bool isTooMuch = entries + count > _settings.CommitEntriesMax || bytes + next.Bytes > _settings.CommitBytesMax;
            if (isTooMuch && group.Count > 0) break;
            group.Add(_waiting.Dequeue());
            (entries, bytes, _waitingBytes) = (entries + count, bytes + next.Bytes, _waitingBytes - next.Bytes);
        }
        if (group.Count > 0) Commit(group, entries, bytes);
    }

    private void Commit(List<Waiting> group, long entries, long bytes)
    {
        long started = Stopwatch.GetTimestamp();
        try
        {
            _journal.Append([.. group.Select(w => w.Append.Batch)]);
        }
        catch (JournalException e) when (e.Fault is JournalFault.MissingPredecessor or JournalFault.Fenced)
        {
            if (e.Fault == JournalFault.Fenced && group.Count == 1) JournalMetrics.Fenced();
            // What is wrong with one caller must not cost the others their writes: once more, each alone.
            if (group.Count == 1) group[0].Sender.Tell(new JournalProtocol.AppendFailed(group[0].Append.Tag, e.Fault, e.Message));
            else foreach (var one in group) CommitAlone(one);
            return;
        }
        catch (JournalException e) when (e.MayPass)
        {
            Postpone(group, e);
            return;
        }
        catch (Exception e)
        {
            Fail(group, e);
            return;
        }
        Resumed();
        JournalMetrics.Committed(entries, bytes, Stopwatch.GetElapsedTime(started));
        foreach (var one in group) one.Sender.Tell(new JournalProtocol.Appended(one.Append.Tag));
        if (_watcher.IsNobody()) return;
        foreach (var id in group.Select(w => w.Append.Batch.ObjectId).Distinct()) _watcher.Tell(new JournalProtocol.Grew(id, _journal.BytesOf(id)));
    }

    private void CommitAlone(Waiting one)
    {
        if (_failed is null) Commit([one], one.Append.Batch.Entries.Count, one.Bytes);
        else one.Sender.Tell(Refusal(one.Append));
    }

    // A full disk or an absent server needs no restart of the node: reads go on, and the next write tries again.
    private void Postpone(List<Waiting> group, JournalException cause)
    {
        if (group.Count > 0) JournalMetrics.Failed();
        if (_waitsFor is null) JournalMetrics.Unavailable(1);
        if (_waitsFor != cause.Message) Context.GetLogger().Error("Nothing can be written for now. {0}", cause.Message);
        _waitsFor = cause.Message;
        foreach (var one in group) one.Sender.Tell(new JournalProtocol.AppendFailed(one.Append.Tag, cause.Fault, cause.Message) { MayPass = true });
        Context.System.EventStream.Publish(new JournalProtocol.JournalFailed(cause.Fault, cause.Message));
        if (group.Count == 0 || _journal is ILookedAfter { WhyAway: not null }) LookLater();
    }

    // After any other failure it is not known what the store holds. A later write could build on a lost one.
    private void Fail(List<Waiting> group, Exception cause)
    {
        var fault = cause is JournalException known ? known.Fault : JournalFault.InputOutput;
        _failed = new(fault, cause.Message);
        if (_waitsFor is null) JournalMetrics.Unavailable(1);
        JournalMetrics.Failed();
        Context.GetLogger().Error(cause, "The journal failed ({0}); this node accepts no more writes until it is restarted", fault);
        foreach (var one in group.Concat(_waiting)) one.Sender.Tell(Refusal(one.Append));
        _waiting.Clear();
        _waitingBytes = 0;
        Context.System.EventStream.Publish(_failed);
        Become(_note.Enter(Failed));
    }

    private JournalProtocol.AppendFailed Refusal(JournalProtocol.Append append) => new(append.Tag, _failed!.Fault, _failed.Reason);

    /// <summary>Commits what was accepted and still waits.</summary>
    protected override void PostStop()
    {
        _look?.Cancel();
        while (_failed is null && _waiting.Count > 0) CommitNext();
        if (_waitsFor is not null || _failed is not null) JournalMetrics.Unavailable(-1);
        base.PostStop();
    }

    private const string Dispatcher = "hhs.journal.dispatcher";
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookWhileAway = TimeSpan.FromMilliseconds(250);
}
