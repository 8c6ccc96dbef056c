namespace Hhs.Peer;

/// <summary>Exponential back-off for a tab that takes the store only to read, while the user is elsewhere. Such a tab may poll without end.</summary>
/// <remarks>Reads are delayed instead of held until the user returns, because the app may read in order to write.</remarks>
internal sealed class ReadBackOff(TurnTimings timings)
{
    private TimeSpan _delay;
    private bool _isTurnForReads;

    /// <summary>The time from which a read may ask for the store.</summary>
    public TimeSpan Due { get; private set; }

    public void OnRequestedForReads() => _isTurnForReads = true;

    /// <param name="isComplete">False if the turn has failed or was taken over, so that its reads had no chance.</param>
    /// <param name="now">The time.</param>
    public void OnTurnEnded(bool isComplete, TimeSpan now)
    {
        if (_isTurnForReads && isComplete)
        {
            _delay = _delay == TimeSpan.Zero ? timings.ReadDelay : 2 * _delay;
            if (_delay > timings.ReadDelayMax) _delay = timings.ReadDelayMax;
            Due = now + _delay;
        }
        _isTurnForReads = false;
    }

    public void Reset() => (_delay, Due, _isTurnForReads) = (TimeSpan.Zero, TimeSpan.Zero, false);
}
