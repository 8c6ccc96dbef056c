using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Runs calls on the event loop, and holds back each result until the entries that the call wrote or read are stored.</summary>
/// <param name="loop">The event loop.</param>
/// <param name="objects">The open objects, whose commit a call waits for.</param>
/// <param name="resultDelay">A delay before each result; null for none.</param>
internal sealed class CallRunner(EventLoop loop, OpenObjects objects, TimeSpan? resultDelay)
{
    private readonly AsyncLocal<CallWrites?> _currentWrites = new();   // The writes of the call that is currently running.
    // Cancelled when the peer shuts down. That happens in the event loop's last work item, after the final commit.
    private readonly CancellationTokenSource _ended = new();

    /// <summary>Cancelled by <see cref="End"/>.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>
    /// Runs a call on the event loop, and completes when its writes are stored. If the caller is already on the loop, the call runs at once.
    /// </summary>
    /// <param name="work">
    /// The call. If it wrote nothing and the commit fails, it is run again, because it may have read data that the commit discarded.
    /// </param>
    /// <param name="stamps">The author name and time settings for its writes; null to use those of the enclosing call, or else those of the peer.</param>
    /// <param name="tracker">Learns whether the call has written; null for the tracker of the enclosing call.</param>
    public Task<T> RunAsync<T>(Func<Task<T>> work, StampSettings? stamps, CallWrites? tracker = null)
    {
        if (loop.IsOnLoop) return work();   // This is a nested call, so run it directly. The enclosing call waits for the commit.
        var response = new TaskCompletionSource<T>(loop.IsSerial ? TaskCreationOptions.RunContinuationsAsynchronously : TaskCreationOptions.None);
        var writes = new CallWrites(tracker ?? _currentWrites.Value) { Stamps = stamps };
        return loop.Post(() => _ = RunUntilStoredAsync(work, writes, response)) ? response.Task : loop.EndedResult<T>();
    }

    /// <summary>Sends a request to an object and waits for the response. Call it on the event loop.</summary>
    /// <remarks>
    /// The response resumes the caller synchronously. So if the caller then writes to the object, the object's next waiting request already sees that write.
    /// </remarks>
    public async Task<T> RequestAsync<T>(ContentHash id, Action<TaskCompletionSource<object>> send, TimeSpan timeout, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        if (_ended.IsCancellationRequested) throw ClosedError();
        var response = new TaskCompletionSource<object>(_currentWrites.Value ?? new CallWrites(outer: null));
        send(response);
        using var registration = response.Task.IsCompleted ? default : _ended.Token.Register(() => response.TrySetException(ClosedError()));
        try
        {
            return Expect<T>(id, await response.Task.WaitAsync(timeout, cancel).ConfigureAwait(false));
        }
        catch (TimeoutException)
        {
            throw new HhsException(new(RejectCode.TimedOut, "there was no answer in time"));
        }
        finally
        {
            // Cancel the response if it is still pending. An object that has the request queued can then see that nobody waits for it any more.
            response.TrySetCanceled(CancellationToken.None);
        }
    }

    /// <summary>Fails all waiting requests, and all later ones.</summary>
    public void End() => _ended.Cancel();

    /// <summary>Returns the exception to throw when a call fails because the peer was disposed of.</summary>
    public Exception ClosedError() => (Exception?)loop.DisposedError() ?? new HhsException(StoreClosed);

    private async Task RunUntilStoredAsync<T>(Func<Task<T>> work, CallWrites writes, TaskCompletionSource<T> response)
    {
        _currentWrites.Value = writes;
        try
        {
            while (true)
            {
                var task = work();
                await ((Task)task).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                var stored = Task.FromResult<Reject?>(null);
                try
                {
                    await loop.InvokeAsync(() => stored = objects.WhenStoredAsync()).ConfigureAwait(false);
                }
                catch (ObjectDisposedException) when (writes.HasWritten)
                {
                    await loop.Ended.ConfigureAwait(false);   // The loop's last commit stores the entries, so the caller must get its result.
                }
                var error = await stored.ConfigureAwait(false);
                // Run the call again, because it may have read entries that the failed commit discarded.
                if (error is not null && !writes.HasWritten) continue;
                if (resultDelay is { } delay) await Task.Delay(delay, loop.Time).ConfigureAwait(false);
                // Leave the event loop before completing the call, so that the caller's code does not run on the loop.
                else if (!loop.IsSerial) await Task.Yield();
                if (writes.StoreError is { } refused && task.IsCompletedSuccessfully) response.SetException(new HhsException(refused));
                else response.SetFromTask(task);
                return;
            }
        }
        catch (Exception failure)
        {
            // Leave the event loop before failing the call, so that the caller's code does not run on the loop.
            if (loop.IsOnLoop && resultDelay is null && !loop.IsSerial) await Task.Yield();
            response.TrySetException(failure);
        }
    }

    private static T Expect<T>(ContentHash id, object response) => response switch
    {
        T expected => expected,
        ObjectProtocol.Refused refused => throw Refusals.ExceptionOf(refused, id),
        _ => throw new InvalidOperationException($"unexpected answer {response}"),
    };

    public static readonly Reject StoreClosed = new(RejectCode.Declined, "the store was closed");
}
