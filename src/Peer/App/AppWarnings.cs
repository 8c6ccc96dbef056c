namespace Hhs.Peer;

/// <summary>Passes warnings to an app's callback. The callback may block, throw or call the peer, so it never runs on the event loop.</summary>
internal sealed class AppWarnings(Action<string> callback)
{
    private readonly Lock _lock = new();
    private List<string>? _held = [];
    private Task _last = Task.CompletedTask;

    /// <summary>Invokes the callback on the thread pool, in the order of the calls. Before <see cref="Release"/>, the warning is held back.</summary>
    public void Post(string warning)
    {
        lock (_lock)
        {
            if (_held is not null) _held.Add(warning);
            else Enqueue(() => Send(warning));
        }
    }

    /// <summary>Runs another callback of the app in the same way. Its exception becomes a warning.</summary>
    public void Run(Action other)
    {
        lock (_lock) Enqueue(() =>
        {
            try
            {
                other();
            }
            catch (Exception failure)   // App code can throw anything.
            {
                Send($"an event handler of the app has failed: {failure}");
            }
        });
    }

    /// <summary>Invokes the callback on the current thread for the warnings that were held back.</summary>
    public void Release()
    {
        List<string>? held;
        lock (_lock) (held, _held) = (_held, null);
        held?.ForEach(Send);
    }

    private void Enqueue(Action work) => _last = _last.ContinueWith(_ => work(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);

    private void Send(string warning)
    {
        try
        {
            callback(warning);
        }
        catch (Exception failure)   // Catch every exception type, because the callback is app code and can throw anything.
        {
            Console.Error.WriteLine($"{warning} (HhsPeer.Warn has failed: {failure.Message})");
        }
    }
}
