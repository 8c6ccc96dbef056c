namespace Hhs.Replicas;

/// <summary>Throttle for a scan of the store. Its pauses keep the scan at about 1 % of the processor's time.</summary>
/// <remarks>The pauses are computed from the number of items read, not from measured time, so they also work with the simulated clock of a test.</remarks>
/// <param name="queue">The manager's serial queue.</param>
/// <param name="isAwaited">Whether a caller waits for the scan. If so, the scan only yields to other work, and does not pause.</param>
internal sealed class ScanThrottle(SerialQueue queue, bool isAwaited)
{
    private int _done;

    /// <summary>Counts entries or items that were read, and pauses once a batch is full.</summary>
    public SerialQueue.Wait AfterWork(int work)
    {
        _done += work;
        if (_done < BatchSize) return queue.Resume(Task.CompletedTask);
        var pause = isAwaited ? TimeSpan.Zero : _done * PausePerEntry;
        _done = 0;
        return queue.Pause(pause);
    }

    private const int BatchSize = 256;
    private static readonly TimeSpan PausePerEntry = TimeSpan.FromMicroseconds(500);
}
