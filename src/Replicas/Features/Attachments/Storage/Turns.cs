using System.Runtime.CompilerServices;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model;

namespace Hhs.Actors.Attachments;

/// <summary>Serial work queue of the attachment manager. The manager's state is only accessed by work items, which run one at a time.</summary>
/// <remarks>
/// Each await in the manager resumes through this queue. So the manager needs no locks, and starts no thread in a simulation, which keeps runs reproducible.
/// After <see cref="End"/>, no work item or continuation runs.
/// </remarks>
internal sealed class Turns(KeeperSetup setup)
{
    private readonly CancellationTokenSource _end = new();
    private readonly HashSet<ITimer> _timers = [];
    private readonly long _started = setup.Time.GetTimestamp();

    public CancellationToken Ended => _end.Token;

    /// <summary>Time since the queue was created.</summary>
    public TimeSpan Now => setup.Time.GetElapsedTime(_started);

    /// <summary>Queues a work item. Any thread may call it.</summary>
    public void Post(Action work) => setup.Post(() =>
    {
        try
        {
            if (!_end.IsCancellationRequested) work();
        }
        catch (Exception failure)   // Any failure is only reported, because the next daily scan rebuilds the state from the store.
        {
            setup.Note(failure);
        }
    });

    /// <summary>Runs an asynchronous operation on the queue, and returns its result. Any thread may call it.</summary>
    public Task<T> RunAsync<T>(Func<Task<T>> work, CancellationToken cancel)
    {
        var done = new TaskCompletionSource<T>(setup.IsStepped ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);
        var ending = Ended.Register(() => done.TrySetException(new ObjectDisposedException(null, "the node has been stopped, or its store closed")));
        Post(() => OnEnd(TryAsync(), Answer));
        return done.Task.WaitAsync(cancel);

        // Queries also write records. If the disk is full, their callers get the same exception as for any other write.
        async Task<T> TryAsync()
        {
            try
            {
                return await Back(work());
            }
            catch (JournalException full) when (full.Fault == JournalFault.Full)
            {
                throw new HhsException(new(RejectCode.NotStored, $"the store refused: {full.Message}"));
            }
        }

        // The caller must not continue inside a work item, because on an event loop its writes would then be acknowledged before they are stored.
        void Answer(Task<T> ended)
        {
            ending.Unregister();
            if (setup.IsStepped) OnEnd(Task.Delay(TimeSpan.FromMilliseconds(1), setup.Time, CancellationToken.None), _ => done.TrySetFromTask(ended));
            else done.TrySetFromTask(ended);
        }
    }

    /// <summary>Observes a background task, and reports its exception if it fails.</summary>
    public void Start(Task work) => OnEnd(work, ended =>
    {
        if (ended.Exception?.InnerException is { } failure && !_end.IsCancellationRequested) setup.Note(failure);
    });

    /// <summary>Queues a work item after a delay. Returns an action that cancels it.</summary>
    public Action After(TimeSpan pause, Action work)
    {
        ITimer timer = null!;
        timer = setup.Time.CreateTimer(_ => Post(Fire), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        lock (_timers) _timers.Add(timer);
        timer.Change(pause, Timeout.InfiniteTimeSpan);
        return () => TryStop();

        void Fire()
        {
            if (TryStop()) work();
        }

        bool TryStop()
        {
            timer.Dispose();
            lock (_timers) return _timers.Remove(timer);
        }
    }

    /// <summary>Yields to other work items for the given time. With zero, it only lets the queued items run first.</summary>
    public Wait Pause(TimeSpan pause)
    {
        var over = new TaskCompletionSource();
        if (pause > TimeSpan.Zero) After(pause, over.SetResult);
        else Post(over.SetResult);
        return Back(over.Task);
    }

    /// <summary>Waits until a task completes or the timeout expires. It throws in neither case.</summary>
    public Wait AtMost(TimeSpan patience, Task task)
    {
        if (task.IsCompleted) return Back(Task.CompletedTask);
        var over = new TaskCompletionSource();
        var stop = After(patience, () => over.TrySetResult());
        OnEnd(task, _ =>
        {
            stop();
            over.TrySetResult();
        });
        return Back(over.Task);
    }

    /// <summary>Returns an awaitable for a task, which resumes on this queue.</summary>
    public Wait Back(Task task) => new(this, task);

    /// <inheritdoc cref="Back(Task)"/>
    public Wait<T> Back<T>(Task<T> task) => new(this, task);

    /// <summary>Cancels all transfers and timers. Any thread may call it.</summary>
    public void End()
    {
        _end.Cancel();
        lock (_timers) foreach (var timer in _timers) timer.Dispose();
    }

    private static void OnEnd<TTask>(TTask task, Action<TTask> then) where TTask : Task =>
        task.ContinueWith(_ => then(task), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

    internal readonly struct Wait(Turns turns, Task task) : INotifyCompletion
    {
        public bool IsCompleted => task.IsCompleted;

        public Wait GetAwaiter() => this;

        public void GetResult() => task.GetAwaiter().GetResult();

        public void OnCompleted(Action continuation)
        {
            var to = turns;
            OnEnd(task, _ => to.Post(continuation));
        }
    }

    internal readonly struct Wait<T>(Turns turns, Task<T> task) : INotifyCompletion
    {
        public bool IsCompleted => task.IsCompleted;

        public Wait<T> GetAwaiter() => this;

        public T GetResult() => task.GetAwaiter().GetResult();

        public void OnCompleted(Action continuation) => new Wait(turns, task).OnCompleted(continuation);
    }
}
