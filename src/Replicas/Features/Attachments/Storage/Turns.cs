using System.Runtime.CompilerServices;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model;

namespace Hhs.Actors.Attachments;

/// <summary>The keeper's one thread: its state is touched only in pieces of work that are posted here, one after another.</summary>
/// <remarks>
/// Each await of the keeper comes back by a post. So it needs no locks, and on a stepped event loop it starts no thread: a seed replays it.
/// After the end nothing comes back.
/// </remarks>
internal sealed class Turns(KeeperSetup setup)
{
    private readonly CancellationTokenSource _end = new();
    private readonly HashSet<ITimer> _timers = [];
    private readonly long _started = setup.Time.GetTimestamp();

    public CancellationToken Ended => _end.Token;

    /// <summary>Time since the start.</summary>
    public TimeSpan Now => setup.Time.GetElapsedTime(_started);

    /// <summary>Does something in a turn of its own. For any thread.</summary>
    public void Post(Action work) => setup.Post(() =>
    {
        try
        {
            if (!_end.IsCancellationRequested) work();
        }
        catch (Exception failure)   // whatever it is, the next daily look begins from the store
        {
            setup.Note(failure);
        }
    });

    /// <summary>Does a caller's work in turns. For any thread.</summary>
    public Task<T> RunAsync<T>(Func<Task<T>> work, CancellationToken cancel)
    {
        var done = new TaskCompletionSource<T>(setup.IsStepped ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);
        var ending = Ended.Register(() => done.TrySetException(new ObjectDisposedException(null, "the node has been stopped, or its store closed")));
        Post(() => OnEnd(TryAsync(), Answer));
        return done.Task.WaitAsync(cancel);

        // Questions write notes, too. Their callers hear of a full disk as those of any write do.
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

        // The caller must not go on inside a turn: on an event loop its writes would be answered before they are stored.
        void Answer(Task<T> ended)
        {
            ending.Unregister();
            if (setup.IsStepped) OnEnd(Task.Delay(TimeSpan.FromMilliseconds(1), setup.Time, CancellationToken.None), _ => done.TrySetFromTask(ended));
            else done.TrySetFromTask(ended);
        }
    }

    /// <summary>Begins work that nobody waits for.</summary>
    public void Start(Task work) => OnEnd(work, ended =>
    {
        if (ended.Exception?.InnerException is { } failure && !_end.IsCancellationRequested) setup.Note(failure);
    });

    /// <summary>Does something after a pause, unless the answer is called first.</summary>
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

    /// <summary>Lets others have their turn, for a time or for a moment.</summary>
    public Wait Pause(TimeSpan pause)
    {
        var over = new TaskCompletionSource();
        if (pause > TimeSpan.Zero) After(pause, over.SetResult);
        else Post(over.SetResult);
        return Back(over.Task);
    }

    /// <summary>Waits for a task, but no longer than a time. It does not throw.</summary>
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

    /// <summary>Waits for a task, and goes on in a turn.</summary>
    public Wait Back(Task task) => new(this, task);

    /// <inheritdoc cref="Back(Task)"/>
    public Wait<T> Back<T>(Task<T> task) => new(this, task);

    /// <summary>Ends transfers and timers. For any thread.</summary>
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
