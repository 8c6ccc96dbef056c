using System.Diagnostics;
using System.Runtime.CompilerServices;
using Hhs.Actors;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>The serial executor that owns the state of one socket. Its work runs one item at a time, so the socket's parts need no locks.</summary>
/// <remarks>
/// <para>
/// It has no thread, and blocks none. If the loop is free, work runs at once on the caller's thread, so a frame costs no switch of threads.
/// Otherwise the work is queued, and runs in order on a thread that may use the store.
/// </para>
/// <para>
/// A part awaits with <c>On(loop)</c>, which frees the loop meanwhile. So a callback or a device that hangs delays no other work.
/// A synchronization context could not do that: it would move the continuations of other code to the thread pool, which a simulation must not use.
/// </para>
/// </remarks>
/// <param name="host">Runs the queued work.</param>
/// <param name="close">Closes the connection, from any thread.</param>
internal sealed partial class SocketLoop(ILoginHost host, Action<string> close)
{
    private readonly Lock _lock = new();
    private readonly Queue<Action> _waiting = [];
    private bool _isTaken;
    private int _thread;

    private bool IsCurrent => _thread == Environment.CurrentManagedThreadId;

    /// <summary>Runs synchronous work. It may use the store if the caller may.</summary>
    public Task<T> CallAsync<T>(Func<T> work) => StoreScheduler.ResumeAsync(Dispatch(new Task<T>(work, TaskCreationOptions.RunContinuationsAsynchronously)));

    /// <inheritdoc cref="CallAsync{T}"/>
    public Task CallAsync(Action work) => StoreScheduler.ResumeAsync(Dispatch(new Task(work, TaskCreationOptions.RunContinuationsAsynchronously)));

    /// <summary>Passes on news for which the caller cannot wait. If too much work is queued, it closes the connection instead.</summary>
    public void Post(Action work)
    {
        if (_waiting.Count < WaitingMax) _ = CloseOnFailureAsync(CallAsync(work));
        else close("the server cannot keep up");
    }

    /// <summary>Starts asynchronous work apart from the caller, on a thread that may use the store.</summary>
    public Task RunAsync(Func<Task> work) => host.RunAsync(() => EnterAsync(work));

    /// <summary>Runs asynchronous work. It may use the store if the caller may.</summary>
    public async Task EnterAsync(Func<Task> work) => await Detach(await CallAsync(work).ConfigureAwait(false)).ConfigureAwait(false);

    /// <summary>Returns a task with the same outcome that completes outside the loop. Otherwise the code that awaits it would occupy the loop.</summary>
    public Task Detach(Task task)
    {
        if (task.IsCompleted) return task;
        var detached = new TaskCompletionSource();
        OnCompletion(task, () => _ = host.RunAsync(() => Task.FromResult(detached.TrySetFromTask(task))));
        return detached.Task;
    }

    /// <inheritdoc cref="Detach(Task)"/>
    public Task<T> Detach<T>(Task<T> task) => task.IsCompleted ? task : DetachWithResultAsync(task);

    public void AssertCurrent() => Assert(IsCurrent, "its state is used outside its loop");

    /// <summary>Checks an invariant. A violation is also logged, because no caller may be waiting for this work.</summary>
    public void Assert(bool holds, string violation)
    {
        if (holds) return;
        var failure = new UnreachableException(violation);
        Fail(failure);
        throw failure;
    }

    private async Task<T> DetachWithResultAsync<T>(Task<T> task)
    {
        await Detach((Task)task).ConfigureAwait(false);
        return await task.ConfigureAwait(false);
    }

    private TTask Dispatch<TTask>(TTask call) where TTask : Task
    {
        Dispatch(() => call.RunSynchronously(TaskScheduler.Default));
        return call;
    }

    // The work never throws: it is a task, or the continuation of an async method.
    private void Dispatch(Action work)
    {
        if (IsCurrent) work();
        else if (TryTakeOrQueue(work) && RunAndTakeNext(work) is { } next) _ = host.RunAsync(() => Drain(next));
    }

    private bool TryTakeOrQueue(Action work)
    {
        lock (_lock)
        {
            if (!_isTaken) return _isTaken = true;
            _waiting.Enqueue(work);
            return false;
        }
    }

    private Task Drain(Action? next)
    {
        while (next is not null) next = RunAndTakeNext(next);
        return Task.CompletedTask;
    }

    private Action? RunAndTakeNext(Action work)
    {
        _thread = Environment.CurrentManagedThreadId;
        work();
        _thread = 0;
        lock (_lock)
        {
            _isTaken = _waiting.TryDequeue(out var next);
            return next;
        }
    }

    private async Task CloseOnFailureAsync(Task call)
    {
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (call.Exception is { } failure) Fail(failure);
    }

    private void Fail(Exception failure)
    {
        LogFailure(host.Log, failure);
        close("the server has failed");
    }

    private static void OnCompletion(Task task, Action then) =>
        task.ContinueWith(_ => then(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

    /// <summary>Awaits a task, and continues on the loop. Queued work goes first, so a long series of store calls cannot delay a revocation.</summary>
    internal class Awaiter(SocketLoop loop, Task task) : INotifyCompletion
    {
        public bool IsCompleted => task.IsCompleted && loop._waiting.Count == 0;

        public Awaiter GetAwaiter()
        {
            loop.AssertCurrent();
            return this;
        }

        public void GetResult() => task.GetAwaiter().GetResult();

        public void OnCompleted(Action continuation)
        {
            if (task.IsCompleted) loop.TryTakeOrQueue(continuation);
            else OnCompletion(task, () => loop.Dispatch(continuation));
        }
    }

    /// <inheritdoc cref="Awaiter"/>
    internal sealed class Awaiter<T>(SocketLoop loop, Task<T> task) : Awaiter(loop, task)
    {
        private readonly Task<T> _task = task;

        public new Awaiter<T> GetAwaiter() => (Awaiter<T>)base.GetAwaiter();

        public new T GetResult() => _task.GetAwaiter().GetResult();
    }

    [LoggerMessage(14, LogLevel.Error, "A device's connection is closed because of an internal error")]
    private static partial void LogFailure(ILogger log, Exception failure);

    public const int WaitingMax = 50_000;
}

/// <summary>The awaits of a socket's parts. Each asserts that it runs on the loop, and returns there.</summary>
internal static class SocketLoopExtensions
{
    public static SocketLoop.Awaiter On(this Task task, SocketLoop loop) => new(loop, task);

    public static SocketLoop.Awaiter<T> On<T>(this Task<T> task, SocketLoop loop) => new(loop, task);
}
