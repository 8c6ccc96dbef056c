namespace Hhs.Actors.Node;

/// <summary>Keeper of a person's home, as long as a node or a tab runs.</summary>
/// <remarks>It looks soon after something was made here, and now and then for what has come from others.</remarks>
/// <param name="home">The home.</param>
/// <param name="note">Told what went wrong; it is tried again.</param>
/// <param name="wakeUp">Without it, it also looks when nothing has happened.</param>
internal sealed class PrivateIndexSync(PersonHome home, Action<Exception> note, WakeUp? wakeUp = null)
{
    private readonly SemaphoreSlim _due = new(0);
    private readonly CancellationTokenSource _end = new();
    private Task _running = Task.CompletedTask;

    public PersonHome Home => home;

    /// <summary>Begins.</summary>
    /// <param name="stopped">Cancelled when what runs the objects has stopped by itself.</param>
    public void Begin(CancellationToken stopped = default) => _running = RunAsync(CancellationTokenSource.CreateLinkedTokenSource(_end.Token, stopped).Token);

    /// <summary>Something was made that belongs there.</summary>
    public void Look()
    {
        _due.Release();
        wakeUp?.Signal();
    }

    /// <summary>Has all objects that home names come to this device, from now on.</summary>
    public void FetchAll()
    {
        home.FetchesAll = true;
        Look();
    }

    /// <summary>Ends, with what was made before in its place.</summary>
    public async Task EndAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        var last = EndedAsync();
        if (!last.IsCompleted) await Task.WhenAny(last, Task.Delay(EndWithin)).ConfigureAwait(false);
    }

    private async Task EndedAsync()
    {
        await _running.ConfigureAwait(false);
        if (_due.CurrentCount > 0) await CompleteAsync().ConfigureAwait(false);
    }

    private async Task RunAsync(CancellationToken end)
    {
        try
        {
            while (true)
            {
                await Task.Delay(Soon, end).ConfigureAwait(false);   // what is made together is written together, with names
                var next = wakeUp?.Next;
                bool isDue = false;
                while (await _due.WaitAsync(0, CancellationToken.None).ConfigureAwait(false)) isDue = true;
                bool isDone = await TryAsync(() => home.CompleteAsync(onlyNews: !isDue)).ConfigureAwait(false);
                if (isDone && next is not null) await next.WaitAsync(end).ConfigureAwait(false);
                if (await _due.WaitAsync(Often, end).ConfigureAwait(false)) Look();   // who ends meanwhile is to know
            }
        }
        catch (OperationCanceledException)
        {
        }
    }

    /// <summary>Completes it at once.</summary>
    public Task CompleteAsync() => TryAsync(() => home.CompleteAsync());

    /// <summary>An object was deleted from this device.</summary>
    public Task LeaveAsync(ContentHash id) => TryAsync(() => home.LeaveAsync(id));

    private async Task<bool> TryAsync(Func<Task> work)
    {
        try
        {
            await work().ConfigureAwait(false);
            return true;
        }
        catch (Exception failure)   // whatever it is, nothing that people have asked for fails with it
        {
            note(failure);
            return false;
        }
    }

    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Often = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan EndWithin = TimeSpan.FromSeconds(5);
}
