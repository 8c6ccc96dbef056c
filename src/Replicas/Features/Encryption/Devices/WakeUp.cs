namespace Hhs.Actors.Node;

/// <summary>Tells background work that something has happened. Until then it sets no timer, so an idle app does not wake.</summary>
internal sealed class WakeUp
{
    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Done at the next signal. Take it before you look, so that you miss nothing.</summary>
    public Task Next => Volatile.Read(ref _next).Task;

    public void Signal() => Interlocked.Exchange(ref _next, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
}
