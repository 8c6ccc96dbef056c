namespace Hhs.Actors.Attachments;

/// <summary>Pauses of a look through the store, which keep it near a hundredth of the processor's time.</summary>
/// <remarks>They go by counts, not by measured time: so they are the same on a virtual clock.</remarks>
/// <param name="turns">The keeper's thread.</param>
/// <param name="isAwaited">Whether somebody waits for the look. Then it only lets others have their turn.</param>
internal sealed class LookPace(Turns turns, bool isAwaited)
{
    private int _done;

    /// <summary>So many entries or items were read.</summary>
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
