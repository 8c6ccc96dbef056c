namespace Hhs.Node.Output;

/// <summary>
/// A watchdog that ends the process five seconds after Ctrl-C or SIGTERM if the command is still running. Acknowledged writes are already stored.
/// </summary>
internal sealed class EndSoon : IDisposable
{
    private readonly CancellationTokenRegistration _asked;
    private Timer? _timer;

    public EndSoon(bool json, CancellationToken cancel) => _asked = cancel.Register(() => _timer = new(_ => End(json), null, Within, Timeout.InfiniteTimeSpan));

    public void Dispose()
    {
        _asked.Dispose();
        _timer?.Dispose();
    }

    private static void End(bool json)
    {
        var (code, message) = Failure.Of(new OperationCanceledException());
        Failure.Write(Console.Error, json, code, message);
        Environment.Exit(code);
    }

    private static readonly TimeSpan Within = TimeSpan.FromSeconds(5);
}
