namespace Hhs.Replicas;

/// <summary>One-shot timer. If it is set several times before it fires, the earliest time wins.</summary>
internal sealed class EarliestTimer(SerialQueue queue, Action callback)
{
    private (TimeSpan At, Action Stop)? _scheduled;

    public void Set(TimeSpan after)
    {
        var at = queue.Now + after;
        if (_scheduled?.At <= at) return;
        _scheduled?.Stop();
        _scheduled = (at, queue.Schedule(after > TimeSpan.Zero ? after : TimeSpan.Zero, () =>
        {
            _scheduled = null;
            callback();
        }));
    }
}
