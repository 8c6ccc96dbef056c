using System.Threading.Channels;

namespace Hhs.Replicas;

/// <summary>
/// Carries a collection's changes to a live list, until reading fails or ends.
/// It reads changes on the thread pool, and merges them until the UI thread takes them.
/// </summary>
/// <remarks>
/// A write can return before its change notification arrives. So <see cref="WhenCurrentAsync"/> interrupts the reader (the source) and restarts it.
/// The first result after a restart includes all stored changes. All members are thread-safe.
/// </remarks>
internal sealed class LiveFeed<T>
{
    private readonly Lock _lock = new();
    private readonly Channel<bool> _signal = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource? _nextWaiter;   // Callers of WhenCurrentAsync share this task until the reader next restarts.
    // WhenCurrentAsync cancels this to restart the reading of changes. After a restart, it stays null until the first result has arrived.
    // Otherwise frequent calls could cancel every read before it finishes.
    private CancellationTokenSource? _interrupt;
    private LiveUpdate<T>? _pending;

    /// <summary>Follows a source until the source ends or fails.</summary>
    public async Task RunAsync(LiveSource<T> source, LiveOrder<T> order, CancellationToken cancel)
    {
        try
        {
            bool isInterrupted = true;
            while (isInterrupted) isInterrupted = await FollowAsync(source, order, cancel).ConfigureAwait(false);
        }
        finally
        {
            _signal.Writer.Complete();
        }
    }

    /// <summary>Waits until an update may be pending. Returns false after the last one.</summary>
    public Task<bool> WaitAsync() => _signal.Reader.WaitToReadAsync().AsTask();

    /// <summary>Takes the pending update, or returns null if there is none.</summary>
    public LiveUpdate<T>? Take()
    {
        lock (_lock)
        {
            _signal.Reader.TryRead(out _);
            var update = _pending;
            _pending = null;
            return update;
        }
    }

    /// <summary>Completes when the view has shown all changes that are stored now. It fails if this feed stops before that.</summary>
    public async Task WhenCurrentAsync(CancellationToken cancel)
    {
        Task shown;
        lock (_lock)
        {
            shown = (_nextWaiter ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            _ = _interrupt?.CancelAsync();
        }
        var first = await Task.WhenAny(shown, _ended.Task).WaitAsync(cancel).ConfigureAwait(false);
        await first.ConfigureAwait(false);
    }

    /// <summary>Makes all pending and future calls of <c>WhenCurrentAsync</c> fail with the given exception.</summary>
    public void End(Exception failure)
    {
        _ended.TrySetException(failure);
        // Mark the exception as observed. Usually nobody awaits this task, and .NET would then report an unobserved task exception.
        _ = _ended.Task.Exception;
    }

    // Publishes the source's changes until it stops. Returns true if it stopped because WhenCurrentAsync interrupted it, so that it must be restarted.
    private async Task<bool> FollowAsync(LiveSource<T> source, LiveOrder<T> order, CancellationToken cancel)
    {
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var waiter = TakeWaiter();
        try
        {
            await foreach (bool _ in source.FollowAsync(order, interrupt.Token).ConfigureAwait(false))
            {
                if (PublishAndCheckWaiters(order, waiter, interrupt)) return true;
                waiter = null;
                cancel.ThrowIfCancellationRequested();
            }
            return interrupt.IsCancellationRequested && !cancel.IsCancellationRequested;
        }
        catch (OperationCanceledException) when (interrupt.IsCancellationRequested && !cancel.IsCancellationRequested)
        {
            return true;
        }
        finally
        {
            lock (_lock) _interrupt = null;
        }
    }

    private TaskCompletionSource? TakeWaiter()
    {
        lock (_lock)
        {
            var waiter = _nextWaiter;
            _nextWaiter = null;
            return waiter;
        }
    }

    private bool PublishAndCheckWaiters(LiveOrder<T> order, TaskCompletionSource? waiter, CancellationTokenSource interrupt)
    {
        lock (_lock)
        {
            order.MergeInto(_pending ??= new());
            if (waiter is not null) _pending.Waiters.Add(waiter);
            _signal.Writer.TryWrite(true);
            _interrupt = interrupt;
            return _nextWaiter is not null;
        }
    }
}
