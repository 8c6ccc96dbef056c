namespace Hhs.Replicas;

/// <summary>Signal that wakes background work. The work waits for the signal instead of a timer, so an idle app uses no processor time.</summary>
internal sealed class WakeUp
{
    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Task that completes at the next signal. Get it before you check for work, so that no signal is missed.</summary>
    public Task Next => Volatile.Read(ref _next).Task;

    public void Signal() => Interlocked.Exchange(ref _next, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
}
