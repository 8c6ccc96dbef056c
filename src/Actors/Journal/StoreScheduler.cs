using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Dispatch;
using Hhs.Actors.Journal;

namespace Hhs.Actors;

/// <summary>Keeps asynchronous work that calls a database server off the thread pool, which heartbeats, the web server and the app need.</summary>
/// <remarks>
/// <para>
/// Work starts on the threads of <c>hhs.objects.dispatcher</c>. After an await, it continues on the thread that has completed the awaited task.
/// So the few sources of such tasks (the node's replies, delays and sockets) pass them through <see cref="ResumeAsync{T}"/>, which completes them
/// on those threads again. A synchronization context could not do that, because the library's awaits ignore it.
/// </para>
/// <para>
/// The app's code never runs on those threads: a caller continues on the pool, and callbacks go through <see cref="RunOutsideAsync{T}"/>.
/// Work occupies a thread only between two awaits, so it cannot deadlock when all threads are busy.
/// </para>
/// <para>A store in a file or in memory answers at once, so its work simply runs on the pool.</para>
/// </remarks>
internal sealed class StoreScheduler(ActorSystem system, IJournal journal)
{
    // The threads of the work that is running, or null outside such work.
    private static readonly AsyncLocal<MessageDispatcher?> Current = new();
    private readonly MessageDispatcher? _threads = journal.Server is not null ? system.Dispatchers.Lookup(StoreThreads.Dispatcher) : null;

    /// <summary>Starts work apart from the caller, like <see cref="Task.Run(Func{Task})"/>.</summary>
    public Task RunAsync(Func<Task> work) => _threads is null ? Task.Run(work) : SwitchAsync(() => WithResultAsync(work()));

    /// <inheritdoc cref="RunAsync(Func{Task})"/>
    public Task<T> RunAsync<T>(Func<Task<T>> work) => _threads is null ? Task.Run(work) : SwitchAsync(work);

    /// <summary>Runs synchronous work apart from the caller. The token cancels it only before it starts.</summary>
    public Task CallAsync(Action work, CancellationToken cancel = default) => _threads is null ? Task.Run(work, cancel) : CallAsync(() =>
    {
        work();
        return true;
    }, cancel);

    /// <inheritdoc cref="CallAsync(Action, CancellationToken)"/>
    public Task<T> CallAsync<T>(Func<T> work, CancellationToken cancel = default) =>
        _threads is null ? Task.Run(work, cancel) : SwitchAsync(() => cancel.IsCancellationRequested ? Task.FromCanceled<T>(cancel) : Task.FromResult(work()));

    /// <summary>Runs work on the caller's thread if that thread may call the store, and otherwise like <see cref="RunAsync{T}"/>.</summary>
    public Task<T> EnterAsync<T>(Func<Task<T>> work) => _threads is null || IsOnThreads ? work() : SwitchAsync(work);

    /// <inheritdoc cref="EnterAsync{T}"/>
    public Task EnterAsync(Func<Task> work) => _threads is null || IsOnThreads ? work() : RunAsync(work);

    /// <summary>Returns a task with the same outcome, after which running work continues on its threads. Other callers get the task itself.</summary>
    public static Task<T> ResumeAsync<T>(Task<T> task) => task.IsCompleted || Current.Value is not { } threads ? task : ResumeOnAsync(threads, task);

    /// <inheritdoc cref="ResumeAsync{T}"/>
    public static Task ResumeAsync(Task task) => task.IsCompleted || Current.Value is not { } threads ? task : ResumeOnAsync(threads, WithResultAsync(task));

    /// <summary>Calls the app's code. Running work leaves its threads for the call, and returns to them afterwards.</summary>
    public static Task<T> RunOutsideAsync<T>(Func<Task<T>> call) => Current.Value is not { } threads ? call() : ResumeOnAsync(threads, Task.Run(() =>
    {
        Current.Value = null;
        return call();
    }));

    /// <inheritdoc cref="RunOutsideAsync{T}"/>
    public static Task RunOutsideAsync(Func<Task> call) => Current.Value is null ? call() : RunOutsideAsync(() => WithResultAsync(call()));

    private bool IsOnThreads => Current.Value == _threads && Thread.CurrentThread.Name == StoreThreads.Dispatcher;

    private async Task<T> SwitchAsync<T>(Func<Task<T>> work)
    {
        bool isNested = Current.Value is not null;
        Current.Value = _threads;
        try
        {
            await new Switch(_threads!);
            return await work().ConfigureAwait(false);
        }
        finally
        {
            if (!isNested) await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);   // This continues on the pool.
        }
    }

    private static async Task<T> ResumeOnAsync<T>(MessageDispatcher threads, Task<T> task)
    {
        try
        {
            return await task.ConfigureAwait(false);
        }
        finally
        {
            await new Switch(threads);
        }
    }

    private static async Task<bool> WithResultAsync(Task task)
    {
        await task.ConfigureAwait(false);
        return true;
    }

    private readonly struct Switch(MessageDispatcher threads) : INotifyCompletion
    {
        public bool IsCompleted => false;

        public Switch GetAwaiter() => this;

        public void OnCompleted(Action continuation) => threads.Schedule(continuation);

        public void GetResult()
        {
        }
    }
}
