namespace Hhs.Actors.Attachments;

/// <summary>One-shot timer. If it is set several times before it fires, the earliest time wins.</summary>
internal sealed class Alarm(Turns turns, Action ring)
{
    private (TimeSpan At, Action Stop)? _set;

    public void Set(TimeSpan after)
    {
        var at = turns.Now + after;
        if (_set?.At <= at) return;
        _set?.Stop();
        _set = (at, turns.After(after > TimeSpan.Zero ? after : TimeSpan.Zero, () =>
        {
            _set = null;
            ring();
        }));
    }
}
