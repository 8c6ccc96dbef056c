using System.Threading.Channels;

namespace Hhs.Loop;

/// <summary>Runs work items from connections, timers and callers one at a time, in the order of their arrival.</summary>
/// <remarks>A browser's worker has one thread. Elsewhere, any thread may run the next work item, but two items never run at once.</remarks>
internal sealed class EventLoop
{
    private readonly Channel<Action> _queue = Channel.CreateUnbounded<Action>(new() { SingleReader = true });
    private readonly PeerEnvironment _environment;
    private readonly long _started;
    private readonly Action _onIdle;
    private readonly Action<Exception> _onFailure;
    // In serial mode, the thread that posts a work item also runs the queue. This lock keeps two such threads from running it at once.
    private readonly Lock _serialLock = new();
    private int _thread;
    private Action? _last;

    /// <summary>
    /// Creates the loop and starts it. In stepped mode the loop does not start, because the owner runs it by calling <c>Step</c>.
    /// In serial mode it does not start either, because each posting thread runs it.
    /// </summary>
    /// <param name="onIdle">Called each time the queue has become empty.</param>
    /// <param name="onFailure">Called with the exception of a work item. The loop then continues with the next item.</param>
    /// <param name="environment">The clock, and the mode in which the loop runs.</param>
    public EventLoop(Action onIdle, Action<Exception> onFailure, PeerEnvironment environment)
    {
        (_onIdle, _onFailure, _environment) = (onIdle, onFailure, environment);
        _started = environment.Time.GetTimestamp();
        Ended = environment.IsStepped || IsSerial ? Task.CompletedTask : RunAsync();
    }

    /// <summary>The monotonic time since the loop was created.</summary>
    public TimeSpan Now => _environment.Time.GetElapsedTime(_started);

    /// <summary>The current date and time in UTC.</summary>
    public DateTimeOffset UtcNow => _environment.Time.GetUtcNow();

    /// <summary>The clock, for waits outside the loop.</summary>
    public TimeProvider Time => _environment.Time;

    /// <summary>See <see cref="PeerEnvironment.IsSerial"/>.</summary>
    public bool IsSerial => _environment.IsSerial;

    /// <summary>Whether the calling code runs inside a work item of this loop.</summary>
    public bool IsOnLoop => _thread == Environment.CurrentManagedThreadId;

    /// <summary>Whether work items are waiting for <see cref="Step"/>.</summary>
    public bool HasWork => _queue.Reader.TryPeek(out _);

    /// <summary>
    /// Completes when the loop has run its last work item after <see cref="End()"/>.
    /// If the loop has no task of its own (stepped or serial mode), this task is complete from the start.
    /// </summary>
    public Task Ended { get; }

    /// <summary>Queues a work item. Returns false, without running the item, if the loop has ended.</summary>
    public bool Post(Action work)
    {
        if (!_queue.Writer.TryWrite(work)) return false;
        if (!IsSerial || IsOnLoop) return true;
        // The idle callback can post further work, which no other thread would run.
        lock (_serialLock) do Step(); while (HasWork);
        return true;
    }

    /// <summary>Queues a work item after a delay. Dispose of the result to stop the timer.</summary>
    public IDisposable Schedule(TimeSpan delay, Action work)
    {
        ITimer? timer = null;
        timer = _environment.Time.CreateTimer(_ =>
        {
            Post(work);
            timer?.Dispose();
        }, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        timer.Change(delay, Timeout.InfiniteTimeSpan);
        return timer;
    }

    /// <summary>Runs an action on the loop, and completes when the action has run. If the caller is already on the loop, the action runs at once.</summary>
    public Task InvokeAsync(Action work)
    {
        var completion = NewCompletion();
        if (IsOnLoop) Complete(work, completion);
        else if (!Post(() => Complete(work, completion))) return EndedResult<bool>();
        return completion.Task;
    }

    /// <summary>Runs a function like <see cref="InvokeAsync"/>, and returns its result.</summary>
    public async Task<T> GetAsync<T>(Func<T> work)
    {
        T result = default!;
        await InvokeAsync(() => result = work()).ConfigureAwait(false);
        return result;
    }

    /// <summary>Returns a task that completes after the work items that are queued now have run.</summary>
    public Task YieldAsync()
    {
        var completion = NewCompletion();
        if (!Post(completion.SetResult)) completion.SetCanceled();
        return completion.Task;
    }

    public void End() => _queue.Writer.TryComplete();

    /// <summary>Stops accepting work, and runs <paramref name="last"/> after all queued work items.</summary>
    public void End(Action last)
    {
        if (_environment.IsStepped || IsSerial) Post(last);
        // Store the action for RunAsync to run after the queue has drained.
        // Posting it would not guarantee that it runs last, because another thread could post after it.
        else _last = last;
        End();
    }

    /// <summary>
    /// Returns the exception to throw when a call fails because the loop has ended. Returns null if <see cref="PeerEnvironment.DisposedName"/> is not set.
    /// </summary>
    public ObjectDisposedException? DisposedError() => _environment.DisposedName is { } name ? new(name) : null;

    /// <summary>Returns the failed or cancelled task for a call that is made after the loop has ended.</summary>
    public Task<T> EndedResult<T>() => DisposedError() is { } error ? Task.FromException<T>(error) : Task.FromCanceled<T>(new(canceled: true));

    /// <summary>
    /// Runs all queued work items and then the idle callback, on the calling thread. Returns false if the queue was empty.
    /// It is used only when the loop does not run by itself (stepped or serial mode).
    /// </summary>
    public bool Step()
    {
        if (!_queue.Reader.TryRead(out var next)) return false;
        do Execute(next); while (_queue.Reader.TryRead(out next));
        Execute(_onIdle);
        return true;
    }

    // Creates the completion source for a caller that awaits the loop. Continuations normally run on the thread pool.
    // When a simulation steps the loop by hand, they run inline, because the simulation must stay on one thread.
    private TaskCompletionSource NewCompletion() => new(_environment.IsStepped ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);

    private static void Complete(Action work, TaskCompletionSource completion)
    {
        try
        {
            work();
            completion.SetResult();
        }
        catch (Exception failure)
        {
            completion.SetException(failure);
        }
    }

    private async Task RunAsync()
    {
        await Task.Yield();   // Yield first, so that the owner can finish its constructor.
        while (await _queue.Reader.WaitToReadAsync().ConfigureAwait(false))
        {
            while (_queue.Reader.TryRead(out var next))
            {
                Execute(next);
                if (_environment.Tab?.YieldIfDue() is { } yielding) await yielding.ConfigureAwait(false);
            }
            Execute(_onIdle);
        }
        if (_last is not null) Execute(_last);
        Execute(_onIdle);
    }

    private void Execute(Action work)
    {
        _thread = Environment.CurrentManagedThreadId;
        try
        {
            work();
        }
        catch (Exception failure)
        {
            _onFailure(failure);
        }
        finally
        {
            _thread = 0;
        }
    }
}
