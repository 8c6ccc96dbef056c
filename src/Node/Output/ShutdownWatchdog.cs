namespace Hhs.Node.Output;

/// <summary>
/// A watchdog that ends the process five seconds after Ctrl-C or SIGTERM if the command is still running. Acknowledged writes are already stored.
/// </summary>
internal sealed class ShutdownWatchdog : IDisposable
{
    private readonly CancellationTokenRegistration _registration;
    private Timer? _timer;

    public ShutdownWatchdog(bool json, CancellationToken cancel) =>
        _registration = cancel.Register(() => _timer = new(_ => Exit(json), null, GracePeriod, Timeout.InfiniteTimeSpan));

    public void Dispose()
    {
        _registration.Dispose();
        _timer?.Dispose();
    }

    private static void Exit(bool json)
    {
        var (code, message) = Failure.Of(new OperationCanceledException());
        Failure.Write(Console.Error, json, code, message);
        Environment.Exit(code);
    }

    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(5);
}
