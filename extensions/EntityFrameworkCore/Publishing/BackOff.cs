namespace Hhs.EntityFrameworkCore;

/// <summary>The delays between the attempts of one series. They double, up to a limit.</summary>
internal sealed class BackOff
{
    private TimeSpan _next = TimeSpan.FromMilliseconds(250);

    public Task WaitAsync(CancellationToken cancel)
    {
        var delay = _next;
        if (_next < DelayMax) _next *= 2;
        return Task.Delay(delay, cancel);
    }

    private static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(4);
}
