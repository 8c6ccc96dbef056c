namespace Hhs.Bench.GroupAims;

/// <summary>Waits until a device has ended its background work.</summary>
internal static class IdleWait
{
    /// <summary>Returns the processor time at which the device became idle.</summary>
    /// <remarks>The wait is longer after a join, because the device then saves its snapshot after a pause.</remarks>
    public static Task<double> AfterAsync(VisitKind kind, Func<double> processorSeconds) => ForAsync(kind == VisitKind.Next ? 2 : 6, processorSeconds);

    public static async Task<double> ForAsync(int quietSeconds, Func<double> processorSeconds)
    {
        List<double> samples = [processorSeconds()];
        while (samples.Count < SecondsMax)
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            samples.Add(processorSeconds());
            if (samples.Count <= quietSeconds) continue;
            double before = samples[^(quietSeconds + 1)];
            if (Math.Abs(samples[^1] - before) <= quietSeconds * IdleLoad) return before;
        }
        throw new TimeoutException($"the device is still busy after {SecondsMax} s");
    }

    private const double IdleLoad = 0.035;
    private const int SecondsMax = 600;
}
