namespace Hhs.Actors;

/// <summary>Makes the periodic checks of many sessions fall together, because waking a thread costs an idle server more than the check itself.</summary>
internal static class CheckTimes
{
    /// <summary>Returns the delay until the next check. It differs from the interval by at most a tenth, and by nothing on average.</summary>
    /// <param name="now">The time on a clock that all sessions share.</param>
    /// <param name="interval">The interval between two checks.</param>
    public static TimeSpan DelayUntilNext(TimeSpan now, TimeSpan interval)
    {
        var step = interval / StepsPerInterval;
        return (Math.Round((now + interval) / step) * step) - now;
    }

    private const int StepsPerInterval = 5;
}
