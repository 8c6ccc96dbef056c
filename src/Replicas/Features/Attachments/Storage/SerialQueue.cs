using System.Runtime.CompilerServices;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Serial work queue of the attachment manager. The manager's state is only accessed by work items, which run one at a time.</summary>
/// <remarks>
/// Each await in the manager resumes through this queue. So the manager needs no locks, and starts no thread in a simulation, which keeps runs reproducible.
/// After <see cref="Stop"/>, no work item or continuation runs.
/// </remarks>
internal sealed class SerialQueue(AttachmentManagerSetup setup)
{
    private readonly CancellationTokenSource _stop = new();
    private readonly HashSet<ITimer> _timers = [];
    private readonly long _started = setup.Time.GetTimestamp();

    public CancellationToken Stopping => _stop.Token;

    /// <summary>Time since the queue was created.</summary>
    public TimeSpan Now => setup.Time.GetElapsedTime(_started);

    /// <summary>Queues a work item. Any thread may call it.</summary>
    public void Post(Action work) => setup.Post(() =>
    {
        try
        {
            if (!_stop.IsCancellationRequested) work();
        }
        // Report the failure and continue. Any state that the work item left inconsistent is rebuilt from the store by the next daily scan.
        catch (Exception failure)
        {
            setup.OnError(failure);
        }
    });

    /// <summary>Runs an asynchronous operation on the queue, and returns its result. Any thread may call it.</summary>
    public Task<T> RunAsync<T>(Func<Task<T>> work, CancellationToken cancel)
    {
        var done = new TaskCompletionSource<T>(setup.IsStepped ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);
        var ending = Stopping.Register(() => done.TrySetException(new ObjectDisposedException(null, "the node has been stopped, or its store closed")));
        Post(() => OnCompletion(TryAsync(), Complete));
        return done.Task.WaitAsync(cancel);

        // Runs the operation, and converts a "disk full" error into the exception that any other refused write throws.
        // Even a query can hit that error, because queries update attachment records.
        async Task<T> TryAsync()
        {
            try
            {
                return await Resume(work());
            }
            catch (JournalException full) when (full.Fault == JournalFault.Full)
            {
                throw new HhsException(new(RejectCode.NotStored, $"the store refused: {full.Message}"));
            }
        }

        // Passes the result to the caller. The caller must not resume inside the current work item.
        // Otherwise, on the event-loop host, its next write would be acknowledged before it is stored.
        void Complete(Task<T> ended)
        {
            ending.Unregister();
            if (setup.IsStepped) OnCompletion(Task.Delay(TimeSpan.FromMilliseconds(1), setup.Time, CancellationToken.None), _ => done.TrySetFromTask(ended));
            else done.TrySetFromTask(ended);
        }
    }

    /// <summary>Observes a background task, and reports its exception if it fails.</summary>
    public void Start(Task work) => OnCompletion(work, ended =>
    {
        if (ended.Exception?.InnerException is { } failure && !_stop.IsCancellationRequested) setup.OnError(failure);
    });

    /// <summary>Queues a work item after a delay. Returns an action that cancels it.</summary>
    public Action Schedule(TimeSpan pause, Action work)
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
        var finished = new TaskCompletionSource();
        if (pause > TimeSpan.Zero) Schedule(pause, finished.SetResult);
        else Post(finished.SetResult);
        return Resume(finished.Task);
    }

    /// <summary>Waits until a task completes or the timeout expires. It throws in neither case.</summary>
    public Wait WaitAtMost(TimeSpan timeout, Task task)
    {
        if (task.IsCompleted) return Resume(Task.CompletedTask);
        var finished = new TaskCompletionSource();
        var stop = Schedule(timeout, () => finished.TrySetResult());
        OnCompletion(task, _ =>
        {
            stop();
            finished.TrySetResult();
        });
        return Resume(finished.Task);
    }

    /// <summary>Returns an awaitable for a task, which resumes on this queue.</summary>
    public Wait Resume(Task task) => new(this, task);

    /// <inheritdoc cref="Resume(Task)"/>
    public Wait<T> Resume<T>(Task<T> task) => new(this, task);

    /// <summary>Cancels all transfers and timers. Any thread may call it.</summary>
    public void Stop()
    {
        _stop.Cancel();
        lock (_timers) foreach (var timer in _timers) timer.Dispose();
    }

    private static void OnCompletion<TTask>(TTask task, Action<TTask> then) where TTask : Task =>
        task.ContinueWith(_ => then(task), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

    internal readonly struct Wait(SerialQueue queue, Task task) : INotifyCompletion
    {
        public bool IsCompleted => task.IsCompleted;

        public Wait GetAwaiter() => this;

        public void GetResult() => task.GetAwaiter().GetResult();

        public void OnCompleted(Action continuation)
        {
            var target = queue;
            OnCompletion(task, _ => target.Post(continuation));
        }
    }

    internal readonly struct Wait<T>(SerialQueue queue, Task<T> task) : INotifyCompletion
    {
        public bool IsCompleted => task.IsCompleted;

        public Wait<T> GetAwaiter() => this;

        public T GetResult() => task.GetAwaiter().GetResult();

        public void OnCompleted(Action continuation) => new Wait(queue, task).OnCompleted(continuation);
    }
}
