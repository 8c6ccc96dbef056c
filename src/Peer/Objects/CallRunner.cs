using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Peer.Objects;

/// <summary>Runs calls on the event loop, and holds back each result until the entries that the call wrote or read are stored.</summary>
/// <param name="loop">The event loop.</param>
/// <param name="objects">The open objects, whose commit a call waits for.</param>
/// <param name="resultDelay">A delay before each result; null for none.</param>
internal sealed class CallRunner(EventLoop loop, OpenObjects objects, TimeSpan? resultDelay)
{
    private readonly AsyncLocal<CallWrites?> _currentWrites = new();   // The writes of the call that is currently running.
    private readonly CancellationTokenSource _ended = new();   // This is cancelled in the last step of the loop, after the last commit.

    /// <summary>Cancelled by <see cref="End"/>.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Runs a call on the event loop, and completes after the commit. A call that is already on the loop runs at once.</summary>
    /// <param name="work">The call. It runs again if it only read, and the commit failed.</param>
    /// <param name="stamps">The author name and time settings for its writes; null for those of the outer call or the peer.</param>
    public Task<T> RunAsync<T>(Func<Task<T>> work, StampSettings? stamps)
    {
        if (loop.IsOnLoop) return work();   // The outer call waits for the commit.
        var response = new TaskCompletionSource<T>(loop.IsSerial ? TaskCreationOptions.RunContinuationsAsynchronously : TaskCreationOptions.None);
        var writes = new CallWrites(_currentWrites.Value) { Stamps = stamps };
        return loop.Post(() => _ = RunUntilStoredAsync(work, writes, response)) ? response.Task : loop.EndedResult<T>();
    }

    /// <summary>Sends a request to an object and waits for the response. Call it on the event loop.</summary>
    /// <remarks>The caller continues inline, before the next waiting request is answered, because that request may read the caller's writes.</remarks>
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
            // An object that still holds the request can then see that the caller has stopped waiting.
            response.TrySetCanceled(CancellationToken.None);
        }
    }

    /// <summary>Fails all waiting requests, and all later ones.</summary>
    public void End() => _ended.Cancel();

    /// <summary>Returns the exception for a call that the disposal of the peer interrupts.</summary>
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
                await loop.InvokeAsync(() => stored = objects.WhenStoredAsync()).ConfigureAwait(false);
                var error = await stored.ConfigureAwait(false);
                // Run the call again, because it may have read entries that the failed commit discarded.
                if (error is not null && !writes.HasWritten) continue;
                if (resultDelay is { } delay) await Task.Delay(delay, loop.Time).ConfigureAwait(false);
                else if (!loop.IsSerial) await Task.Yield();   // Complete the calls outside the loop, one after another.
                if (writes.StoreError is { } refused && task.IsCompletedSuccessfully) response.SetException(new HhsException(refused));
                else response.SetFromTask(task);
                return;
            }
        }
        catch (Exception failure)
        {
            if (loop.IsOnLoop && resultDelay is null && !loop.IsSerial) await Task.Yield();   // The caller must not continue on the loop.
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
