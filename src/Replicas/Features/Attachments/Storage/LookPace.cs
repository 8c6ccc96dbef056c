namespace Hhs.Actors.Attachments;

/// <summary>Throttle for a scan of the store. Its pauses keep the scan at about 1 % of the processor's time.</summary>
/// <remarks>The pauses depend on item counts, not on measured time, so they are the same on a virtual clock.</remarks>
/// <param name="turns">The manager's serial queue.</param>
/// <param name="isAwaited">Whether a caller waits for the scan. If so, the scan only yields to other work, and does not pause.</param>
internal sealed class LookPace(Turns turns, bool isAwaited)
{
    private int _done;

    /// <summary>Counts entries or items that were read, and pauses once a batch is full.</summary>
    public Turns.Wait After(int work)
    {
        _done += work;
        if (_done < AtOnce) return turns.Back(Task.CompletedTask);
        var pause = isAwaited ? TimeSpan.Zero : _done * PerEntry;
        _done = 0;
        return turns.Pause(pause);
    }

    private const int AtOnce = 256;
    private static readonly TimeSpan PerEntry = TimeSpan.FromMicroseconds(500);
}
