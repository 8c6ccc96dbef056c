using System.Diagnostics.Metrics;

namespace Hhs.Actors.Telemetry;

/// <summary>The meter of all metrics of this library.</summary>
public static class HhsMeter
{
    /// <summary>The name that a metrics listener subscribes to.</summary>
    public const string Name = "Hhs.Actors";

    internal static readonly string Version = typeof(HhsMeter).Assembly.GetName().Version!.ToString(3);

    internal static readonly Meter Instance = new(Name, Version);

    /// <summary>Histogram buckets for durations from half a millisecond to a minute, in seconds.</summary>
    /// <remarks>A collector's default buckets assume milliseconds, so all journal commits would fall into the first bucket.</remarks>
    internal static readonly InstrumentAdvice<double> Seconds = new()
    {
        HistogramBucketBoundaries = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 60],
    };
}
