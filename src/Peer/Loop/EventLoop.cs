using System.Threading.Channels;

namespace Hhs.Peer;

/// <summary>Does one thing after another: what comes from connections, timers and the page, in the order of its arrival.</summary>
/// <remarks>A worker of a browser has one thread. Elsewhere any thread may do the next thing, but never two at once.</remarks>
internal sealed class EventLoop
{
    private readonly Channel<Action> _work = Channel.CreateUnbounded<Action>(new() { SingleReader = true });
    private readonly PeerEnvironment _environment;
    private readonly long _started;
    private readonly Action _onIdle;
    private readonly Action<Exception> _onFailure;
    private readonly Lock _turn = new();   // of who does his own work
    private int _thread;
    private Action? _last;

    /// <param name="onIdle">Called each time when nothing is left to do.</param>
    /// <param name="onFailure">Called with what a piece of work has thrown; the next is done all the same.</param>
    /// <param name="environment">Its clock, and who has it do its work.</param>
    public EventLoop(Action onIdle, Action<Exception> onFailure, PeerEnvironment environment)
    {
        (_onIdle, _onFailure, _environment) = (onIdle, onFailure, environment);
        _started = environment.Time.GetTimestamp();
        Ended = environment.IsStepped || IsSerial ? Task.CompletedTask : RunAsync();
    }

    /// <summary>Time since the start.</summary>
    public TimeSpan Now => _environment.Time.GetElapsedTime(_started);

    /// <summary>The wall clock.</summary>
    public DateTimeOffset Date => _environment.Time.GetUtcNow();

    /// <summary>The clock, for waits outside the loop.</summary>
    public TimeProvider Time => _environment.Time;

    /// <summary>See <see cref="PeerEnvironment.IsSerial"/>.</summary>
    public bool IsSerial => _environment.IsSerial;

    /// <summary>Whether it is a piece of its work that asks.</summary>
    public bool IsHere => _thread == Environment.CurrentManagedThreadId;

    /// <summary>Whether <see cref="Step"/> has anything to do.</summary>
    public bool HasWork => _work.Reader.TryPeek(out _);

    /// <summary>Done after <see cref="End()"/>, when all that came before it has been done.</summary>
    public Task Ended { get; }

    /// <summary>Does something next. After the end nothing is done any more, and false is answered.</summary>
    public bool Post(Action work)
    {
        if (!_work.Writer.TryWrite(work)) return false;
        if (IsSerial && !IsHere) lock (_turn) Step();
        return true;
    }

    /// <summary>Does something after a while, unless what is answered is disposed of.</summary>
    public IDisposable After(TimeSpan pause, Action work)
    {
        ITimer? timer = null;
        timer = _environment.Time.CreateTimer(_ =>
        {
            Post(work);
            timer?.Dispose();
        }, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        timer.Change(pause, Timeout.InfiniteTimeSpan);
        return timer;
    }

    /// <summary>Does something next, and answers when it is done. Where a piece of its work asks, that is at once.</summary>
    public Task DoAsync(Action work)
    {
        var done = NewDone();
        if (IsHere) Complete(work, done);
        else if (!Post(() => Complete(work, done))) return TooLate<bool>();
        return done.Task;
    }

    /// <summary>The same for work that has a result.</summary>
    public async Task<T> GetAsync<T>(Func<T> work)
    {
        T result = default!;
        await DoAsync(() => result = work()).ConfigureAwait(false);
        return result;
    }

    /// <summary>Done when what waits now has been done.</summary>
    public Task NextAsync()
    {
        var done = NewDone();
        if (!Post(done.SetResult)) done.SetCanceled();
        return done.Task;
    }

    public void End() => _work.Writer.TryComplete();

    /// <summary>Takes no more work, and runs <paramref name="last"/> after all that it has taken.</summary>
    public void End(Action last)
    {
        if (_environment.IsStepped || IsSerial) Post(last);
        else _last = last;   // a post could be followed by that of another thread
        End();
    }

    /// <summary>The error of a call that the end interrupts; null unless <see cref="PeerEnvironment.DisposedName"/> is set.</summary>
    public ObjectDisposedException? DisposedError() => _environment.DisposedName is { } name ? new(name) : null;

    /// <summary>The result of a call that comes after the end.</summary>
    public Task<T> TooLate<T>() => DisposedError() is { } error ? Task.FromException<T>(error) : Task.FromCanceled<T>(new(canceled: true));

    /// <summary>Does what waits, for who steps it; false if nothing did.</summary>
    public bool Step()
    {
        if (!_work.Reader.TryRead(out var next)) return false;
        do Do(next); while (_work.Reader.TryRead(out next));
        Do(_onIdle);
        return true;
    }

    // Who steps it has one thread, on which all goes on.
    private TaskCompletionSource NewDone() => new(_environment.IsStepped ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);

    private static void Complete(Action work, TaskCompletionSource done)
    {
        try
        {
            work();
            done.SetResult();
        }
        catch (Exception failure)
        {
            done.SetException(failure);
        }
    }

    private async Task RunAsync()
    {
        await Task.Yield();   // whoever starts it is to be whole before the first work
        while (await _work.Reader.WaitToReadAsync().ConfigureAwait(false))
        {
            while (_work.Reader.TryRead(out var next)) Do(next);
            Do(_onIdle);
        }
        if (_last is not null) Do(_last);
        Do(_onIdle);
    }

    private void Do(Action work)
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
