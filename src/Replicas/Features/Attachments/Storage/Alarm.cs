namespace Hhs.Actors.Attachments;

/// <summary>Timer that rings once, at the earliest of the times that it was set to.</summary>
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
