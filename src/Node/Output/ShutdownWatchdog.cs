namespace Hhs.Node;

/// <summary>
/// Ends the process by force if the command is still running five seconds after Ctrl-C or SIGTERM.
/// That loses no acknowledged write, because writes are stored before they are acknowledged.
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
